package io.millrace.catalog.definer;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.DictionaryUses;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.sql.analysis.binding.DictionaryCalls;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tables that a definition may reach by name. It errs towards too many.
 *
 * @param names    without a database where the definition gives none
 * @param patterns the database of each Merge table or function; empty where it is no plain string
 * @param isOpen   whether a name is computed
 */
public record ReachedNames(Set<QualifiedName> names, Set<Optional<String>> patterns, boolean isOpen) {
    private static final Set<String> MEMBERSHIPS = Set.of("in", "notIn", "globalIn", "globalNotIn", "nullIn",
            "notNullIn", "globalNullIn", "globalNotNullIn");

    /**
     * The tables that a definition reads by itself: those of its query, source or engine, and those that it looks up values in. The
     * target of a materialized view is among them.
     */
    public static Set<QualifiedName> readBy(TableEntry table, Catalog catalog) {
        ReachedNames reached = of(table);
        Stream<QualifiedName> named = reached.isOpen || !reached.patterns.isEmpty()
                || table.kind() == TableKind.DICTIONARY // its source names the database apart from the table
                        ? catalog.tables().map(TableEntry::name).filter(reached::mayInclude)
                        : reached.names.stream().map(name -> name.inDatabase(table.database()));
        Stream<QualifiedName> lookedInto = SyntaxTrees.nodes(table.create())
                .flatMap(node -> node instanceof Expression.FunctionCall call && !call.arguments().isEmpty()
                        && (DictionaryCalls.isOne(call.name()) || call.name().matches("joinGet.*|dictionary"))
                                ? DictionaryUses.lookedInto(call, table.database()).stream()
                                : Stream.empty());
        return Stream.concat(named, lookedInto)
                .filter(name -> catalog.entry(name).isPresent())
                .collect(Collectors.toSet());
    }

    static ReachedNames of(TableEntry table) {
        Set<QualifiedName> names = new HashSet<>();
        Set<Optional<String>> patterns = new HashSet<>();
        boolean isOpen = false;
        table.passesTo().ifPresent(names::add);
        if (table.kind() == TableKind.MERGE) {
            patterns.add(databaseOf(table.engine().orElseThrow().argumentList()));
        }
        List<Object> trees = new ArrayList<>(table.query().stream().toList());
        if (table.create() instanceof DdlStatement.CreateTable create
                && create.as() instanceof DdlStatement.CreateSource.OfDictionary(DictionaryClauses clauses)) {
            DictionaryClauses.Clause source = clauses.source();
            source.option("TABLE").map(QualifiedName::of).ifPresent(names::add);
            trees.add(List.copyOf(clauses.expressions().values()));
            try {
                source.option("WHERE").map(SqlParser::parseExpression).ifPresent(trees::add);
                Stream.of("QUERY", "INVALIDATE_QUERY")
                        .flatMap(option -> source.option(option).stream())
                        .forEach(text -> trees.add(SqlParser.parse(text.replace("{condition}", "1")).statement()));
            } catch (UserException e) {
                isOpen = true; // stored by another release
            }
        }
        return in(trees, names, patterns, isOpen);
    }

    /** Of a row policy's condition, whose names are those of the policy's database. */
    static ReachedNames of(Expression condition, String database) {
        ReachedNames found = in(List.of(condition), new HashSet<>(), new HashSet<>(), false);
        return new ReachedNames(found.names.stream().map(name -> name.inDatabase(database)).collect(Collectors.toSet()),
                found.patterns, found.isOpen);
    }

    /** Adds to what is known already. */
    private static ReachedNames in(List<Object> trees, Set<QualifiedName> names, Set<Optional<String>> patterns,
            boolean wasOpen) {
        boolean isOpen = wasOpen;
        for (Record node : SyntaxTrees.nodes(trees).toList()) {
            switch (node) {
                case FromItem.Table from -> names.add(from.name());
                case FromItem.Function from -> names.add(QualifiedName.of(from.call().name()));
                case Expression.FunctionCall call when call.name().equals("mergeTreeTextIndex") ->
                    patterns.add(databaseOf(call.arguments().stream().limit(2).toList()));
                case Expression.FunctionCall call when call.name().equals("merge") ->
                    patterns.add(databaseOf(call.arguments()));
                case Expression.FunctionCall call when MEMBERSHIPS.contains(call.name()) -> call.arguments()
                        .stream()
                        .skip(1)
                        .filter(set -> set.withoutAlias() instanceof Expression.Identifier)
                        .forEach(set -> nameIn(set.withoutAlias()).ifPresent(names::add));
                case Expression.FunctionCall call when call.name().matches("cluster(AllReplicas)?|remote(Secure)?") -> {
                    for (Expression argument : call.arguments().stream().skip(1).limit(2).toList()) {
                        nameIn(argument).ifPresent(names::add);
                        isOpen |= argument instanceof Expression.FunctionCall inner
                                && !inner.name().matches("view|merge|numbers|rand");
                    }
                }
                default -> {
                    // names no table
                }
            }
        }
        return new ReachedNames(names, patterns, isOpen);
    }

    boolean mayInclude(QualifiedName name) {
        return isOpen || names.contains(name) || names.contains(QualifiedName.of(name.name()))
                || patterns.contains(Optional.empty()) || patterns.contains(Optional.ofNullable(name.database()));
    }

    private static Optional<String> databaseOf(List<Expression> arguments) {
        return arguments.size() == 2 && arguments.getFirst() instanceof Literal.StringLiteral database
                ? Optional.of(database.value()).filter(name -> !name.isEmpty())
                : Optional.empty();
    }

    private static Optional<QualifiedName> nameIn(Expression written) {
        List<String> parts = switch (written) {
            case Expression.Identifier name -> name.parts();
            case Literal.StringLiteral text -> List.of(text.value().split("\\.", 2));
            default -> List.of();
        };
        return parts.isEmpty() ? Optional.empty()
                : Optional.of(parts.size() == 1 ? QualifiedName.of(parts.getFirst())
                        : QualifiedName.of(parts.getFirst(), parts.get(1)));
    }
}
