package io.millrace.database.statement.need;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.DictionaryUses;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.system.SystemTables;
import io.millrace.sql.analysis.binding.DictionaryCalls;
import io.millrace.sql.syntax.BareCalls;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.TopicCall;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Expressions that the node evaluates later, with its own rights. So their author must be allowed to read all that they name. */
public final class StoredExpressions {
    private static final Pattern MEMBERSHIP = Pattern.compile("(?i)(global)?(not)?(null)?in(IgnoreSet)?");

    private StoredExpressions() {}

    /**
     * Requires grants on the dictionaries and the whole tables that the tree names. Where only running it would tell which are meant,
     * it requires them on all.
     *
     * @param tree an expression or another part of a statement, or a list of them
     */
    public static void requireTables(Object tree, RequestScope scope) {
        SyntaxTrees.nodes(tree).forEach(node -> {
            if (node instanceof FromItem.Table table) {
                scope.requireWhole(table.name());
            } else if (node instanceof FromItem.Function) {
                scope.require(GrantTarget.ALL, Privilege.SELECT, Privilege.READ);
            } else if (node instanceof Expression.FunctionCall call && !call.arguments().isEmpty()) {
                requireTableOf(call, tree, scope);
            }
        });
    }

    /**
     * A definition would keep the password among the arguments of such a function, and ask the brokers whenever its columns are listed.
     * The query of CREATE TABLE … AS SELECT is run once, and not kept.
     */
    static void refuseTopics(DdlStatement statement) {
        Object stored = statement instanceof DdlStatement.CreateTable create
                ? List.of(create.definition(), create.storage())
                : statement;
        SyntaxTrees.nodes(stored).forEach(node -> {
            if (node instanceof FromItem.Function function && TopicCall.Kind.of(function).isPresent()) {
                throw new UserException(ErrorCode.QUERY_NOT_ALLOWED, "Table function " + function.call().name()
                        + " cannot be stored in a definition. To read a topic continuously, create a Kafka table");
            }
        });
    }

    private static void requireTableOf(Expression.FunctionCall call, Object tree, RequestScope scope) {
        if (isLookup(call)) {
            Privilege privilege = DictionaryCalls.isOne(call.name()) ? Privilege.DICT_GET : Privilege.SELECT;
            Optional<QualifiedName> name = DictionaryUses.lookedInto(call, scope.context().currentDatabase())
                    .filter(found -> !usesAlias(call.arguments().getFirst(), found, tree));
            scope.require(name.map(scope::target).orElse(GrantTarget.ALL), privilege);
            name.ifPresent(scope::requireUnfiltered);
        }
        setOf(call).map(StoredExpressions::asTable)
                .filter(name -> scope.entry(name).isPresent() || SystemTables.DATABASE.equals(scope.databaseOf(name)))
                .ifPresent(scope::requireWhole);
    }

    /**
     * Requires SELECT on the columns that the tree reads.
     *
     * @param inSubqueries whether a name in a subquery may mean a column of this table
     * @return whether it reads any
     */
    static boolean requireColumns(Object tree, QualifiedName table, boolean inSubqueries, RequestScope scope) {
        ReadColumns read = new ReadColumns(scope.entry(table), inSubqueries);
        read.visit(tree, false);
        if (read.hasAll) {
            scope.require(table, Privilege.SELECT);
        }
        read.unknown.removeAll(read.defined);
        read.columns.addAll(read.unknown);
        if (!read.columns.isEmpty()) {
            scope.requireColumns(table, Privilege.SELECT, read.columns);
        }
        return read.hasAll || !read.columns.isEmpty();
    }

    /** Whether an alias could make the argument mean another table. It is stored with its database, and a lambda hides a function. */
    private static boolean usesAlias(Expression argument, QualifiedName found, Object tree) {
        return SyntaxTrees.any(tree, node -> node instanceof Expression.Aliased aliased
                && SyntaxTrees.any(argument, part -> switch (part) {
                    case Expression.Identifier name -> aliased.alias().equals(name.joined())
                            || aliased.alias().equals(found.database() + "." + found.name());
                    case Expression.FunctionCall call -> aliased.alias().equals(call.name());
                    default -> false;
                }));
    }

    private static boolean isLookup(Expression.FunctionCall call) {
        return DictionaryCalls.isOne(call.name()) || call.name().startsWith("joinGet");
    }

    /** The name after IN, which may be that of a table. */
    private static Optional<Expression.Identifier> setOf(Expression.FunctionCall call) {
        return call.arguments().size() == 2 && MEMBERSHIP.matcher(call.name()).matches()
                && call.arguments().getLast().withoutAlias() instanceof Expression.Identifier name ? Optional.of(name)
                        : Optional.empty();
    }

    private static QualifiedName asTable(Expression.Identifier name) {
        return name.parts().size() == 2 ? QualifiedName.of(name.parts().getFirst(), name.parts().getLast())
                : QualifiedName.of(name.joined());
    }

    /** Goes by names alone, and so may find a column too many, but never one too few. */
    private static final class ReadColumns {
        private final Optional<TableEntry> table;
        private final boolean inSubqueries;
        private final Set<String> columns = new LinkedHashSet<>();
        /** Unknown names are checked like columns, so that the answer does not reveal which columns exist. */
        private final Set<String> unknown = new LinkedHashSet<>();
        /** Aliases, parameters of lambdas, and names of tables. */
        private final Set<String> defined = new HashSet<>();
        private boolean hasAll;

        ReadColumns(Optional<TableEntry> table, boolean inSubqueries) {
            this.table = table;
            this.inSubqueries = inSubqueries;
        }

        void visit(@Nullable Object tree, boolean isInSubquery) {
            switch (tree) {
                case List<?> list -> list.forEach(each -> visit(each, isInSubquery));
                case Expression.Identifier name -> add(name, isInSubquery);
                case Expression.Subquery subquery -> {
                    if (inSubqueries) {
                        visit(subquery.query(), true);
                    }
                }
                case Expression.Asterisk _,Expression.ColumnsMatching _,Expression.ColumnsListed _ -> hasAll = true;
                case Record node -> {
                    define(node);
                    visit(SyntaxTrees.components(node), isInSubquery);
                }
                case null, default -> {
                }
            }
        }

        private void define(Record node) {
            if (node instanceof Expression.Lambda lambda) {
                defined.addAll(lambda.parameters());
            } else if (node instanceof Expression.Aliased aliased) {
                defined.add(aliased.alias());
            } else if (node instanceof Expression.FunctionCall call && !call.arguments().isEmpty()) {
                setOf(call).ifPresent(name -> defined.add(name.parts().getFirst()));
                if (isLookup(call) && call.arguments().getFirst() instanceof Expression.Identifier name) {
                    defined.add(name.parts().getFirst());
                }
            }
        }

        /** A column may stand behind its table and database, and before a subcolumn. */
        private void add(Expression.Identifier name, boolean isInSubquery) {
            String dotted = "." + name.joined() + ".";
            List<String> found = table.stream()
                    .flatMap(entry -> entry.columns().stream())
                    .map(CatalogColumn::name)
                    .filter(column -> dotted.contains("." + column + ".")
                            || column.startsWith(name.parts().getLast() + "."))
                    .toList();
            columns.addAll(found);
            if (found.isEmpty() && !isInSubquery && BareCalls.callOf(name).isEmpty()) {
                unknown.add(name.parts().getFirst());
            }
        }
    }
}
