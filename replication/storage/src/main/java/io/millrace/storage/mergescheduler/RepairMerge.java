package io.millrace.storage.mergescheduler;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.PartFact;
import io.millrace.storage.merge.MergePolicy;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a missing part again from its ancestors. Interim results are never committed. Used once, by one thread. */
final class RepairMerge {
    private static final Logger LOG = LoggerFactory.getLogger(RepairMerge.class);

    private final MergeContext context;
    private final TableReplica replica;
    private final PartFact missing;
    private final BiFunction<MutatingRecipe, List<VisiblePart>, Optional<PartFact>> writer;
    /** The prepared parts that it holds. */
    private final List<VisiblePart> written = new ArrayList<>();

    /** @param writer merges parts into a prepared one */
    RepairMerge(MergeContext context, TableReplica replica, PartFact missing,
            BiFunction<MutatingRecipe, List<VisiblePart>, Optional<PartFact>> writer) {
        this.context = context;
        this.replica = replica;
        this.missing = missing;
        this.writer = writer;
    }

    /** Returns the prepared result; empty if no row is left. */
    Optional<PartFact> run(MutatingRecipe recipe, List<VisiblePart> pieces) {
        try {
            Optional<VisiblePart> result = recipe.mayCombineFirst() ? inBestOrder(recipe, pieces)
                    : merge(recipe, pieces);
            result.ifPresent(part -> {
                written.remove(part);
                part.stored().release();
            });
            return result.map(part -> withBlocksOfMissing(part.fact()));
        } finally {
            discard(written);
        }
    }

    /**
     * Nothing records whether rows were combined before a mutation or after it, so the checksum decides. If it fits neither order,
     * they are combined first: that cannot bring back a replaced row or change a sum twice.
     */
    private Optional<VisiblePart> inBestOrder(MutatingRecipe recipe, List<VisiblePart> pieces) {
        Optional<VisiblePart> combined;
        try {
            List<VisiblePart> parts = pieces;
            for (Mutation each : recipe.programs()) {
                parts = combineBefore(each, recipe, parts);
            }
            combined = merge(recipe, parts);
        } catch (UserException e) {
            ruleOutOrder(e);
            discard(written);
            return merge(recipe, pieces);
        }
        try {
            return combined.filter(this::isSame)
                    .or(() -> merge(recipe, pieces).filter(this::isSame))
                    .or(() -> combined);
        } catch (UserException e) {
            ruleOutOrder(e);
            return combined;
        }
    }

    /** A mutation may fail on rows that it never saw. A lack of resources says nothing about the order. */
    private void ruleOutOrder(UserException failure) {
        if (Set.of(ErrorCode.ABORTED, ErrorCode.MEMORY_LIMIT_EXCEEDED, ErrorCode.NOT_ENOUGH_SPACE,
                ErrorCode.QUERY_WAS_CANCELLED, ErrorCode.TIMEOUT_EXCEEDED).contains(failure.code())) {
            throw failure;
        }
        LOG.info("Part {} of {} is repaired with the other order of merges and mutations: {}", missing.name(),
                replica.path(), failure.describe());
    }

    private boolean isSame(VisiblePart part) {
        return part.fact().contentChecksum().equals(missing.contentChecksum());
    }

    /** Merges the neighbours that lack this mutation and the same later ones. */
    private List<VisiblePart> combineBefore(Mutation mutation, MutatingRecipe recipe, List<VisiblePart> parts) {
        List<Mutation> later = recipe.programs().stream().filter(each -> each.id() >= mutation.id()).toList();
        List<List<Mutation>> lacked = parts.stream()
                .map(part -> later.stream().filter(each -> each.isPendingFor(part.fact())).toList())
                .toList();
        List<VisiblePart> next = new ArrayList<>();
        int from = 0;
        for (int end = 1; end <= parts.size(); end++) {
            if (end == parts.size() || !lacked.get(end).equals(lacked.get(from))) {
                List<VisiblePart> run = parts.subList(from, end);
                if (lacked.get(from).contains(mutation) && (run.size() > 1 || run.getFirst().fact().level() == 0)) {
                    merge(recipe.before(mutation, run), run).ifPresent(next::add);
                } else {
                    next.addAll(run);
                }
                from = end;
            }
        }
        return next;
    }

    /** In rounds, because after a chain of merges there may be more ancestors than fit into memory at once. */
    private Optional<VisiblePart> merge(MutatingRecipe recipe, List<VisiblePart> parts) {
        if (parts.isEmpty()) {
            return Optional.empty();
        }
        List<List<VisiblePart>> groups = new MergePolicy(recipe.settings(), Long.MAX_VALUE,
                context.limits().memoryBytes()).groups(parts);
        if (groups.size() == 1 || groups.size() == parts.size()) {
            return write(recipe, parts);
        }
        return merge(recipe, groups.stream().flatMap(group -> write(recipe, group).stream()).toList());
    }

    private Optional<VisiblePart> write(MutatingRecipe recipe, List<VisiblePart> parts) {
        Optional<VisiblePart> result = writer.apply(recipe, parts).map(this::hold);
        discard(parts);
        return result;
    }

    private VisiblePart hold(PartFact fact) {
        StoredPart stored = context.replicas().store().retain(fact.partId()).orElse(null);
        if (stored == null) {
            replica.changes().discard(List.of(fact.partId()));
            throw new RetriableException("interim part " + fact.name() + " is gone");
        }
        written.add(new VisiblePart(stored, fact, replica.replica(), 0));
        return written.getLast();
    }

    /** Deletes only interim results, not the ancestors among these parts. */
    private void discard(List<VisiblePart> parts) {
        List<VisiblePart> interim = parts.stream().filter(written::contains).toList();
        if (written.removeAll(interim)) {
            interim.forEach(part -> part.stored().release());
            replica.changes().discard(interim.stream().map(VisiblePart::partId).toList());
        }
    }

    /** An empty interim result must not narrow the block range: stand-ins are found by it. */
    private PartFact withBlocksOfMissing(PartFact part) {
        return new PartFact(part.partId(), part.tablePartition(), part.rowCount(), part.sizeBytes(),
                part.contentChecksum(), part.fileChecksum(), part.level(), missing.minBlock(), missing.maxBlock(),
                part.schemaVersion(), part.sourceRanges()).advancedTo(part.dataVersion());
    }
}
