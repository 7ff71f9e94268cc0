package io.millrace.storage.move;

import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.merge.MergePolicy;
import io.millrace.storage.mergescheduler.TargetDisk;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which copies are valid for which parts of the source, and what is left to copy. Owned by the mover.
 *
 * <p>It keeps the parts that are still to be copied readable. So if a copied part is merged with newer ones, those are copied from their
 * old files, and the large copy need not be made again.
 */
final class CopyPlan implements AutoCloseable {
    /** Neighbours up to this size go into one copy, since each copy costs syncs and a part on the target. */
    private static final long SMALL_BYTES = 32 << 20;

    /** Neighbouring source parts that make one copy, or none if no row of them moves. */
    static final class Piece {
        private final List<PartRecord> sources;
        /** Empty once it is copied or given up, and while its part is not on this node. */
        private final List<PartSnapshot> held;
        private boolean isBegun;
        private boolean isGivenUp;
        private @Nullable PartRecord copy;

        private Piece(List<PartRecord> sources, List<PartSnapshot> held) {
            this.sources = sources;
            this.held = new ArrayList<>(held);
        }

        List<VisiblePart> parts() {
            return held.stream().flatMap(snapshot -> snapshot.parts().stream()).toList();
        }

        /** The parts must not be read any more then. */
        boolean isGivenUp() {
            return isGivenUp;
        }

        long minBlock() {
            return sources.getFirst().fact().minBlock();
        }

        private long maxBlock() {
            return sources.getLast().fact().maxBlock();
        }

        String partition() {
            return sources.getFirst().fact().tablePartition();
        }

        long sizeBytes() {
            return sources.stream().mapToLong(part -> part.fact().sizeBytes()).sum();
        }

        long localBytes() {
            return sources.stream().mapToLong(part -> part.fact().localBytes()).sum();
        }

        Optional<String> coldDisk() {
            return TargetDisk.coldDiskOf(sources.stream().map(PartRecord::fact).toList());
        }

        long rowCount() {
            return CopyPlan.rowCount(sources);
        }

        private boolean isReady() {
            return !isBegun && !held.isEmpty();
        }

        private boolean isMissing() {
            return !isBegun && held.isEmpty();
        }

        private void release() {
            held.forEach(PartSnapshot::close);
            held.clear();
        }
    }

    private final MovedTable table;
    private final PartIndex index;
    private final MovedRows rows;
    private final Runnable checkpoint;
    /** By table partition, in block order. */
    private final Map<String, List<Piece>> pieces = new TreeMap<>();
    private final List<PartId> unwanted = new ArrayList<>();
    /** Every copy has had all of these, or is not changed by them. */
    private MutationList mutations = MutationList.NONE;
    private List<PartRecord> present = List.of();
    private long changeCount = -1;

    /** @param checkpoint runs while parts are searched */
    CopyPlan(MovedTable table, MovedRows rows, Runnable checkpoint) {
        this.table = table;
        this.index = table.replica().storage().index();
        this.rows = rows;
        this.checkpoint = checkpoint;
    }

    /** For a move of whole parts, which takes no others. The plan must be empty. */
    void take(List<PartRecord> parts) {
        mutations = index.mutations();
        parts.forEach(part -> pieces.computeIfAbsent(part.fact().tablePartition(), _ -> new ArrayList<>())
                .add(pieceOf(part)));
        pieces.values().forEach(list -> list.sort(Comparator.comparingLong(Piece::minBlock)));
        changeCount = -1;
    }

    private Piece pieceOf(PartRecord part) {
        return new Piece(List.of(part), index.snapshotOf(List.of(part.partId())).stream().toList());
    }

    /** Follows what the replica has applied. */
    void update() {
        long count = index.changeCount();
        if (count != changeCount) {
            List<PartRecord> parts = table.replica().storage().partSet();
            MutationList now = index.mutations(); // after the parts, so that it has all that they have had
            table.requireAsBefore();
            parts.forEach(part -> table.requireSchema(part.fact().schemaVersion()));
            now.all().forEach(mutation -> table.requireSchema(mutation.command().schemaVersion()));
            Map<String, List<PartRecord>> byPartition = parts.stream()
                    .collect(Collectors.groupingBy(part -> part.fact().tablePartition()));
            if (rows instanceof MovedRows.OfSlots) {
                byPartition.keySet().forEach(partition -> pieces.computeIfAbsent(partition, _ -> new ArrayList<>()));
            }
            Changes changes = Changes.between(mutations, now);
            List<PartRecord> covered = new ArrayList<>();
            pieces.forEach((partition, list) -> update(list, byPartition.getOrDefault(partition, List.of()), changes,
                    covered));
            pieces.values().removeIf(List::isEmpty);
            present = covered;
            mutations = now;
            changeCount = count;
        }
    }

