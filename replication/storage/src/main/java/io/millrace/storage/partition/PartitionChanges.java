package io.millrace.storage.partition;

import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.oncluster.ClusterTask;
import io.millrace.storage.detached.DetachedParts;
import io.millrace.storage.detached.FrozenParts;
import io.millrace.storage.detached.PartFolder;
import io.millrace.storage.quorum.TableQuorum;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The partition commands of one table. Owned by the statement's thread. A command throws {@link UnknownOutcomeException} if its last
 * handover may be committed, and UNFINISHED if it is. After other failures it is not.
 */
public final class PartitionChanges {
    /** For one handover. It keeps the transaction well below ZooKeeper's limit of 1 MB. */
    private static final int MAX_PARTS = 500;

    private final CommandContext command;
    private final PartitionTable table;
    private final DetachedParts detached;
    private final Set<PartId> verified = new HashSet<>();

    PartitionChanges(CommandContext command, PartitionTable table) {
        this.command = command;
        this.table = table;
        this.detached = command.detachedOf(table);
    }

    public void detach(PartChoice choice) {
        long start = ClusterTask.upTo(command.sync(table));
        List<PartFact> gone = new ArrayList<>();
        List<PartFact> some;
        do {
            Handover handover = new Handover(command, table);
            some = command.retry(() -> tryDetach(handover, firstParts(choice, start)));
            handover.finish(table);
            gone.addAll(some);
        } while (some.size() == MAX_PARTS);
        if (choice.name().isEmpty()) {
            table.merges().drops().forgetPartition(choice.partition(), start, gone, command.maxWait());
        } else if (gone.isEmpty()) {
            throw new UserException(ErrorCode.NO_SUCH_DATA_PART,
                    "Table " + table.name() + " has no part " + choice.name().get() + "; it may have been merged");
        } else {
            table.merges().drops().forgetParts(gone, command.maxWait());
        }
    }

    private List<PartFact> tryDetach(Handover handover, List<PartFact> parts) {
        if (parts.isEmpty()) {
            return parts;
        }
        try (PartSnapshot held = table.hold(parts)) {
            for (VisiblePart part : held.parts()) {
                command.allowance().checkRunning();
                if (!part.fact().isCold() && verified.add(part.partId())) { // a download is checked anyway
                    part.stored().verifyFile(); // the other replicas are about to delete theirs
                }
            }
            unstageIfRefused(() -> {
                detached.stageDetach(handover.token(), table.label(held.parts(), origin()));
                handover.commit(handover.dropping(parts, "DETACH"));
            });
        }
        return parts;
    }

    /** These two failures mean that nothing was committed. After any other, the next command asks the receipt. */
    private void unstageIfRefused(Runnable stageAndCommit) {
        try {
            stageAndCommit.run();
        } catch (RetriableException | UserException e) {
            detached.settle(_ -> false);
            throw e;
        }
    }

    public void attach(PartChoice choice) {
        var _ = ClusterTask.upTo(command.sync(table)); // an ON CLUSTER statement may resume after any handover, which uses up its folders
        for (List<CheckedFolder> batch : batches(CheckedFolder.check(folders(choice), table, origin()))) {
            Handover handover = new Handover(command, table);
            try (HandoverCopies copies = handover.copiesFor(table)) {
                List<PartFact> written = batch.stream().map(part -> copies.copy(command.files(), part)).toList();
                unstageIfRefused(() -> {
                    detached.stageAttach(handover.token(), batch.stream().map(CheckedFolder::folder).toList());
                    add(handover, copies.adding(written));
                });
                handover.finish(table);
            }
        }
    }

    public void dropDetached(PartChoice choice) {
        folders(choice).forEach(PartFolder::delete);
    }

    private List<PartFolder> folders(PartChoice choice) {
        List<PartFolder> found = detached.list().stream().filter(choice::hasFolder).toList();
        if (found.isEmpty() && choice.name().isPresent()) {
            throw new UserException(ErrorCode.BAD_DATA_PART_NAME, "Table " + table.name() + " has no detached part "
                    + choice.name().get() + " on this node; see system.detached_parts");
        }
        return found;
    }

    public void attachFrom(PartitionTable source, PartChoice choice) {
        try (PartSnapshot held = command.hold(source, choice)) {
            requireOneHandover(source, held.parts().size());
            for (List<VisiblePart> batch : batches(held.parts())) {
                Handover handover = new Handover(command, table);
                try (HandoverCopies copies = handover.copiesFor(table)) {
                    add(handover,
                            copies.adding(batch.stream().map(part -> copies.copy(source, List.of(part))).toList()));
                    handover.finish(table);
                }
            }
        }
    }

    private static void requireOneHandover(PartitionTable source, int partCount) {
        if (ClusterTask.isRunning() && partCount > MAX_PARTS) { // a crash between two handovers would double rows
            throw new UserException(ErrorCode.LIMIT_EXCEEDED, "ATTACH PARTITION FROM copies at most " + MAX_PARTS
                    + " parts ON CLUSTER, and " + source.name() + " has " + partCount
                    + ". Copy one partition at a time, or OPTIMIZE the source first");
        }
    }

    /** Throws what {@link #attach} would be refused with. */
    public void checkAttach(PartChoice choice) {
        var _ = CheckedFolder.check(folders(choice), table, origin());
    }

