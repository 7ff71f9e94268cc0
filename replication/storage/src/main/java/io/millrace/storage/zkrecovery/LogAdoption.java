package io.millrace.storage.zkrecovery;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.detached.DetachedParts;
import io.millrace.storage.detached.PartFolder;
import io.millrace.storage.detached.PartLabel;
import io.millrace.storage.journal.Journal;
import io.millrace.storage.replica.ClosedReplica;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.StoredPart;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Makes the closed replicas of one node fit a recovered tree. A replica that has a prefix of the base's history stays as it is. Any other
 * is set back, so that it clones; what only it has is detached first. Harmless to repeat. Owned by one thread.
 */
public record LogAdoption(Znodes znodes, PartStore store, String node, ClusterSuccessor succession) {
    /**
     * A table as this node had it.
     *
     * @param path    of its log in the new tree; empty if the cluster has no such table
     * @param columns their ids by name
     */
    public record Table(UUID id, String name, Optional<TablePath> path, Map<String, Integer> columns) {}

    /** Whether the tree was written with a log of this table, in any shard. */
    public boolean wasRecovered(UUID tableId) {
        return znodes.exists(ClusterSuccessor.path(succession.formerId()) + "/" + tableId);
    }

    /** Returns the warnings for the operator. */
    public List<String> adopt(Table table) {
        ClosedReplica replica = new ClosedReplica(store, table.id());
        Optional<LogOrigin> origin = table.path()
                .flatMap(path -> LogOrigin.read(znodes, succession.formerId(), table.id(), path));
        Set<PartId> rolledForward = origin.map(LogOrigin::rolledForward).orElse(Set.of());
        long applied = replica.appliedIndex();
        boolean isBase = origin
                .filter(base -> base.appliedIndex() == applied && base.stateHash().equals(replica.stateHash()))
                .isPresent();
        boolean isUnknown = succession.kind() == ClusterSuccessor.Kind.FORGOTTEN
                || origin.filter(base -> base.appliedIndex() == applied && !isBase && !base.forks().containsKey(node))
                        .isPresent();
        long shared = isUnknown ? TableLog.START
                : origin.map(base -> Math.min(base.appliedIndex(), base.forks().getOrDefault(node, Long.MAX_VALUE)))
                        .orElse(TableLog.START);
        boolean wasLeftOut = !succession.nodes().contains(node);
        // Nobody has compared this node's history with the base's, and a clone deletes what it does not need.
        boolean mayHaveForked = wasLeftOut && !isBase && succession.kind() == ClusterSuccessor.Kind.OUTDATED;

        Optional<Set<PartId>> planned = origin.filter(_ -> !wasLeftOut)
                .map(base -> base.detached().getOrDefault(node, Set.of()));
        List<PartRecord> own = new ArrayList<>();
        List<PartRecord> overlapping = new ArrayList<>();
        for (PartRecord part : store.records(table.id())) {
            PartFact fact = part.fact();
            if (!part.state().hasBytes() || rolledForward.contains(part.partId())) {
                continue;
            }
            boolean mayBeReadAgain = !fact.sourceRanges().isEmpty() && table.path().isPresent();
            if (part.state() == PartState.PREPARED) {
                if (part.isMovedCopy()) {
                    continue; // its sources are here too, and the log decides about it
                }
                if (planned.filter(ids -> ids.contains(part.partId())).isPresent()) {
                    (mayBeReadAgain ? overlapping : own).add(part);
                } else if ((wasLeftOut || origin.isEmpty()) && fact.level() == 0) {
                    overlapping.add(part);
                }
            } else if (fact.maxBlock() > shared) {
                boolean isOnlyHere = !isUnknown && fact.minBlock() > shared
                        && ((fact.level() == 0 && !part.isMovedCopy()) || rolledForward.isEmpty())
                        && !mayBeReadAgain && planned.map(ids -> ids.contains(part.partId())).orElse(true);
                (isOnlyHere ? own : overlapping).add(part);
            } else if (mayHaveForked) {
                overlapping.add(part);
            }
        }
        List<String> notes = new ArrayList<>();
        keepCold(table, Stream.concat(own.stream(), overlapping.stream()).filter(part -> part.fact().isCold()).toList())
                .ifPresent(notes::add);
        own.removeIf(part -> part.fact().isCold());
        overlapping.removeIf(part -> part.fact().isCold());
        detach(table, own, false).ifPresent(
                what -> notes.add(what + " No other node has their rows. ALTER TABLE ... ATTACH PART adds them"
                        + " to the table, unless their INSERT was repeated since"));
        detach(table, overlapping, true).ifPresent(what -> notes.add(what
                + " The cluster has some or all of their rows, or reads them from"
                + " Kafka again, so attaching them would double rows. Delete the folder when you miss nothing"));
        if (origin.isEmpty()) {
            Replicas.deleteClosed(store, table.id());
        } else if (shared < applied) {
            // Below the base the log is truncated, so the replica clones.
            replica.setBack(shared, Math.max(TableLog.START, Math.min(shared, origin.get().appliedIndex() - 1)),
                    origin.get().appliedIndex() + 1);
        }
        return notes;
    }

