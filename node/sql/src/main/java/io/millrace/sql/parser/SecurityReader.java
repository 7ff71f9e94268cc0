package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlLexer;
import io.millrace.sql.grammar.SqlParserGrammar.AnyNameContext;
import io.millrace.sql.syntax.ViewSecurity;
import io.millrace.sql.syntax.ViewSecurity.Kind;
import java.util.List;
import java.util.stream.Stream;
import org.antlr.v4.runtime.ParserRuleContext;
import org.jspecify.annotations.Nullable;

/** Reads DEFINER and SQL SECURITY. */
record SecurityReader(TreeReader tree) {

    /** Null if there is no clause. Either of them alone implies the other. */
    @Nullable
    ViewSecurity read(List<? extends ParserRuleContext> clauses) {
        Kind kind = null;
        ParserRuleContext definer = null;
        for (ParserRuleContext clause : clauses) {
            if (clause.getStart().getType() == SqlLexer.DEFINER) {
                SyntaxErrors.refuseSecond(definer, "DEFINER");
                definer = clause;
            } else {
                SyntaxErrors.refuseSecond(kind, "SQL SECURITY");
                kind = kind(clause.getStop().getText());
            }
        }
        if (definer == null || (kind != null && kind != Kind.DEFINER)) {
            return kind == null ? null : ViewSecurity.unnamed(kind);
        }
        return new ViewSecurity(Kind.DEFINER, user(definer));
    }

    private static Kind kind(String written) {
        return Stream.of(Kind.values())
                .filter(kind -> kind.name().equalsIgnoreCase(written))
                .findAny()
                .orElseThrow(() -> SyntaxErrors.because("SQL SECURITY is DEFINER, INVOKER or NONE, not " + written));
    }

    private @Nullable String user(ParserRuleContext definer) {
        AnyNameContext name = definer.getRuleContext(AnyNameContext.class, 0);
        if (name == null) {
            return LiteralReader.text(definer.getStop().getText());
        }
        if (name.parameter() != null) {
            return tree.identifier(name.parameter());
        }
        return name.getText().equalsIgnoreCase("CURRENT_USER") ? null : TreeReader.identifier(name.anyIdentifier());
    }
}
