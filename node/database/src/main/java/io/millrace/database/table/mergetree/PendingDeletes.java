package io.millrace.database.table.mergetree;

import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartId;
import io.millrace.database.table.mutation.CompiledMutation;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The mutations that one query applies while it reads: for each part, all that it lacks up to the last DELETE FROM. The earlier ones
 * decide which rows that statement meant. Immutable.
 */
final class PendingDeletes {
    private final MergeTreeMutator mutator;
    private final Principal reader;
    private final TableDefinition definition;
    private final Map<PartId, List<CompiledMutation>> programs = new HashMap<>();

    PendingDeletes(MergeTreeSource table, PartSnapshot snapshot, QueryContext context) {
        this.mutator = table.mutator();
        this.reader = context.principal();
        this.definition = table.definition();
        MutationList mutations = snapshot.mutations();
        boolean appliesAll = context.settings().get(QuerySettings.APPLY_MUTATIONS_ON_FLY);
        for (VisiblePart part : snapshot.parts()) {
            List<Mutation> pending = mutations.pendingFor(part.fact());
            int end = pending.size();
            while (end > 0 && !appliesAll && !pending.get(end - 1).command().isLightweight()) {
                end--;
            }
            if (end > 0) {
                programs.put(part.partId(), mutator.compile(pending.subList(0, end)));
            }
        }
    }

    boolean isEmpty() {
        return programs.isEmpty();
    }

    boolean changes(VisiblePart part) {
        return programs.containsKey(part.partId());
    }

    /** Whether the row counts of the parts may be too high. */
    static boolean mayExist(TableReplica replica) {
        return replica.storage()
                .index()
                .mutations()
                .unfinished()
                .stream()
                .anyMatch(each -> !each.command().isRewrite() && !each.purgedBy().contains(replica.replica()));
    }

    /** Ranges and indexes know only the stored values, so they must not skip rows that are updated while reading. */
    ScanRequest adjust(ScanRequest request) {
        boolean hasUpdates = programs.values().stream().flatMap(List::stream).anyMatch(CompiledMutation::hasUpdates);
        return hasUpdates
                ? new ScanRequest(request.columns(), Optional.empty(), request.limitHint(), request.isFinal(),
                        Optional.empty())
                : request;
    }

    /** The result may have no rows. */
    GranuleSlice apply(Block block, VisiblePart part, int granule, int fromRow) {
        List<CompiledMutation> pending = programs.get(part.partId());
        try {
            return pending == null ? GranuleSlice.of(block, granule, fromRow)
                    : mutator.mutate(block, part, granule, fromRow, pending);
        } catch (UserException e) {
            if (!reader.seesWhole(definition.database(), definition.name())) {
                throw new UserException(e.code(), "An unfinished mutation of table " + definition.fullName()
                        + " cannot be applied. " + reader.withheldReason("mutations"));
            }
            throw e.withDetail(": while applying unfinished mutations to part "
                    + part.name() + "; see system.mutations");
        }
    }
}
