package io.millrace.storage.mergescheduler;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.MutationEvent;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Steps 2 and 3 of the mutations of one table. Used by one merge thread at a time. */
final class MutationWork {
    private static final Logger LOG = LoggerFactory.getLogger(MutationWork.class);
    private static final Duration SOON = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /** After this time a round takes no more parts, so that other tables get their turn. */
    private static final Duration ROUND = Duration.ofSeconds(2);
    private static final Retry FAILURE_PAUSES = Retry.doubling(SOON, Duration.ofMinutes(5));
    private static final int MAX_UNCHANGED_PARTS = 5000;
    private static final int MAX_REASON_CHARS = 1000;
    /** An executor that rewrites less than this in a second counts as stuck. */
    private static final long SLOWEST_BYTES = 1 << 20;

    /** A part, and the oldest mutation that it lacks. */
    private record Todo(PartFact part, long mutationId) {}

    private record BackOff(int failureCount, Deadline end) {}

    private final MergeContext context;
    private final TableReplica replica;
    private final PartIndex index;
    private final Supplier<MergeRecipe> recipes;
    private final MergeClaims claims;
    private final MergeRunner runner;
    private final MergeScheduler scheduler;
    private final Map<Todo, BackOff> backOffs = new HashMap<>();
    /** When this replica stops leaving a part to those that rank higher. */
    private final Map<Todo, Deadline> takeovers = new HashMap<>();

    MutationWork(MergeContext context, TableReplica replica, Supplier<MergeRecipe> recipes, MergeClaims claims,
            MergeRunner runner, MergeScheduler scheduler) {
        this.context = context;
        this.replica = replica;
        this.index = replica.storage().index();
        this.recipes = recipes;
        this.claims = claims;
        this.runner = runner;
        this.scheduler = scheduler;
    }

    /** One round. Returns when to run the next; empty if all parts have had all mutations. */
    Optional<Duration> run() {
        MutationList mutations = index.mutations();
        Set<Todo> todos = new LinkedHashSet<>();
        for (PartRecord part : replica.storage().partSet()) {
            mutations.pendingFor(part.fact())
                    .stream()
                    .findFirst()
                    .ifPresent(first -> todos.add(new Todo(part.fact(), first.id())));
        }
        backOffs.keySet().retainAll(todos);
        takeovers.keySet().retainAll(todos);
        if (todos.isEmpty()) {
            return Optional.empty();
        }
        if (claims.isRunning() && context.mutationThreads().tryAcquire()) {
            try {
                mutateSome(due(todos), mutations);
            } finally {
                context.mutationThreads().release();
            }
        }
        return Optional.of(SOON); // or at once, if parts have changed
    }

    private List<Todo> due(Set<Todo> todos) {
        Map<String, Long> ranks = new HashMap<>();
        List<Todo> due = new ArrayList<>();
        long bytesSoFar = 0;
        for (Todo todo : todos) {
            bytesSoFar += todo.part().sizeBytes();
            long rank = ranks.computeIfAbsent(todo.part().tablePartition(), scheduler::rank);
            Duration maxWait = context.limits()
                    .takeoverAfter()
                    .plusSeconds(bytesSoFar / SLOWEST_BYTES)
                    .multipliedBy(rank);
            boolean isMine = rank == 0 || takeovers.computeIfAbsent(todo, _ -> context.deadline(maxWait)).isPassed();
            BackOff backOff = backOffs.get(todo);
            if (isMine && (backOff == null || backOff.end().isPassed())) {
                due.add(todo);
            }
        }
        return due;
    }

    private void mutateSome(List<Todo> due, MutationList mutations) {
        Deadline end = context.deadline(ROUND);
        Map<Long, List<PartId>> unchanged = new TreeMap<>();
        for (Todo todo : due.subList(0, Math.min(due.size(), MAX_UNCHANGED_PARTS))) {
            if (!end.isPassed() && claims.isFree(todo.part())) {
                tryPart(todo, mutations.pendingFor(todo.part()), unchanged);
            }
        }
        unchanged.forEach((dataVersion, parts) -> {
            report(new MutationEvent.Unchanged(parts, dataVersion)); // step 3
            context.reach(MutationFailpoints.AFTER_CHANGE);
        });
    }

    /** If several mutations fail together, the older half is tried alone. That finds the one at fault and finishes those before it. */
    private void tryPart(Todo todo, List<Mutation> pending, Map<Long, List<PartId>> unchanged) {
        long lastId = pending.getLast().id();
        PartId id = todo.part().partId();
        try (PartSnapshot held = index.snapshotOf(List.of(id)).orElse(null);
                Allowance allowance = new Allowance(context.memory(), context.limits().memoryBytes(), 0, false)) {
            if (held == null) {
                return;
            }
            boolean hasChanges = changes(held.parts().getFirst(), pending, allowance); // step 2
            context.reach(MutationFailpoints.AFTER_SEARCH);
            if (!hasChanges) {
                unchanged.computeIfAbsent(lastId, _ -> new ArrayList<>()).add(id);
            } else if (runner.mutate(id, lastId, allowance) == MergeRunner.Outcome.COMMITTED) { // step 3
                context.reach(MutationFailpoints.AFTER_CHANGE);
            }
        } catch (SupersededException e) {
            throw e;
        } catch (RetriableException | UnknownOutcomeException | ConflictException | CorruptionException e) {
            LOG.info("Mutating part {} of {} is postponed: {}", todo.part().name(), replica.path(), e.getMessage());
            backOffs.put(todo, new BackOff(0, context.deadline(SOON)));
        } catch (RuntimeException e) {
            if (e instanceof UserException user && user.code() == ErrorCode.ABORTED) {
                throw e;
            }
            if (pending.size() > 1) {
                tryPart(todo, pending.subList(0, pending.size() / 2), unchanged);
            } else {
                failed(todo, e); // it has changed nothing, so even a bug must not stop the node
            }
        }
    }

    private boolean changes(VisiblePart part, List<Mutation> pending, Allowance allowance) {
        MergeRecipe recipe = recipes.get();
        MutatingRecipe.requireSchema(recipe, pending);
        return pending.stream().anyMatch(each -> each.command().isRewrite())
                || allowance.during(() -> recipe.mutator().changes(part, pending, () -> {
                    claims.requireRunning();
                    allowance.nextBatch();
                }));
    }

    private void failed(Todo todo, RuntimeException cause) {
        int failureCount = Optional.ofNullable(backOffs.get(todo)).map(BackOff::failureCount).orElse(0);
        backOffs.put(todo, new BackOff(failureCount + 1, context.deadline(FAILURE_PAUSES.pauseAfter(failureCount))));
        UserException error = cause instanceof UserException user ? user
                : new UserException(ErrorCode.LOGICAL_ERROR, cause.toString(), cause);
        String code = error.code().name();
        if (index.mutations()
                .find(todo.mutationId())
                .flatMap(Mutation::failure)
                .filter(known -> known.code().equals(code))
                .isEmpty()) {
            String reason = error.describe();
            LOG.warn("Mutation {} of {} failed on part {} and will be tried again: {}", todo.mutationId(),
                    replica.path(), todo.part().name(), reason, error.getCause());
            report(new MutationEvent.Failed(todo.mutationId(), todo.part().name(), code,
                    reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS)),
                    context.replicas().clock().millis()));
        }
    }

    private void report(MutationEvent event) {
        new MergePublisher(context, replica, TIMEOUT, claims::requireOpen).report(event);
    }
}