    /** Throws what {@link #attachFrom} would be refused with. */
    public void checkAttachFrom(PartitionTable source, PartChoice choice) {
        requireOneHandover(source, awaitParts(source, choice));
    }

    /** Waits until the chosen parts are here and have had all mutations, as a command does that takes them. Returns their number. */
    public int awaitParts(PartitionTable source, PartChoice choice) {
        try (PartSnapshot held = command.hold(source, choice)) {
            return held.parts().size();
        }
    }

    private void add(Handover handover, List<LogEntry> entries) {
        command.repeat(() -> {
            command.sync(table); // a table that was closed meanwhile has given up its prepared parts
            handover.commit(table.entries(Map.of(), entries));
        });
    }

    /** @return false if the source has no rows in the table partition; nothing is changed then */
    public boolean replaceFrom(PartitionTable source, String partition) {
        PartChoice choice = PartChoice.in(Optional.of(partition));
        Handover handover = new Handover(command, table);
        try (PartSnapshot held = command.hold(source, choice); HandoverCopies copies = handover.copiesFor(table)) {
            if (held.parts().isEmpty()) {
                return false;
            }
            PartFact copy = copies.copy(source, held.parts());
            long start = command.sync(table);
            List<PartFact> gone = command.retry(() -> {
                Map<String, Integer> versions = handover.catchUp(Stream.of(partition));
                long appliedIndex = table.replica().view().appliedIndex();
                List<PartFact> old = table.parts(choice, Long.MAX_VALUE);
                command.sync(table); // fails if the table is closed and only looks empty
                handover.commit(table.entries(versions, copies.overwriting(old, copy, appliedIndex)));
                return old;
            });
            handover.finish(table);
            table.merges().drops().forgetPartition(choice.partition(), start, gone, command.maxWait());
            return true;
        }
    }

    public void moveTo(PartitionTable target, String partition) {
        if (target.replica().tableId().equals(table.replica().tableId())) {
            return;
        }
        PartChoice choice = PartChoice.in(Optional.of(partition));
        List<PartFact> gone = new ArrayList<>();
        long firstBlock = command.sync(target) + 1;
        while (true) {
            Handover handover = new Handover(command, table);
            try (HandoverCopies copies = handover.copiesFor(target)) {
                // Copying may take long. Afterwards only what was inserted or merged meanwhile is left to copy.
                Map<PartId, PartFact> copyOf = new HashMap<>();
                Function<VisiblePart, PartFact> copier = part -> copyOf.computeIfAbsent(part.partId(),
                        _ -> copies.copy(table, List.of(part)));
                try (PartSnapshot held = command.hold(table, choice)) {
                    held.parts()
                            .stream()
                            .limit(MAX_PARTS)
                            .forEach(part -> copyOf.put(part.partId(), copies.copy(table, List.of(part))));
                }
                long start = ClusterTask.upTo(command.sync(table));
                List<PartFact> some = command.retry(() -> tryMove(handover, firstParts(choice, start), target,
                        parts -> copies.adding(parts.stream().map(copier).toList())));
                handover.finish(target, table);
                gone.addAll(some);
                if (some.size() < MAX_PARTS) {
                    table.merges().drops().forgetPartition(choice.partition(), start, gone, command.maxWait());
                    awaitSecondCopy(target, firstBlock);
                    return;
                }
            }
        }
    }

    /** The other replicas have deleted their parts of the source, so the rows are on this disk alone. */
    private void awaitSecondCopy(PartitionTable target, long firstBlock) {
        TableQuorum quorum = new TableQuorum(target.name(), target.replica(), false);
        long lastBlock = target.replica().view().appliedIndex();
        try {
            command.repeat(() -> quorum.requireSecondCopy(firstBlock, lastBlock));
        } catch (UserException e) {
            throw new UserException(ErrorCode.UNFINISHED,
                    "The rows are moved, but may be only on this node. Cause: " + e.getMessage(), e);
        }
    }

    private List<PartFact> tryMove(Handover handover, List<PartFact> parts, PartitionTable target,
            Function<List<VisiblePart>, List<LogEntry>> copying) {
        if (!parts.isEmpty()) {
            try (PartSnapshot held = table.hold(parts)) {
                JointCommit.Entries added = target.entries(Map.of(), copying.apply(held.parts()));
                command.sync(target);
                handover.commit(handover.dropping(parts, "MOVE PARTITION"), added);
            }
        }
        return parts;
    }

    /**
     * See {@link FrozenParts#freeze}.
     *
     * @param offsets empty if no Kafka table feeds the table
     */
    public void freeze(PartChoice choice, String name, String definition, Optional<OffsetNote> offsets) {
        new PartFreeze(command, table, choice, name, definition).run(offsets);
    }

    public void unfreeze(PartChoice choice, String name) {
        new FrozenParts(command.files(), table.replica().tableId()).unfreeze(name, choice::hasFolder);
    }

    private String origin() {
        return table.readOrigin(command.node().znodes());
    }

    /** Later inserts stay, unless a merge joins them with older rows first. */
    private List<PartFact> firstParts(PartChoice choice, long lastBlock) {
        return table.parts(choice, lastBlock).stream().limit(MAX_PARTS).toList();
    }

    private static <T> List<List<T>> batches(List<T> parts) {
        return parts.stream().gather(Gatherers.windowFixed(MAX_PARTS)).toList();
    }
}
