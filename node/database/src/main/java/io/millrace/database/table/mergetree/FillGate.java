package io.millrace.database.table.mergetree;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.storage.replica.FirstFill;
import io.millrace.storage.replica.ReplicaSummary;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Keeps queries away from a new replica until it has the table's parts, and from any replica that lacks a part that they may need. */
final class FillGate {
    /** The timeout is enough for a small table or part. With a large one, the client should soon try another node. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private FillGate() {}

    /**
     * The parts that the scan reads. Close the result.
     *
     * @throws UserException ALL_REPLICAS_ARE_STALE (369)
     */
    static PartSnapshot snapshot(MergeTreeSource table, ScanRequest request, QueryContext context) {
        Deadline deadline = table.replica().deadline(TIMEOUT);
        Retry retry = Retry.doubling(Duration.ofMillis(1), Duration.ofMillis(50));
        FirstFill fill = table.replica().firstFill();
        FirstFill.Access access = fill.access();
        for (; access == FirstFill.Access.FILLING; access = fill.access()) {
            if (skipsParts(context) && fill.awaitsOnlyPartsOfJob()) {
                context.notice("The answer may be incomplete: this node is still copying table "
                        + table.definition().fullName());
                break;
            }
            context.checkRunning();
            if (!retry.pause(deadline)) {
                throw stillCopying(table);
            }
        }
        if (access == FirstFill.Access.WITHDRAWN && table.only().isEmpty()) {
            throw new UserException(ErrorCode.ALL_REPLICAS_ARE_STALE, "Table " + table.definition().fullName()
                    + " was replaced while this node was still copying it. Send the query again");
        }
        while (true) {
            List<PartFact> lost = table.replica().changes().lostParts();
            PartSnapshot snapshot = table.snapshot(context);
            if (lost.isEmpty() && snapshot.absent().isEmpty()) {
                return snapshot;
            }
            try (snapshot) {
                List<PartFact> lacked = Stream.concat(lost.stream(), snapshot.absent().stream())
                        .distinct()
                        .filter(neededBy(table, request, context))
                        .toList();
                if (lacked.isEmpty() || skipsParts(context)) {
                    lacked.forEach(part -> context.notice("The answer is incomplete: it lacks part " + part.name()
                            + " of table " + table.definition().fullName()));
                    return snapshot.share();
                }
                context.checkRunning();
                if (table.only().isPresent() || lost.contains(lacked.getFirst()) || !retry.pause(deadline)) {
                    throw lacking(table, lacked);
                }
            }
        }
    }

    private static boolean skipsParts(QueryContext context) {
        return context.settings().get(QuerySettings.SKIP_UNAVAILABLE_PARTS)
                && !ExactlyOnce.isStrict(context.settings());
    }

    /** With FINAL, a row of a part that is not wanted may replace a row of one that is. */
    private static Predicate<PartFact> neededBy(MergeTreeSource table, ScanRequest request, QueryContext context) {
        return request.isFinal() || request.predicate().isEmpty() ? _ -> true
                : new PartitionPruner(table.meaning(), request.predicate().get(), context)::mayMatch;
    }

    private static UserException lacking(MergeTreeSource table, List<PartFact> lacked) {
        return new UserException(ErrorCode.ALL_REPLICAS_ARE_STALE,
                "This node cannot read table " + table.definition().fullName() + ": "
                        + table.replica().changes().whyAbsent(lacked.getFirst())
                        + (lacked.size() > 1 ? ". It lacks " + lacked.size() + " parts in all" : "")
                        + ". Send the query to another node, try again later, or read the other parts with"
                        + " skip_unavailable_parts = 1");
    }

    private static UserException stillCopying(MergeTreeSource table) {
        if (table.replica().firstFill().awaitsStatements()) {
            return new UserException(ErrorCode.ALL_REPLICAS_ARE_STALE, "Table " + table.definition().fullName()
                    + " was rebuilt or populated, and this node has not applied the statements since then. Send the query to another node,"
                    + " or try again later");
        }
        ReplicaSummary view = table.replica().view();
        return new UserException(ErrorCode.ALL_REPLICAS_ARE_STALE,
                "This node is still copying table " + table.definition().fullName() + ", with " + view.queueSize()
                        + " parts in its queue. Send the query to another node, or try again later"
                        + (view.lastError().isEmpty() ? "" : ". Last error: " + view.lastError()));
    }
}
