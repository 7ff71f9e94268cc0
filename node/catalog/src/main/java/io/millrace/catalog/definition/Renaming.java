package io.millrace.catalog.definition;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Expression.FunctionCall;
import io.millrace.sql.syntax.Expression.Identifier;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal.StringLiteral;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SyntaxTrees;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Changes the names of tables wherever a stored definition has them. A name that is computed, or matched by a pattern, stays. Pure.
 *
 * @param tables gives each table its new name, or the same
 * @param databases the same for the databases that Merge tables search
 */
public record Renaming(UnaryOperator<QualifiedName> tables, UnaryOperator<String> databases) {
    private static final Pattern MEMBERSHIP = Pattern.compile("in|notIn|globalIn|globalNotIn");
    private static final Pattern LOOKUP = Pattern.compile("joinGet.*|dictGet.*|dictHas|dictionary");
    private static final Pattern OVER_CLUSTER = Pattern.compile("cluster(AllReplicas)?|remote(Secure)?");
    /** The place of the wanted keys in a dictionary's QUERY, which is no SQL, and a name that stands for it meanwhile. */
    private static final String CONDITION = "{condition}";
    private static final String CONDITION_NAME = "_wanted_keys_condition";

    /** The other tables that a definition names, and perhaps the beginnings of some names of columns. */
    public static Set<QualifiedName> namedBy(TableEntry table) {
        Set<QualifiedName> names = new LinkedHashSet<>();
        var _ = new Renaming(name -> {
            names.add(name);
            return name;
        }, database -> database).apply(table);
        names.remove(table.name());
        return names;
    }

    /** The table's own name changes too. */
    public TableEntry apply(TableEntry table) {
        DdlStatement create = below(table.create());
        if (create instanceof DdlStatement.CreateTable s
                && s.as() instanceof DdlStatement.CreateSource.OfDictionary(DictionaryClauses clauses)) {
            DictionaryClauses renamed = dictionary(clauses, table.database(), s.name());
            create = s.with(new DdlStatement.CreateSource.OfDictionary(renamed));
        }
        return new TableEntry(create, table.kind(), table.columns()
                .stream()
                .map(c -> new CatalogColumn(c.id(), c.declaredType(), below(c.written()), c.typeChanges()))
                .toList(), table.nextColumnId(), table.schemaVersion(), table.isDetached(), table.unread());
    }

    private <T> T below(T root) {
        return SyntaxTrees.replaceBelow(root, Record.class, this::node);
    }

    private Record node(Record node) {
        return switch (node) {
            case QualifiedName name -> name.database() == null ? name : tables.apply(name);
            case Query.Select select -> below(withAliases(select));
            case Identifier column when column.parts().size() > 2 -> column(column);
            case FromItem.Function view when view.database() != null -> {
                QualifiedName name = tables.apply(QualifiedName.of(view.database(), view.call().name()));
                yield new FromItem.Function(name.database(),
                        below(new FunctionCall(name.name(), view.call().parameters(), view.call().arguments())),
                        view.alias(), view.isFinal());
            }
            case FunctionCall call -> call(below(call));
            case DdlStatement.Engine engine when engine.arguments() != null ->
                new DdlStatement.Engine(engine.name(), switch (engine.name()) {
                    case "Buffer" -> withPair(engine.argumentList(), 0);
                    case "Distributed" -> withPair(engine.argumentList(), 1);
                    case "Merge" -> withDatabase(engine.argumentList());
                    default -> engine.argumentList();
                });
            default -> below(node);
        };
    }

    /** A table whose name qualifies columns keeps that name as its alias. */
    private Query.Select withAliases(Query.Select select) {
        return SyntaxTrees.replaceBelow(select, FromItem.Table.class, table -> {
            QualifiedName old = table.name();
            boolean needsAlias = table.alias() == null && old.database() != null
                    && !tables.apply(old).name().equals(old.name())
                    && Pattern.compile("(?<!\\w)" + Pattern.quote(SqlText.identifier(old.name()) + "."))
                            .matcher(SqlText.format(select))
                            .find();
            return needsAlias ? new FromItem.Table(old, old.name(), table.isFinal(), table.sample()) : table;
        });
    }

    /** {@code database.table.column}: without the database, it finds a renamed table by its name or its alias. */
    private Identifier column(Identifier column) {
        List<String> parts = column.parts();
        QualifiedName old = QualifiedName.of(parts.get(0), parts.get(1));
        return tables.apply(old).equals(old) ? column : new Identifier(parts.subList(1, parts.size()));
    }