    /** Call it after the tables are adopted. The journal of a node that has forked, or was left out, describes an abandoned history. */
    public void forgetOtherHistory(long nowMs) {
        Journal journal = new Journal(store);
        if (!succession.nodes().contains(node)) {
            journal.forget();
        } else if (succession.forkedNodes().contains(node)) {
            journal.forget();
            journal.noteFork(succession.nextId(), nowMs);
        }
    }

    /** Cold parts are not downloaded: they may be larger than the disk, and a node must start while S3 is unreachable. */
    private Optional<String> keepCold(Table table, List<PartRecord> parts) {
        if (parts.isEmpty()) {
            return Optional.empty();
        }
        DetachedParts detached = new DetachedParts(store.looseFiles().orElseThrow(), table.id());
        parts.forEach(part -> detached.keepCold(part.fact(), labelOf(table, part)));
        return Optional.of(describe(table, parts, "cold part") + " noted in " + detached.coldFolder()
                + ", and their objects stay as long as these notes. The cluster may have some or"
                + " all of their rows. Delete the folder when you miss nothing");
    }

    private PartLabel labelOf(Table table, PartRecord part) {
        return new PartLabel(table.id() + "/" + succession.formerId(), part.partId(), part.fact().fileChecksum(),
                table.columns());
    }

    private Optional<String> detach(Table table, List<PartRecord> parts, boolean isOverlapping) {
        if (parts.isEmpty()) {
            return Optional.empty();
        }
        List<StoredPart> held = new ArrayList<>();
        Path folder;
        try {
            List<PartFolder.Source> sources = new ArrayList<>();
            for (PartRecord part : parts) {
                // A file that cannot be opened is in quarantine by now.
                store.retain(part.partId()).or(() -> store.openPart(part)).ifPresent(stored -> {
                    held.add(stored);
                    sources.add(new PartFolder.Source(part.fact().at(0).name(), stored, labelOf(table, part)));
                });
            }
            folder = new DetachedParts(store.looseFiles().orElseThrow(), table.id()).keep(sources, isOverlapping);
        } finally {
            held.forEach(StoredPart::release);
        }
        return Optional.of(describe(table, parts, "part") + " kept in " + folder + ".");
    }

    private String describe(Table table, List<PartRecord> parts, String noun) {
        long rows = parts.stream().mapToLong(part -> part.fact().rowCount()).sum();
        return "Table " + table.name() + " on node " + node + ": " + PlanLines.count(parts.size(), noun) + " with "
                + PlanLines.count(rows, "row") + (parts.size() == 1 ? " is" : " are");
    }
}
