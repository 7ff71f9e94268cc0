package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlParserGrammar.AnyIdentifierContext;
import io.millrace.sql.grammar.SqlParserGrammar.AnyNameContext;
import io.millrace.sql.grammar.SqlParserGrammar.ColumnNameContext;
import io.millrace.sql.grammar.SqlParserGrammar.IdentifierContext;
import io.millrace.sql.grammar.SqlParserGrammar.LiteralContext;
import io.millrace.sql.grammar.SqlParserGrammar.NamePartContext;
import io.millrace.sql.grammar.SqlParserGrammar.ParameterContext;
import io.millrace.sql.grammar.SqlParserGrammar.PartitionContext;
import io.millrace.sql.grammar.SqlParserGrammar.QualifiedNameContext;
import io.millrace.sql.grammar.SqlParserGrammar.SettingContext;
import io.millrace.sql.grammar.SqlParserGrammar.SettingListContext;
import io.millrace.sql.syntax.DdlStatement.PartitionChoice;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.tree.TerminalNode;
import org.jspecify.annotations.Nullable;

/** Names and settings, and the readers of expressions and queries, which need each other. Owned by one parse. */
final class TreeReader {

    private final Map<String, String> identifiers;
    private final ExpressionReader expressions = new ExpressionReader(this);
    private final QueryReader queries = new QueryReader(this);

    TreeReader(Map<String, String> identifiers) {
        this.identifiers = Map.copyOf(identifiers);
    }

    ExpressionReader expressions() {
        return expressions;
    }

    QueryReader queries() {
        return queries;
    }

    static String identifier(IdentifierContext context) {
        return LiteralReader.identifier(context.getText());
    }

    static String identifier(AnyIdentifierContext context) {
        return LiteralReader.identifier(context.getText());
    }

    static @Nullable String identifierOrNull(@Nullable ParserRuleContext context) {
        return context == null ? null : LiteralReader.identifier(context.getText());
    }

    static String columnName(ColumnNameContext context) {
        return String.join(".", context.anyIdentifier().stream().map(TreeReader::identifier).toList());
    }

    QualifiedName name(QualifiedNameContext context) {
        String head = namePart(context.namePart());
        AnyNameContext second = context.anyName();
        if (second == null) {
            return QualifiedName.of(head);
        }
        return QualifiedName.of(head, second.parameter() != null ? identifier(second.parameter())
                : identifier(second.anyIdentifier()));
    }

    String namePart(NamePartContext context) {
        return context.parameter() != null ? identifier(context.parameter()) : identifier(context.identifier());
    }

    /** The name of a database, which has no further qualifier. */
    String databaseName(QualifiedNameContext context) {
        QualifiedName name = name(context);
        if (name.database() != null) {
            throw SyntaxErrors.because("a database name cannot contain a dot: " + context.getText());
        }
        return name.name();
    }

    @Nullable
    PartitionChoice partitionOrNull(@Nullable PartitionContext context) {
        return context == null ? null : partition(context);
    }

    PartitionChoice partition(PartitionContext context) {
        if (context.ALL() != null) {
            return PartitionChoice.All.ALL;
        }
        return context.ID() != null
                ? new PartitionChoice.ById(LiteralReader.text(context.STRING().getText()))
                : new PartitionChoice.ByValue(expressions.read(context.expression()));
    }

    boolean isIdentifierParameter(ParameterContext context) {
        return context.typeName().getText().equals("Identifier");
    }

    /** The value given for {@code {name:Identifier}}. */
    String identifier(ParameterContext context) {
        if (!isIdentifierParameter(context)) {
            throw new UserException(ErrorCode.BAD_QUERY_PARAMETER,
                    "Query parameter `" + identifier(context.anyIdentifier())
                            + "` stands for a name, so its type must be "
                            + "Identifier, not " + context.typeName().getText());
        }
        String name = identifier(context.anyIdentifier());
        String value = identifiers.get(name);
        if (value == null) {
            throw new UserException(ErrorCode.UNKNOWN_QUERY_PARAMETER, "Substitution `" + name + "` is not set");
        }
        if (value.isEmpty()) {
            throw new UserException(ErrorCode.BAD_QUERY_PARAMETER,
                    "Query parameter `" + name + "` stands for a name, so it cannot be empty");
        }
        return value;
    }

    static List<Setting> settings(@Nullable SettingListContext context) {
        return context == null ? List.of() : context.setting().stream().map(TreeReader::setting).toList();
    }

    private static String quoted(TerminalNode string) {
        return SqlText.string(LiteralReader.string(string.getText()).value());
    }

    static Setting setting(SettingContext context) {
        if (context.LBRACE() != null) {
            // A map is kept as its text, which is also how a URL or a profile gives it.
            return new Setting(identifier(context.identifier()),
                    new Literal.StringLiteral(context.settingEntry()
                            .stream()
                            .map(entry -> quoted(entry.STRING(0)) + ":" + quoted(entry.STRING(1)))
                            .collect(Collectors.joining(",", "{", "}"))));
        }
        LiteralContext literal = context.literal();
        return new Setting(identifier(context.identifier()), literal == null ? null : LiteralReader.read(literal));
    }
}
