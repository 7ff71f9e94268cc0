package io.millrace.jobs.runner;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.ShadowJob;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.table.CursorPhase;
import io.millrace.coordination.table.JobCursor;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.insert.InsertCopies;
import io.millrace.database.table.insert.RetypedColumns;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes every insert into a rebuilt table also feed its former table, the old one that the rebuild has replaced, for as long as the rebuild
 * can be rolled back. A value that the former table cannot hold must not stop the inserts. It ends the chance to roll back instead.
 * Thread-safe.
 */
public record FormerTables(JobServices services) implements InsertCopies {
    private static final Logger LOG = LoggerFactory.getLogger(FormerTables.class);
    private static final Duration RECORDING_TIMEOUT = Duration.ofSeconds(10);

    @Override
    public List<Copy> of(TableEngine table, Catalog catalog) {
        return catalog.jobs()
                .stream()
                .filter(ShadowJob::isSwapped)
                .flatMap(
                        job -> job.shadowOf(table.entry().uuid()).stream().map(former -> copy(job.id(), table, former)))
                .toList();
    }

    /**
     * Returns what error messages call the hidden table of a rebuild, which has no name of its own. That is the new table before the swap,
     * and the old one after it.
     */
    static String nameOfOther(TableEntry table) {
        return "(the other table of REBUILD TABLE " + table.name() + ")";
    }

    private Copy copy(UUID job, TableEngine table, TableEntry former) {
        // The check is compiled for each block, because types that cannot be compared must fail only the copy, and not the plan.
        return new Copy(nameOfOther(table.entry()), former,
                rows -> new RetypedColumns(table.entry(), table.describe().storedSchema(), former,
                        services.tableServices().contexts()).check(rows),
                cause -> loseRollback(job, former, cause));
    }

    /**
     * Records that the old table of a rebuild has missed inserted rows, so that a rollback is refused. Writing that to the table's log in
     * one shard is enough, because a rollback checks all shards.
     */
    private void loseRollback(UUID job, TableEntry former, UserException cause) {
        try {
            Retry.every(Duration.ofMillis(10))
                    .call(services.deadline(RECORDING_TIMEOUT),
                            List.of(ZnodeConflictException.class, UnknownOutcomeException.class,
                                    RetriableException.class),
                            () -> services.logsOf(former).stream().anyMatch(log -> recordLoss(job, former, log, cause)),
                            (last, _) -> last);
        } catch (ZnodeConflictException | UnknownOutcomeException | RetriableException e) {
            throw new UserException(ErrorCode.TABLE_IS_READ_ONLY,
                    "The rows were not inserted, they may be sent again: " + e.getMessage(), e);
        }
    }

    /**
     * Records in one shard's log that the old table of a rebuild has missed rows, unless that is recorded already. Returns false if the log
     * has no state of the job to record it in, because its shard is new or the job is over.
     */
    private boolean recordLoss(UUID job, TableEntry former, TablePath log, UserException cause) {
        Optional<Versioned<LogHead>> head = new Tables(services.node().znodes()).head(log, former.uuid().toString());
        Optional<JobCursor> cursor = head.flatMap(found -> found.value().jobs().cursorOf(job.toString()));
        if (cursor.isPresent() && !(cursor.get().phase() instanceof CursorPhase.RollbackLost)) {
            JobCursor lost = cursor.get().loseRollback("it cannot hold a new row (" + cause.code().name() + ")");
            services.node().fence().writeOnce(LogHead.mark(log, head.get(), head.get().value().jobs().with(lost)));
            LOG.warn("The rebuild of {} can no longer be rolled back: {}", former.name(), cause.describe());
        }
        return cursor.isPresent();
    }
}
