package io.millrace.database.ddl;

import io.millrace.database.catalog.CatalogColumn;
import io.millrace.database.catalog.CatalogStep;
import io.millrace.database.catalog.TableEntry;
import io.millrace.values.type.DataType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.state.StateType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.tuple.TupleType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The previous release cannot convert an aggregate state to one whose arguments have another precision, or other names in a tuple. A
 * statement does not show that to {@link PreviousRelease}, because it lacks the column's old type. Pure.
 */
final class RetypedStates {
    private RetypedStates() {}

    /** The feature, as a message names it, if the step changes a column in this way. */
    static Optional<String> lackedIn(CatalogStep step) {
        return step.effects()
                .stream()
                .flatMap(effect -> effect instanceof CatalogStep.Effect.Altered(TableEntry before, TableEntry after)
                        ? after.columns().stream().filter(column -> isRetyped(before, column))
                        : Stream.empty())
                .map(column -> "another precision or other names in the states of column " + column.name())
                .findFirst();
    }

    private static boolean isRetyped(TableEntry before, CatalogColumn column) {
        return StateType.isIn(column.type()) && before.column(column.id())
                .filter(old -> StateType.isIn(old.type()) && !details(old.type()).equals(details(column.type())))
                .isPresent();
    }

    private static List<String> details(DataType type) {
        return type instanceof StateType state ? state.arguments().stream().flatMap(RetypedStates::ofArgument).toList()
                : type.innerTypes().stream().flatMap(inner -> details(inner).stream()).toList();
    }

    private static Stream<String> ofArgument(DataType type) {
        Stream<String> own = switch (type) {
            case DecimalType decimal -> Stream.of(decimal.text());
            case DateTime64Type time -> Stream.of(String.valueOf(time.precision()));
            case TupleType tuple -> Stream.of(tuple.names().toString());
            default -> Stream.empty();
        };
        return Stream.concat(own, type.innerTypes().stream().flatMap(RetypedStates::ofArgument));
    }
}
