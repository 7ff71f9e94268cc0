package io.millrace.database.system;

import io.millrace.coordination.loop.Loops;
import java.time.Instant;

/** {@code system.background_tasks}: the loops of this node. */
public final class BackgroundTaskTable {
    private static final String COLUMNS = """
            name String
            purpose String
            state LowCardinality(String)
            on_failure LowCardinality(String)
            runs UInt64
            last_success_time DateTime
            consecutive_failures UInt64
            last_exception_time DateTime
            last_exception String
            """;
    /** Names and errors may mention any table. */
    private static final Disclosure SHOWN = Disclosure.GRANTED.withholding("last_exception",
            (viewer, _) -> viewer.seesEverything());

    private BackgroundTaskTable() {}

    public static RowTable of(Loops loops) {
        return new RowTable("background_tasks", SHOWN, COLUMNS, (sink, _) -> loops.statuses()
                .forEach(loop -> sink.row(loop.name(), loop.purpose(), loop.state().name(), loop.onFailure().name(),
                        loop.stepCount(), Instant.ofEpochMilli(loop.lastSuccessMs()), loop.failureCount(),
                        Instant.ofEpochMilli(loop.lastErrorMs()), loop.lastError())));
    }
}
