package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlParserGrammar.EnumArgumentContext;
import io.millrace.sql.grammar.SqlParserGrammar.FieldArgumentContext;
import io.millrace.sql.grammar.SqlParserGrammar.NullArgumentContext;
import io.millrace.sql.grammar.SqlParserGrammar.NumberArgumentContext;
import io.millrace.sql.grammar.SqlParserGrammar.SettingArgumentContext;
import io.millrace.sql.grammar.SqlParserGrammar.SkipArgumentContext;
import io.millrace.sql.grammar.SqlParserGrammar.TypeArgumentContext;
import io.millrace.sql.grammar.SqlParserGrammar.TypeArgumentTypeContext;
import io.millrace.sql.grammar.SqlParserGrammar.TypeNameContext;
import io.millrace.sql.syntax.Literal.IntegerLiteral;
import io.millrace.sql.syntax.TypeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.antlr.v4.runtime.tree.ParseTree;
import org.antlr.v4.runtime.tree.TerminalNode;

/** Types. */
final class TypeReader {

    private TypeReader() {}

    static TypeName read(TypeNameContext context) {
        String name = LiteralReader.identifier(context.typeWord().getText());
        List<String> words = new ArrayList<>();
        for (ParseTree child : context.children) {
            if (child.equals(context.typeWord())) {
                words.add(name);
            } else if (child instanceof TerminalNode word && Character.isLetter(word.getText().charAt(0))) {
                words.add(word.getText());
            }
        }
        return new TypeName(words.size() == 1 ? name : String.join(" ", words).toUpperCase(Locale.ROOT),
                context.typeArgument().stream().map(argument -> argument(argument, name)).toList());
    }

    private static TypeName.Argument argument(TypeArgumentContext context, String family) {
        boolean isSkip = family.equalsIgnoreCase("JSON") && context.getChild(0).getText().equalsIgnoreCase("SKIP");
        return switch (context) {
            case EnumArgumentContext element -> new TypeName.Argument.Text(
                    LiteralReader.text(element.STRING().getText()), element.NUMBER() == null ? null
                            : enumValue(element.NUMBER().getText(), element.MINUS() != null));
            case NumberArgumentContext number -> new TypeName.Argument.NumberValue(
                    LiteralReader.number(number.NUMBER().getText(), number.MINUS() != null));
            case SettingArgumentContext setting -> new TypeName.Argument.Setting(
                    TreeReader.identifier(setting.identifier()), LiteralReader.read(setting.literal()));
            case SkipArgumentContext skip when isSkip ->
                skip.STRING() == null ? new TypeName.Argument.Skip(TreeReader.columnName(skip.columnName()), false)
                        : new TypeName.Argument.Skip(LiteralReader.text(skip.STRING().getText()), true);
            case SkipArgumentContext other -> throw SyntaxErrors.because(
                    "expected a type after " + other.IDENTIFIER().getText() + " in " + family);
            // SKIP is no keyword, so the grammar takes SKIP x for a name and a type.
            case FieldArgumentContext field when isSkip && field.typeName().getChildCount() == 1 ->
                new TypeName.Argument.Skip(read(field.typeName()).name(), false);
            case FieldArgumentContext field -> new TypeName.Argument.Field(TreeReader.columnName(field.columnName()),
                    read(field.typeName()));
            case TypeArgumentTypeContext type -> new TypeName.Argument.Type(read(type.typeName()));
            case NullArgumentContext nothing -> new TypeName.Argument.Type(TypeName.of("NULL"));
            default -> throw LiteralReader.unknown(context);
        };
    }

    private static long enumValue(String text, boolean negative) {
        if (LiteralReader.number(text, negative) instanceof IntegerLiteral integer
                && integer.value().bitLength() < Long.SIZE) {
            return integer.value().longValueExact();
        }
        throw SyntaxErrors.because("the value of an Enum element is a whole number, not " + text);
    }
}