    /** @param isUnknown a mutation has come and was forgotten again */
    private record Changes(List<Mutation> submitted, List<Mutation> killed, boolean isUnknown) {
        static Changes between(MutationList before, MutationList now) {
            List<Mutation> programs = now.all().stream().filter(each -> !each.command().isRewrite()).toList();
            return new Changes(programs.stream().filter(each -> each.id() > before.lastId()).toList(),
                    programs.stream()
                            .filter(each -> each.isKilled()
                                    && before.find(each.id()).filter(old -> !old.isKilled()).isPresent())
                            .toList(),
                    now.lastForgottenId() > before.lastId());
        }
    }

    /** Pieces and parts whose blocks overlap, directly or through others, stay valid or become invalid together. */
    private void update(List<Piece> list, List<PartRecord> parts, Changes changes, List<PartRecord> covered) {
        List<Piece> next = new ArrayList<>();
        try {
            int piece = 0;
            int part = 0;
            while (piece < list.size() || part < parts.size()) {
                int firstPiece = piece;
                int firstPart = part;
                long end = Math.min(piece < list.size() ? list.get(piece).minBlock() : Long.MAX_VALUE,
                        part < parts.size() ? parts.get(part).fact().minBlock() : Long.MAX_VALUE);
                while (true) {
                    if (piece < list.size() && list.get(piece).minBlock() <= end) {
                        end = Math.max(end, list.get(piece++).maxBlock());
                    } else if (part < parts.size() && parts.get(part).fact().minBlock() <= end) {
                        end = Math.max(end, parts.get(part++).fact().maxBlock());
                    } else {
                        break;
                    }
                }
                List<PartRecord> now = parts.subList(firstPart, part);
                if (renew(list.subList(firstPiece, piece), now, changes, next)) {
                    covered.addAll(now);
                }
            }
        } catch (RuntimeException | Error e) {
            next.forEach(Piece::release); // the move ends, and closing finds only the old list
            throw e;
        }
        list.clear();
        list.addAll(next);
    }

    /** Adds the pieces for these parts to {@code next}. Returns false if the parts do not move. */
    private boolean renew(List<Piece> old, List<PartRecord> parts, Changes changes, List<Piece> next) {
        List<PartRecord> sources = old.stream().flatMap(piece -> piece.sources.stream()).toList();
        boolean isSameOrigin = !sources.isEmpty() && !parts.isEmpty() && lineage(sources) == lineage(parts);
        boolean isBegun = old.stream().anyMatch(piece -> piece.isBegun);
        boolean isUntouched = !isBegun && ids(sources).equals(ids(parts));
        boolean isWorthKeeping = isBegun || parts.stream().anyMatch(part -> part.state() != PartState.LOCAL);
        if (isSameOrigin && old.stream().noneMatch(Piece::isMissing)
                && (isUntouched || (isWorthKeeping && haveSameRows(sources, parts, changes)))) {
            next.addAll(old);
            return true;
        }
        old.forEach(this::giveUp);
        boolean isWanted = isSameOrigin || rows instanceof MovedRows.OfSlots;
        if (isWanted) {
            parts.forEach(part -> next.add(pieceOf(part)));
        }
        return isWanted;
    }

    private boolean haveSameRows(List<PartRecord> sources, List<PartRecord> parts, Changes changes) {
        Predicate<Mutation> concerns = mutation -> mutation.command().concerns(parts.getFirst().fact());
        if (changes.isUnknown() || changes.killed().stream().anyMatch(concerns)) {
            return false;
        }
        boolean isMutated = changes.submitted()
                .stream()
                .anyMatch(each -> each.id() > parts.getFirst().fact().minBlock() && concerns.test(each));
        if (ids(sources).equals(ids(parts))) {
            return !isMutated || parts.stream().noneMatch(this::mayChange);
        }
        return !isMutated && switch (rows.mergeEffect()) {
            case KEEPS_ROWS -> rowCount(parts) == rowCount(sources)
                    || sources.stream().anyMatch(part -> !programsFor(part.fact()).isEmpty()); // they were applied to the copy
            case COMBINES_WITHIN_SLOTS -> true;
            case MIXES_SLOTS -> false;
        };
    }

