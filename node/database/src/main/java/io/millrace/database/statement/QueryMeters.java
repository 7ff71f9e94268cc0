package io.millrace.database.statement;

import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.meter.Meters;
import io.millrace.database.session.QueryProgress;
import io.millrace.sql.syntax.Statement;
import java.util.List;

/** Counts statements, with ClickHouse's names. Any thread. */
final class QueryMeters {
    private static final String EVENTS = "ClickHouseProfileEvents_";

    private final Kind all;
    private final Kind selects;
    private final Kind inserts;
    private final Counter readRows;
    private final Counter readBytes;
    private final Counter insertedRows;
    private final Counter insertedBytes;

    /** Statements of one kind. */
    private record Kind(Counter begun, Counter failed, Counter us) {
        static Kind of(Meters meters, String event, String what) {
            return new Kind(meters.counter(EVENTS + event, what + " that were parsed and started."),
                    meters.counter(EVENTS + "Failed" + event, what + " that failed."),
                    meters.counter(EVENTS + event + "TimeMicroseconds",
                            "Time that " + what + " took, including sending the results."));
        }
    }

    QueryMeters(Meters meters) {
        all = Kind.of(meters, "Query", "Statements");
        selects = Kind.of(meters, "SelectQuery", "SELECT statements");
        inserts = Kind.of(meters, "InsertQuery", "INSERT statements");
        readRows = meters.counter(EVENTS + "SelectedRows", "Rows that statements have read from tables.");
        readBytes = meters.counter(EVENTS + "SelectedBytes",
                "Uncompressed bytes that statements have read from tables.");
        insertedRows = meters.counter(EVENTS + "InsertedRows", "Rows that INSERT statements have written.");
        insertedBytes = meters.counter(EVENTS + "InsertedBytes",
                "Uncompressed bytes that INSERT statements have written.");
    }

    Measured newStatement() {
        return new Measured();
    }

    /** One statement. Owned by the thread that runs it. */
    final class Measured {
        private List<Kind> kinds = List.of(all);

        void begin(Statement statement) {
            kinds = switch (statement) {
                case Statement.SelectStatement _ -> List.of(all, selects);
                case Statement.Insert _ -> List.of(all, inserts);
                default -> List.of(all);
            };
            kinds.forEach(kind -> kind.begun().increment());
        }

        void failed() {
            kinds.forEach(kind -> kind.failed().increment());
        }

        /** After {@link #begin}, failed or not. */
        void end(QueryProgress progress) {
            kinds.forEach(kind -> kind.us().add(progress.elapsedNs() / 1000));
            readRows.add(progress.readRows());
            readBytes.add(progress.readBytes());
            insertedRows.add(progress.writtenRows());
            insertedBytes.add(progress.writtenBytes());
        }
    }
}
