package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlParserGrammar.CreateDictionaryContext;
import io.millrace.sql.grammar.SqlParserGrammar.DictionaryAttributeContext;
import io.millrace.sql.grammar.SqlParserGrammar.DictionaryClauseContext;
import io.millrace.sql.grammar.SqlParserGrammar.DictionaryWordContext;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.antlr.v4.runtime.tree.ParseTree;
import org.jspecify.annotations.Nullable;

/** CREATE DICTIONARY. Used for one statement. */
final class DictionaryReader {
    private final TreeReader tree;
    private final Map<String, Expression> expressions = new HashMap<>();
    private final Set<String> injective = new HashSet<>();
    private final Map<String, List<DictionaryWordContext>> clauses = new HashMap<>();

    DictionaryReader(TreeReader tree) {
        this.tree = tree;
    }

    DdlStatement read(CreateDictionaryContext context, @Nullable UUID uuid, @Nullable String cluster) {
        List<DdlStatement.ColumnDefinition> columns = context.dictionaryAttribute()
                .stream()
                .map(this::attribute)
                .toList();
        for (DictionaryClauseContext clause : context.dictionaryClause()) {
            String name = upper(clause.anyIdentifier());
            if (!List.of("SOURCE", "LIFETIME", "LAYOUT", "RANGE", "SETTINGS").contains(name)) {
                throw SyntaxErrors.notSupported(name + " of a dictionary");
            }
            if (clauses.put(name, clause.dictionaryWord()) != null) {
                throw wrong(name + " is written twice");
            }
        }
        DictionaryClauses.Clause layout = clause("LAYOUT");
        Map<String, Expression> seconds = lifetime(layout);
        List<DdlStatement.KeyElement> key = context.columnName()
                .stream()
                .map(name -> new DdlStatement.KeyElement(Expression.Identifier.of(TreeReader.columnName(name)), false))
                .toList();
        return new DdlStatement.CreateTable(
                context.REPLACE() == null ? DdlStatement.CreateMode.CREATE : DdlStatement.CreateMode.CREATE_OR_REPLACE,
                false, context.ifNotExists() != null, tree.name(context.qualifiedName()), uuid, cluster,
                new DdlStatement.TableElements(columns, List.of(), List.of()),
                new DdlStatement.Storage(new DdlStatement.Engine(DictionaryClauses.ENGINE, null), null,
                        new DdlStatement.Key(key, DdlStatement.KeyForm.PARENTHESES), null, null, List.of(), List.of()),
                new DdlStatement.CreateSource.OfDictionary(
                        new DictionaryClauses(expressions, injective, clause("SOURCE"),
                                seconds(seconds.get("MIN")), seconds(seconds.get("MAX")), layout, range(), settings(),
                                new SecurityReader(tree).read(context.definer()))),
                context.STRING() == null ? null : LiteralReader.text(context.STRING().getText()));
    }

    private DdlStatement.ColumnDefinition attribute(DictionaryAttributeContext context) {
        String name = TreeReader.columnName(context.columnName());
        if (context.computed != null) {
            expressions.put(name, tree.expressions().read(context.computed));
        }
        for (ParseTree mark : context.identifier()) {
            if (!upper(mark).equals("INJECTIVE")) {
                throw SyntaxErrors.notSupported(upper(mark) + " after attribute " + name + " of a dictionary");
            }
            injective.add(name);
        }
        return new DdlStatement.ColumnDefinition(name, TypeReader.read(context.typeName()), null,
                context.absent == null ? null : DdlStatement.DefaultKind.DEFAULT,
                context.absent == null ? null : tree.expressions().read(context.absent), null, List.of(), null);
    }