    /** Most mutations change few parts. Without this search, frequent ones would never let a long move end. */
    private boolean mayChange(PartRecord part) {
        try (PartSnapshot held = index.snapshotOf(List.of(part.partId())).orElse(null)) {
            if (held == null) {
                return true;
            }
            List<Mutation> pending = programs(held.mutations(), held.parts().getFirst().fact());
            pending.forEach(mutation -> table.requireSchema(mutation.command().schemaVersion()));
            return !pending.isEmpty() && table.recipe().mutator().changes(held.parts().getFirst(), pending, checkpoint);
        }
    }

    private void giveUp(Piece piece) {
        piece.release();
        piece.isGivenUp = true;
        if (piece.copy != null) {
            unwanted.add(piece.copy.partId());
        }
    }

    /** The mutations to apply while a part is read. */
    List<Mutation> programsFor(PartFact part) {
        return programs(mutations, part);
    }

    private static List<Mutation> programs(MutationList list, PartFact part) {
        return list.pendingFor(part).stream().filter(each -> !each.command().isRewrite()).toList();
    }

    /**
     * The oldest piece that can be copied now. Old parts are the least likely to be merged soon.
     *
     * @param maxCopies when there are half as many pieces, neighbours are joined whatever their size and disk
     */
    Optional<Piece> begin(int maxCopies, long memoryBytes) {
        Piece first = all().filter(Piece::isReady).min(Comparator.comparingLong(Piece::minBlock)).orElse(null);
        if (first == null) {
            return Optional.empty();
        }
        List<Piece> list = Objects.requireNonNull(pieces.get(first.partition()));
        int from = list.indexOf(first);
        int end = from + 1;
        if (rows instanceof MovedRows.OfSlots) {
            boolean isCrowded = all().count() > maxCopies / 2;
            long roomBytes = (isCrowded ? Long.MAX_VALUE : SMALL_BYTES) - first.sizeBytes();
            while (end < list.size() && list.get(end).isReady() && list.get(end).sizeBytes() <= roomBytes
                    && (isCrowded || list.get(end).coldDisk().equals(first.coldDisk()))) {
                roomBytes -= list.get(end++).sizeBytes();
            }
            List<VisiblePart> run = list.subList(from, end).stream().flatMap(piece -> piece.parts().stream()).toList();
            end = from + new MergePolicy(table.recipe().settings(), Long.MAX_VALUE, memoryBytes).groups(run)
                    .getFirst()
                    .size();
        }
        List<Piece> joined = list.subList(from, end);
        Piece piece = new Piece(joined.stream().flatMap(each -> each.sources.stream()).toList(),
                joined.stream().flatMap(each -> each.held.stream()).toList());
        piece.isBegun = true;
        joined.clear();
        list.add(from, piece);
        return Optional.of(piece);
    }

    /** @param copy empty if no row of the piece moves */
    void finish(Piece piece, Optional<PartRecord> copy) {
        piece.copy = copy.orElse(null);
        piece.release();
        if (piece.isGivenUp) {
            giveUp(piece);
        }
    }

    /** The copies that have become invalid since the last call. */
    List<PartId> takeUnwanted() {
        List<PartId> taken = List.copyOf(unwanted);
        unwanted.clear();
        return taken;
    }

    /** By table partition, in block order. */
    List<PartRecord> copies() {
        return all().flatMap(piece -> Stream.ofNullable(piece.copy)).toList();
    }

    /** The parts of the source's set whose rows move. */
    List<PartFact> parts() {
        return present.stream().map(PartRecord::fact).toList();
    }

    List<Piece> left() {
        return all().filter(piece -> !piece.isBegun).toList();
    }

    /** A part that begins at or before this block, and cannot be copied because it is not on this node. */
    Optional<PartFact> missing(long lastBlock) {
        return all().filter(piece -> piece.isMissing() && piece.minBlock() <= lastBlock)
                .map(piece -> piece.sources.getFirst().fact())
                .findFirst();
    }

    private Stream<Piece> all() {
        return pieces.values().stream().flatMap(List::stream);
    }

    private static long lineage(List<PartRecord> parts) {
        return parts.stream().mapToLong(PartRecord::lineage).sum();
    }

    private static long rowCount(List<PartRecord> parts) {
        return parts.stream().mapToLong(part -> part.fact().rowCount()).sum();
    }

    private static List<PartId> ids(List<PartRecord> parts) {
        return parts.stream().map(PartRecord::partId).toList();
    }

    @Override
    public void close() {
        all().forEach(Piece::release);
    }
}
