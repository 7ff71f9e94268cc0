package io.millrace.pipelines.proposal;

import io.millrace.pipelines.naming.PlainNames;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The names of a pipeline's objects.
 *
 * @param distributed used only on several shards
 * @param lake        used, like its view, only for an Iceberg table beside the table
 */
record FreeNames(QualifiedName table, QualifiedName distributed, QualifiedName queue, QualifiedName view,
        QualifiedName lake, QualifiedName lakeView) {

    /** @throws UserException TABLE_ALREADY_EXISTS (57) if the request names a table that is there */
    static FreeNames of(PipelineRequest request, String topic) {
        Predicate<String> isTaken = request.isTaken();
        request.table().filter(isTaken).ifPresent(name -> {
            throw new UserException(ErrorCode.TABLE_ALREADY_EXISTS, "Table "
                    + SqlText.name(QualifiedName.of(request.database(), name))
                    + " already exists. Choose another name");
        });
        String table = request.table()
                .orElseGet(() -> first(PlainNames.of(topic),
                        name -> Stream.of("", "_all", "_queue", "_mv", "_lake", "_lake_mv")
                                .anyMatch(ending -> isTaken.test(name + ending))));
        Function<String, QualifiedName> ending = end -> QualifiedName.of(request.database(),
                first(table + end, isTaken));
        return new FreeNames(ending.apply(""), ending.apply("_all"), ending.apply("_queue"), ending.apply("_mv"),
                ending.apply("_lake"), ending.apply("_lake_mv"));
    }

    /** The name itself, or else with {@code _2}, {@code _3} and so on. */
    static String first(String name, Predicate<String> isTaken) {
        String free = name;
        for (int number = 2; isTaken.test(free); number++) {
            free = name + "_" + number;
        }
        return free;
    }
}