    private Map<String, Expression> lifetime(DictionaryClauses.Clause layout) {
        if (!DictionaryClauses.hasLifetime(layout)) {
            if (clauses.containsKey("LIFETIME")) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "LAYOUT(" + layout.name() + ") keeps no rows, so it takes no LIFETIME");
            }
            return Map.of();
        }
        List<DictionaryWordContext> life = words("LIFETIME");
        Map<String, Expression> seconds = life.size() == 1 ? Map.of("MAX", value(life.getFirst())) : options(life);
        if (!seconds.containsKey("MAX") || !Set.of("MIN", "MAX").containsAll(seconds.keySet())) {
            throw wrong("write LIFETIME(seconds) or LIFETIME(MIN seconds MAX seconds)");
        }
        return seconds;
    }

    private DictionaryClauses.@Nullable Range range() {
        if (!clauses.containsKey("RANGE")) {
            return null;
        }
        Map<String, Expression> bounds = options(words("RANGE"));
        if (bounds.size() == 2 && bounds.get("MIN") instanceof Expression.Identifier min
                && bounds.get("MAX") instanceof Expression.Identifier max) {
            return new DictionaryClauses.Range(min.joined(), max.joined());
        }
        throw wrong("write RANGE(MIN column MAX column)");
    }

    private List<Setting> settings() {
        List<DictionaryWordContext> words = clauses.getOrDefault("SETTINGS", List.of());
        List<Setting> settings = new ArrayList<>();
        for (int i = 0; i < words.size(); i += 4) {
            if (i + 2 >= words.size() || words.get(i).anyIdentifier() == null || words.get(i + 1).EQUALS() == null
                    || (i + 3 < words.size() && words.get(i + 3).COMMA() == null)
                    || !(settingValue(words.get(i + 2)) instanceof Literal value)) {
                throw wrong("write SETTINGS(name = value, …)");
            }
            settings.add(new Setting(LiteralReader.identifier(words.get(i).getText()), value));
        }
        return settings;
    }

    private List<DictionaryWordContext> words(String clause) {
        return Optional.ofNullable(clauses.get(clause)).orElseThrow(() -> wrong(clause + " is missing"));
    }

    private DictionaryClauses.Clause clause(String name) {
        List<DictionaryWordContext> words = words(name);
        if (words.size() != 1) {
            throw wrong("write " + name + "(KIND(…))");
        }
        DictionaryClauseContext inner = words.getFirst().dictionaryClause();
        return inner == null ? new DictionaryClauses.Clause(upper(words.getFirst()), Map.of(), List.of())
                : clause(inner);
    }

    private static DictionaryClauses.Clause clause(DictionaryClauseContext context) {
        String name = upper(context.anyIdentifier());
        List<DictionaryWordContext> pairs = new ArrayList<>();
        List<DictionaryClauses.Clause> parts = new ArrayList<>();
        for (DictionaryWordContext word : context.dictionaryWord()) {
            if (pairs.size() % 2 == 0 && word.dictionaryClause() != null) {
                parts.add(clause(word.dictionaryClause()));
            } else {
                pairs.add(word);
            }
        }
        Map<String, Expression> options = options(pairs);
        if (name.equals("CREDENTIALS") || name.equals("HEADER")) {
            // Logs hide a secret only if it is a string.
            DictionaryClauses.Clause written = new DictionaryClauses.Clause(name, options, parts);
            options.replaceAll((key, _) -> new Literal.StringLiteral(written.option(key).orElse("")));
        } else {
            // No other source needs a password, so none is kept.
            options.replace("PASSWORD", new Literal.StringLiteral("[HIDDEN]"));
        }
        return new DictionaryClauses.Clause(name, options, parts);
    }

    private static Map<String, Expression> options(List<DictionaryWordContext> words) {
        Map<String, Expression> options = new LinkedHashMap<>();
        for (int i = 0; i < words.size(); i += 2) {
            if (words.get(i).anyIdentifier() == null || i + 1 == words.size()) {
                throw wrong("options must be pairs of a name and a value");
            }
            String name = upper(words.get(i));
            if (options.put(name, value(words.get(i + 1))) != null) {
                throw wrong(name + " is written twice");
            }
        }
        return options;
    }

    private static Expression value(DictionaryWordContext word) {
        DictionaryClauseContext call = word.dictionaryClause();
        if (word.STRING() != null) {
            return new Literal.StringLiteral(LiteralReader.text(word.getText()));
        } else if (word.NUMBER() != null) {
            return LiteralReader.number(word.getText(), false);
        } else if (word.anyIdentifier() != null) {
            return Expression.Identifier.of(LiteralReader.identifier(word.getText()));
        } else if (call != null && call.dictionaryWord().isEmpty()) {
            return Expression.FunctionCall.of(call.anyIdentifier().getText());
        }
        throw wrong("a name, a string or a number is expected instead of " + word.getStart().getText());
    }

    private static Expression settingValue(DictionaryWordContext word) {
        return Set.of("TRUE", "FALSE").contains(upper(word)) ? new Literal.BooleanLiteral(upper(word).equals("TRUE"))
                : value(word);
    }

    private static long seconds(@Nullable Expression written) {
        return switch (written) {
            case null -> 0;
            case Literal.IntegerLiteral number when number.value().bitLength() <= Integer.SIZE ->
                number.value().longValue();
            default -> throw wrong("LIFETIME takes seconds as a UInt32, not " + SqlText.format(written));
        };
    }

    private static String upper(ParseTree word) {
        return word.getText().toUpperCase(Locale.ROOT);
    }

    private static UserException wrong(String what) {
        return new UserException(ErrorCode.INCORRECT_DICTIONARY_DEFINITION, "Cannot create the dictionary: " + what);
    }
}
