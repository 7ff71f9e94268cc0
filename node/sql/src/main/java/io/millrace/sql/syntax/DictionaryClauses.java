package io.millrace.sql.syntax;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What CREATE DICTIONARY has besides columns and a primary key. The statement is a CREATE TABLE with these as its source.
 *
 * @param expressions the EXPRESSION of attributes, by name
 * @param injective the attributes that are marked INJECTIVE
 * @param range null without RANGE
 */
public record DictionaryClauses(Map<String, Expression> expressions, Set<String> injective, Clause source,
        long minSeconds, long maxSeconds,
        Clause layout, @Nullable Range range, List<Setting> settings, @Nullable ViewSecurity security) {
    public static final String ENGINE = "Dictionary";

    public DictionaryClauses {
        expressions = Map.copyOf(expressions);
        injective = Set.copyOf(injective);
        settings = List.copyOf(settings);
    }

    public static boolean hasLifetime(Clause layout) {
        return !layout.name().endsWith("DIRECT");
    }

    public DictionaryClauses withSource(Clause other) {
        return new DictionaryClauses(expressions, injective, other, minSeconds, maxSeconds, layout, range, settings,
                security);
    }

    /** A copy with the EXPRESSION of each attribute changed. */
    public DictionaryClauses map(UnaryOperator<Expression> change) {
        Map<String, Expression> changed = new HashMap<>(expressions);
        changed.replaceAll((_, each) -> change.apply(each));
        return new DictionaryClauses(changed,
                injective, source, minSeconds, maxSeconds, layout, range, settings, security);
    }

    /** The columns with the first and the last value of a row's range. */
    public record Range(String min, String max) {}

    /**
     * {@code NAME(KEY value … PART(…) …)}; the name and the keys are in upper case.
     *
     * @param parts such as CREDENTIALS(…) in an HTTP source
     */
    public record Clause(String name, Map<String, Expression> options, List<Clause> parts) {
        public Clause {
            options = Collections.unmodifiableMap(new LinkedHashMap<>(options));
            parts = List.copyOf(parts);
        }

        /** The value as text; empty also for an empty string. */
        public Optional<String> option(String key) {
            return Optional.ofNullable(options.get(key)).map(value -> switch (value) {
                case Literal.StringLiteral text -> text.value();
                case Expression.Identifier word -> word.joined();
                default -> SqlText.format(value);
            }).filter(text -> !text.isEmpty());
        }

        String text() {
            return name + content();
        }

        private String content() {
            return Stream
                    .concat(options.entrySet()
                            .stream()
                            .map(option -> option.getKey() + " " + SqlText.format(option.getValue())),
                            parts.stream().map(part -> part.name + " " + part.content()))
                    .collect(Collectors.joining(" ", "(", ")"));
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
        if (hasLifetime(layout)) {
            out.line().text("LIFETIME(MIN " + minSeconds + " MAX " + maxSeconds + ")");
        }
        out.line().text("LAYOUT(" + layout.text() + ")");
        if (range != null) {
            out.line()
                    .text("RANGE(MIN " + SqlText.identifier(range.min()) + " MAX " + SqlText.identifier(range.max())
                            + ")");
        }
        if (!settings.isEmpty()) {
            out.line()
                    .text(settings.stream()
                            .map(s -> SqlText.identifier(s.name()) + " = "
                                    + SqlText.format(Objects.requireNonNull(s.value())))
                            .collect(Collectors.joining(", ", "SETTINGS(", ")")));
        }
        if (security != null) {
            out.line().text(security.text());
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