    private FunctionCall call(FunctionCall call) {
        List<Expression> arguments = new ArrayList<>(call.arguments());
        if (MEMBERSHIP.matcher(call.name()).matches() && arguments.size() == 2
                && arguments.getLast() instanceof Identifier) {
            arguments.set(1, table(arguments.getLast()));
        } else if (LOOKUP.matcher(call.name()).matches() && !arguments.isEmpty()) {
            arguments.set(0, table(arguments.getFirst()));
        } else if (OVER_CLUSTER.matcher(call.name()).matches() && arguments.size() > 1) {
            boolean isWhole = text(arguments.get(1)).filter(name -> name.contains(".")).isPresent();
            if (isWhole) {
                arguments.set(1, table(arguments.get(1)));
            } else {
                arguments = withPair(arguments, 1);
            }
        } else if (call.name().equals("mergeTreeTextIndex")) {
            arguments = withPair(arguments, 0);
        } else if (call.name().equals("merge")) {
            arguments = withDatabase(arguments);
        }
        return new FunctionCall(call.name(), call.parameters(), arguments);
    }

    /** {@code database.table} or {@code 'database.table'}. */
    private Expression table(Expression written) {
        List<String> parts = written instanceof Identifier name ? name.parts()
                : text(written).map(name -> List.of(name.split("\\.", 2))).orElse(List.of());
        if (parts.size() != 2 || parts.contains("")) {
            return written;
        }
        QualifiedName old = QualifiedName.of(parts.getFirst(), parts.getLast());
        QualifiedName name = tables.apply(old);
        return name.equals(old) ? written
                : written instanceof Identifier ? Identifier.of(databaseOf(name), name.name())
                        : new StringLiteral(databaseOf(name) + "." + name.name());
    }

    /** A database and a table as two arguments. */
    private List<Expression> withPair(List<Expression> written, int at) {
        List<String> parts = written.stream().skip(at).limit(2).flatMap(each -> text(each).stream()).toList();
        if (parts.size() != 2 || parts.contains("")) {
            return written;
        }
        QualifiedName old = QualifiedName.of(parts.getFirst(), parts.getLast());
        QualifiedName name = tables.apply(old);
        List<Expression> arguments = new ArrayList<>(written);
        if (!name.equals(old)) {
            arguments.set(at, new StringLiteral(databaseOf(name)));
            arguments.set(at + 1, new StringLiteral(name.name()));
        }
        return arguments;
    }

    private List<Expression> withDatabase(List<Expression> written) {
        List<Expression> arguments = new ArrayList<>(written);
        if (arguments.size() == 2) {
            text(arguments.getFirst()).filter(old -> !databases.apply(old).equals(old))
                    .ifPresent(old -> arguments.set(0, new StringLiteral(databases.apply(old))));
        }
        return arguments;
    }

    private static Optional<String> text(Expression written) {
        return switch (written) {
            case StringLiteral literal -> Optional.of(literal.value());
            case Identifier name -> Optional.of(name.joined());
            case FunctionCall call when call.name().equals("concat")
                    && call.arguments().stream().allMatch(StringLiteral.class::isInstance) ->
                call.arguments().stream().flatMap(each -> text(each).stream()).reduce(String::concat);
            default -> Optional.empty();
        };
    }

    private DictionaryClauses dictionary(DictionaryClauses old, String oldDatabase, QualifiedName name) {
        DictionaryClauses.Clause source = old.source();
        Map<String, Expression> options = new LinkedHashMap<>(source.options());
        if (source.name().equals("CLICKHOUSE")) {
            source.option("TABLE").ifPresent(table -> {
                Optional<String> written = source.option("DB").filter(db -> !db.equals("currentDatabase()"));
                QualifiedName next = tables.apply(QualifiedName.of(written.orElse(oldDatabase), table));
                if (!databaseOf(next).equals(written.orElse(databaseOf(name)))) {
                    options.put("DB", new StringLiteral(databaseOf(next)));
                }
                if (!next.name().equals(table)) {
                    options.put("TABLE", new StringLiteral(next.name()));
                }
            });
            for (String key : List.of("QUERY", "INVALIDATE_QUERY")) {
                source.option(key).flatMap(this::query).ifPresent(text -> options.put(key, new StringLiteral(text)));
            }
            source.option("WHERE").map(SqlParser::parseExpression).ifPresent(where -> {
                if (!expression(where).equals(where)) {
                    options.put("WHERE", new StringLiteral(SqlText.format(expression(where))));
                }
            });
        }
        DictionaryClauses.Clause renamed = new DictionaryClauses.Clause(source.name(), options, source.parts());
        return old.withSource(renamed).map(this::expression);
    }

    private Expression expression(Expression written) {
        return (Expression) node((Record) written);
    }

    /** The new text of a dictionary's query; empty if it stays. */
    private Optional<String> query(String text) {
        if (!(SqlParser.parse(text.replace(CONDITION, CONDITION_NAME))
                .statement() instanceof Statement.SelectStatement select)) {
            return Optional.empty();
        }
        Query old = NameQualifier.qualify(select.query(), Catalog.DEFAULT_DATABASE, Set.of());
        Query next = (Query) node((Record) old);
        return next.equals(old) ? Optional.empty()
                : Optional.of(SqlText.format(next).replace(CONDITION_NAME, CONDITION));
    }

    private static String databaseOf(QualifiedName name) {
        return Objects.requireNonNull(name.database());
    }
}
