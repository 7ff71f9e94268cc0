package io.millrace.sql.syntax;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What CREATE DICTIONARY has besides columns and a primary key. The statement is a CREATE TABLE with these as its source.
 *
 * @param expressions the EXPRESSION of attributes, by name
 * @param injective the attributes that are marked INJECTIVE
 */
public record DictionaryClauses(Map<String, Expression> expressions, Set<String> injective, Clause source,
        long minSeconds, long maxSeconds,
        Clause layout, List<Setting> settings) {
    public static final String ENGINE = "Dictionary";

    public DictionaryClauses {
        expressions = Map.copyOf(expressions);
        injective = Set.copyOf(injective);
        settings = List.copyOf(settings);
    }

    public boolean readsFile() {
        return source.name().equals("FILE");
    }

    /** {@code NAME(KEY value …)}; the name and the keys are in upper case. */
    public record Clause(String name, Map<String, Expression> options) {
        public Clause {
            options = Collections.unmodifiableMap(new LinkedHashMap<>(options));
        }

        String text() {
            return options.entrySet()
                    .stream()
                    .map(option -> option.getKey() + " " + SqlText.format(option.getValue()))
                    .collect(Collectors.joining(" ", name + "(", ")"));
        }
    }

    /** The statement after its name. */
    void write(DdlStatement.CreateTable create, TextWriter out) {
        out.line()
                .text(create.definition()
                        .columns()
                        .stream()
                        .map(this::attribute)
                        .collect(Collectors.joining(",\n    ", "(\n    ", "\n)")));
        out.line().text("PRIMARY KEY ");
        out.joined(Objects.requireNonNull(create.storage().primaryKey()).expressions(),
                key -> out.text(SqlText.format(key)));
        out.line().text("SOURCE(" + source.text() + ")");
        out.line().text("LIFETIME(MIN " + minSeconds + " MAX " + maxSeconds + ")");
        out.line().text("LAYOUT(" + layout.text() + ")");
        if (!settings.isEmpty()) {
            out.line()
                    .text(settings.stream()
                            .map(s -> SqlText.identifier(s.name()) + " = "
                                    + SqlText.format(Objects.requireNonNull(s.value())))
                            .collect(Collectors.joining(", ", "SETTINGS(", ")")));
        }
    }

    private String attribute(DdlStatement.ColumnDefinition column) {
        String name = SqlText.identifier(column.name());
        Expression computed = expressions.get(column.name());
        return (name.startsWith("`") ? name : "`" + name + "`") + " "
                + SqlText.type(Objects.requireNonNull(column.type()))
                + (column.defaultExpression() == null ? "" : " DEFAULT " + SqlText.format(column.defaultExpression()))
                + (computed == null ? "" : " EXPRESSION " + SqlText.format(computed))
                + (injective.contains(column.name()) ? " INJECTIVE" : "");
    }
}
