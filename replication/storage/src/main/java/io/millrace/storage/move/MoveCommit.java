package io.millrace.storage.move;

import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.FencedWrite;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogTruncatedException;
import io.millrace.coordination.log.MutationEvent;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Step 5: the transaction of one move. Owned by the mover. */
record MoveCommit(MoveContext context, MovedTable table, MovedRows rows, String token, MoveMessage.Agreed target) {
    /** What must be read before the last check of the source's parts, so that the transaction fails if that check is outdated. */
    record Guard(List<ZnodeOp> ops, Map<String, Integer> structureVersions) {}

    Guard guard(List<PartFact> parts, ZnodeOp noNewOrder) {
        TableReplica replica = table.replica();
        // A raised version makes the merges under way check again. They then find their sources gone, or the DELETE.
        boolean raisesPartitions = rows instanceof MovedRows.Parts || rows.mergeEffect() == MergeEffect.MIXES_SLOTS;
        Tables tables = new Tables(context.node().znodes());
        Map<String, Integer> versions = Stream
                .concat(parts.stream().filter(_ -> raisesPartitions).map(PartFact::tablePartition),
                        Stream.of(TableStorage.MUTATIONS))
                .distinct()
                .collect(Collectors.toMap(name -> name, name -> tables.structureVersion(replica.path(), name)));
        List<ZnodeOp> ops = new ArrayList<>(List.of(noNewOrder));
        if (rows instanceof MovedRows.OfSlots) {
            ops.addAll(replica.log().requireNoLaterEntry());
        }
        return new Guard(ops, versions);
    }

    /**
     * @param others the placement and the fence tokens
     * @return false if a check has failed; nothing was written then
     */
    boolean send(Guard guard, List<ZnodeOp> others, List<PartFact> parts, List<PartFact> copies) {
        TableReplica replica = table.replica();
        Znodes znodes = context.node().znodes();
        LogEntry leaving = switch (rows) {
            case MovedRows.Parts _ -> new LogEntry.PartsDropped(token, replica.replica(),
                    parts.stream().map(PartFact::partId).toList(), "moved to " + target.path());
            case MovedRows.OfSlots of ->
                new LogEntry.MutationChanged(token, replica.replica(), new MutationEvent.Submitted(of.deletion()));
        };
        List<ZnodeOp> ops = new ArrayList<>(guard.ops());
        ops.addAll(others);
        ops.addAll(
                new JointCommit.Entries(replica.path(), replica.tableId(), guard.structureVersions(), List.of(leaving))
                        .plan(znodes));
        List<LogEntry> entries = List.copyOf(LogEntry.PartsAdded.inTurns(token, target.replica(), copies));
        ops.addAll(new JointCommit.Entries(target.path(), replica.tableId(), Map.of(), entries).plan(znodes));
        long appliedIndex = replica.view().appliedIndex();
        context.reach(MoveFailpoints.BEFORE_COMMIT);
        try {
            return context.node().fence().write(new FencedWrite<Boolean>() {
                @Override
                public List<ZnodeOp> ops() {
                    return ops;
                }

                @Override
                public Boolean applied(List<String> paths) {
                    return true;
                }

                @Override
                public Optional<Boolean> find() {
                    return isLoggedAfter(appliedIndex) ? Optional.of(true) : Optional.empty();
                }
            }, context.maxWait());
        } catch (ZnodeConflictException e) {
            return false;
        } catch (RequestTooLargeException e) {
            throw new UserException(ErrorCode.LIMIT_EXCEEDED,
                    "Cannot move " + copies.size() + " parts of table " + table.name() + " at once: " + e.getMessage(),
                    e);
        }
    }

    private boolean isLoggedAfter(long logIndex) {
        try {
            return table.replica()
                    .log()
                    .newReader()
                    .read(logIndex, Integer.MAX_VALUE)
                    .stream()
                    .anyMatch(logged -> logged.entry().token().equals(token));
        } catch (LogTruncatedException | TableGoneException e) {
            throw new UnknownOutcomeException("the log does not tell whether " + token + " was committed", e);
        }
    }
}
