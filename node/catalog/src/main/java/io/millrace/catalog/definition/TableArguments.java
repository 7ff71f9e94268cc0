package io.millrace.catalog.definition;

import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Arguments of engines and functions that name another table. Pure. */
public final class TableArguments {
    private TableArguments() {}

    /** The table behind a Buffer or Distributed table. Empty for other engines, and for a Buffer without one. */
    public static Optional<QualifiedName> destination(TableEntry table) {
        return destination(table.storage());
    }

    public static Optional<QualifiedName> destination(DdlStatement.Storage storage) {
        int at = databasePosition(storage);
        if (at < 0 || isMerge(storage)) {
            return Optional.empty();
        }
        List<Expression> arguments = Objects.requireNonNull(storage.engine()).argumentList();
        return arguments.get(at) instanceof Literal.StringLiteral database
                && arguments.get(at + 1) instanceof Literal.StringLiteral name
                && !name.value().isEmpty() ? Optional.of(QualifiedName.of(database.value(), name.value()))
                        : Optional.empty();
    }

    /** Writes the names in the arguments of Buffer, Distributed and Merge as strings, with the session's database filled in. */
    public static DdlStatement qualify(DdlStatement statement, String database) {
        return switch (statement) {
            case DdlStatement.CreateTable s -> {
                DdlStatement.Storage storage = qualify(s.storage(), database);
                // Without columns, they take those of their destination.
                DdlStatement.CreateSource as = s.as() == null && s.definition().isEmpty()
                        ? sourceOfColumns(storage)
                        : s.as();
                yield s.with(s.definition(), storage).with(as);
            }
            case DdlStatement.CreateMaterializedView s ->
                s.with(s.name(), s.definition(), qualify(s.storage(), database), s.comment());
            default -> statement;
        };
    }

    private static DdlStatement.@Nullable CreateSource sourceOfColumns(DdlStatement.Storage storage) {
        if (!isMerge(storage)) {
            return destination(storage).map(DdlStatement.CreateSource.OfTable::new).orElse(null);
        }
        List<Expression> arguments = Objects.requireNonNull(storage.engine()).argumentList();
        FromItem tables = new FromItem.Function(Expression.FunctionCall.of("merge", arguments), null);
        return new DdlStatement.CreateSource.OfQuery(Query.Select.allOf(tables), false);
    }

    private static boolean isMerge(DdlStatement.Storage storage) {
        DdlStatement.Engine engine = storage.engine();
        return engine != null && engine.name().equals(EngineName.MERGE.text()) && engine.argumentList().size() == 2;
    }

    private static DdlStatement.Storage qualify(DdlStatement.Storage s, String database) {
        int at = databasePosition(s);
        if (at < 0) {
            return s;
        }
        DdlStatement.Engine engine = Objects.requireNonNull(s.engine());
        List<Expression> arguments = new ArrayList<>(engine.argumentList());
        arguments.set(at, database(arguments.get(at), database));
        if (isMerge(s)) {
            arguments.replaceAll(argument -> withCurrent(argument, database));
        }
        for (int i = 0; i <= at + 1; i++) {
            if (arguments.get(i) instanceof Expression.Identifier name) {
                arguments.set(i, new Literal.StringLiteral(name.joined()));
            }
        }
        return s.withEngine(new DdlStatement.Engine(engine.name(), arguments));
    }

    /**
     * Fills the session's database into the table that a function names.
     *
     * @param aliases names that mean an expression
     */
    static Expression.FunctionCall qualify(Expression.FunctionCall call, String database, Set<String> aliases) {
        List<Expression> arguments = new ArrayList<>(call.arguments());
        if (arguments.size() > 1 && call.name().matches("cluster(AllReplicas)?|remote(Secure)?")) {
            arguments.set(1, arguments.size() == 2 ? table(arguments.get(1), database, aliases)
                    : database(arguments.get(1), database));
        } else if (!arguments.isEmpty() && call.name().equals("mergeTreeTextIndex")) {
            arguments.set(0, database(arguments.getFirst(), database));
        } else if (!arguments.isEmpty() && call.name().equals("merge")) {
            arguments.addFirst(arguments.size() == 1 ? new Literal.StringLiteral(database)
                    : withCurrent(database(arguments.removeFirst(), database), database));
        } else if (!arguments.isEmpty() && call.name().matches("joinGet.*|dictGet.*|dictHas|dictionary")) {
            arguments.set(0, table(arguments.getFirst(), database, aliases));
        }
        return new Expression.FunctionCall(call.name(), call.parameters(), arguments);
    }

    private static Expression table(Expression written, String database, Set<String> aliases) {
        return switch (written) {
            case Literal.StringLiteral name when !name.value().contains(".") ->
                new Literal.StringLiteral(database + "." + name.value());
            case Expression.Identifier name when name.parts().size() == 1 && !aliases.contains(name.joined()) ->
                Expression.Identifier.of(database, name.joined());
            case Expression.FunctionCall call when call.name().equals("concat") ->
                new Expression.FunctionCall(call.name(), call.parameters(),
                        call.arguments()
                                .stream()
                                .map(each -> each instanceof Literal ? each : database(each, database))
                                .toList());
            default -> written;
        };
    }

    private static Expression database(Expression written, String current) {
        boolean isCurrent = (written instanceof Expression.FunctionCall call && call.name().equals("currentDatabase"))
                || (written instanceof Literal.StringLiteral name && name.value().isEmpty());
        return isCurrent ? new Literal.StringLiteral(current) : written;
    }

    /** Replaces {@code currentDatabase()} at any depth, as in {@code REGEXP(concat('^', currentDatabase()))}. */
    private static Expression withCurrent(Expression written, String current) {
        return written instanceof Expression.FunctionCall call
                ? database(new Expression.FunctionCall(call.name(), call.parameters(),
                        call.arguments().stream().map(each -> withCurrent(each, current)).toList()), current)
                : written;
    }

    /** The table's name follows the database. -1 if the engine has no such arguments. */
    private static int databasePosition(DdlStatement.Storage storage) {
        DdlStatement.Engine engine = storage.engine();
        if (engine == null) {
            return -1;
        }
        int at = isMerge(storage) ? 0
                : List.of(EngineName.BUFFER.text(), EngineName.DISTRIBUTED.text()).indexOf(engine.name());
        return at + 1 < engine.argumentList().size() ? at : -1;
    }
}
