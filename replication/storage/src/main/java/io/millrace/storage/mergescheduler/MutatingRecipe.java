package io.millrace.storage.mergescheduler;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.MutationList;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.part.ProjectionRecipe;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.VisiblePart;
import java.util.List;
import java.util.function.Supplier;

/** The recipe of one merge: it applies to each source the mutations that the source lacks. Owned by the thread that merges. */
final class MutatingRecipe implements MergeRecipe {
    private final MergeRecipe base;
    private final PartIndex index;
    private final MutationList mutations;
    private final List<Mutation> applied;
    private final long dataVersion;
    /** The last mutation that the table had when the merge began. */
    private final long lastKnownId;
    private final TableLayout layout;
    private final Supplier<MergeRule> rules;

    /**
     * @param read           the parts that the merge reads
     * @param lastMutationId later mutations are left for later; none of them may have changed a part
     */
    MutatingRecipe(MergeRecipe base, PartIndex index, List<VisiblePart> read, long lastMutationId) {
        this(base, index, read, lastMutationId, base::rule);
    }

    private MutatingRecipe(MergeRecipe base, PartIndex index, List<VisiblePart> read, long lastMutationId,
            Supplier<MergeRule> rules) {
        this.base = base;
        this.rules = rules;
        this.index = index;
        MutationList known = index.mutations();
        this.lastKnownId = known.lastId();
        this.mutations = known.upTo(lastMutationId);
        this.applied = mutations.all()
                .stream()
                .filter(each -> read.stream().map(VisiblePart::fact).anyMatch(each::isPendingFor))
                .toList();
        // One input of a repair may have been found unchanged by a later mutation, which the other inputs still lack.
        this.dataVersion = read.stream()
                .mapToLong(part -> Math.min(part.fact().dataVersion(), lastMutationId))
                .reduce(mutations.lastId(), Math::max);
        requireSchema(base, applied);
        TableLayout merged = read.size() > 1 ? base.layout().on(ProjectionRecipe.Occasion.MERGE) : base.layout();
        this.layout = applied.stream().anyMatch(each -> each.command().isLightweight() && !each.command().isMove())
                ? merged.on(ProjectionRecipe.Occasion.LIGHTWEIGHT_DELETE)
                : merged;
    }

    static void requireSchema(MergeRecipe recipe, List<Mutation> mutations) {
        for (Mutation each : mutations) {
            if (each.command().schemaVersion() > recipe.layout().schemaVersion()) {
                throw new RetriableException(
                        "mutation " + each.name() + " needs schema version " + each.command().schemaVersion()
                                + ", this node still has " + recipe.layout().schemaVersion());
            }
        }
    }

    /** The data version of the result. */
    long dataVersion() {
        return dataVersion;
    }

    /** The mutations that it applies, without those that only rewrite. */
    List<Mutation> programs() {
        return applied.stream().filter(each -> !each.command().isRewrite()).toList();
    }

    /** Whether {@link #before} can be used. It writes today's types, and a mutation must see those of its own time. */
    boolean mayCombineFirst() {
        return !programs().isEmpty() && base.mutator().combiningRule().isPresent()
                && programs().stream()
                        .allMatch(each -> layout().columns()
                                .stream()
                                .allMatch(column -> column.sinceVersion() <= each.command().schemaVersion()));
    }

    /** For a merge just before this mutation. It has no TTL, because the mutation may give rows a longer life. */
    MutatingRecipe before(Mutation mutation, List<VisiblePart> read) {
        return new MutatingRecipe(base, index, read, mutation.id() - 1, base.mutator().combiningRule()::orElseThrow);
    }

    boolean hasMutations() {
        return !applied.isEmpty();
    }

    @Override
    public SortedRows read(VisiblePart part) {
        List<Mutation> pending = mutations.pendingFor(part.fact())
                .stream()
                .filter(each -> !each.command().isRewrite())
                .toList();
        return pending.isEmpty() ? base.read(part) : base.mutator().read(part, pending);
    }

    /** @throws SourcesGoneException a mutation was killed since the merge began */
    void requireNotKilled() {
        MutationList now = index.mutations();
        for (Mutation each : applied) {
            if (now.find(each.id()).filter(same -> same.isKilled() == each.isKilled()).isEmpty()) {
                throw new SourcesGoneException();
            }
        }
    }

    @Override
    public void confirm() {
        requireNotKilled();
        // The rule may have combined rows that have left for another shard with rows that stay.
        if (index.mutations().all().stream().anyMatch(each -> each.id() > lastKnownId && each.command().isMove())) {
            throw new SourcesGoneException();
        }
        base.confirm();
    }

    @Override
    public TableLayout layout() {
        return layout;
    }

    @Override
    public MergeRule rule() {
        return rules.get();
    }

    @Override
    public MergeSettings settings() {
        return base.settings();
    }

    @Override
    public boolean hasChangedRows() {
        return hasMutations() || base.hasChangedRows();
    }
}
