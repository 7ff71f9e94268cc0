package io.millrace.database.table.insert;

import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.distributed.Route;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.database.table.distributed.Splitter;
import io.millrace.database.table.engine.OutboxEngine;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.engine.TableWrite;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.ingest.block.BlockTrace;
import io.millrace.ingest.block.ErrorPolicy;
import io.millrace.ingest.block.PoisonException;
import io.millrace.ingest.block.PoisonSearch;
import io.millrace.ingest.block.Rejection;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.table.InsertRows;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The views of a Kafka table that lead to one target: a MergeTree table, or the hidden table in which outgoing rows wait. They are run on
 * messages that are read from Kafka again, to repair a lost part of that target. Not thread-safe.
 */
public final class ReplayPlan {
    private final UUID target;
    private final Function<List<SourceRange>, List<LetterOrigins>> origins;
    private final InsertPlan plan;
    private final InsertPlan whole;
    private final Optional<InsertPlan> letters;
    private final QueryContext context;
    private @Nullable UserException failure;
    private boolean hasStop;
    private Predicate<Route> isHere = _ -> true;

    /**
     * Reduces the Kafka table's plan to the views that lead to the target.
     *
     * @param letters the plan of the table of dead letters, if that table is the target or leads to it
     * @param origins gives the readings that the letters of a block with these ranges may have come from
     */
    public ReplayPlan(InsertPlan whole, Optional<InsertPlan> letters, UUID target, QueryContext context,
            Function<List<SourceRange>, List<LetterOrigins>> origins) {
        this.origins = origins;
        this.target = target;
        this.plan = pruned(whole);
        this.letters = letters.map(this::pruned);
        this.context = context;
        Set<String> leading = plan.views().stream().map(InsertPlan.View::id).collect(Collectors.toSet());
        this.whole = whole.withViews(
                whole.views().stream().filter(view -> letters.isPresent() || leading.contains(view.id())).toList());
    }

    /**
     * Returns a plan that recomputes the target's rows for one shard only, which are those that the splitter assigns to it. The result is
     * empty if the rows pass no Distributed table.
     */
    public Optional<ReplayPlan> within(String shard, Splitter splitter) {
        if (Stream.concat(plan.tables(), letters.stream().flatMap(InsertPlan::tables))
                .noneMatch(table -> table.entry().kind() == TableKind.DISTRIBUTED)) {
            return Optional.empty();
        }
        ReplayPlan split = new ReplayPlan(whole.splitBy(splitter), letters.map(each -> each.splitBy(splitter)), target,
                context, origins);
        split.isHere = route -> route.shardOr(shard).equals(shard);
        return Optional.of(split);
    }

    private InsertPlan pruned(InsertPlan from) {
        // Leave out the constraints. The rows were accepted once, and a constraint that was added later must not reject them now.
        return new InsertPlan(from.table(), from.columns(), null, from.views()
                .stream()
                .map(view -> view.withTarget(pruned(view.target())))
                .filter(view -> isTarget(view.target().table()) || !view.target().views().isEmpty())
                .toList(), from.flow(), from.ownRows());
    }

    private boolean isTarget(TableEngine table) {
        return table.entry().uuid().equals(target) || Outbox.idOf(table.entry().uuid()).equals(target);
    }

    public Set<String> requiredColumns() {
        return whole.columnsOfViews();
    }

    /**
     * Recomputes candidates for the rows of a lost part: runs the views on the messages, and offers the rows that each gives the part's
     * table to {@code taker}, until the taker accepts some. The rows of all messages are offered first, and then the rows without the
     * messages that a view fails on. Returns whether any rows were accepted.
     */
    public boolean offer(Block messages, BlockTrace trace, List<SourceRange> ranges, Predicate<InsertRows> taker) {
        try {
            List<InsertPlan.Routed> routed = new ArrayList<>();
            plan.pass(messages, routed::add);
            if (offer(routed, ranges, taker)) {
                return true;
            }
        } catch (UserException e) {
            if (!trace.isOn() || !ViewFailure.isOfValue(e)) {
                throw e;
            }
            failure = e;
        }
        try {
            return offerIsolated(messages, trace, ranges, taker);
        } catch (PoisonException e) {
            // So many messages fail that these views cannot have produced a committed block.
            return false;
        }
    }

    /**
     * Tells why the rows of a lost part could not be recomputed, if a view has failed that is set to stop on errors instead of skipping the
     * message. The result is that view's error. The lost rows may still be recovered once that view is fixed.
     */
    public Optional<UserException> obstacle() {
        return Optional.ofNullable(hasStop ? failure : null);
    }

    /**
     * Repeats the consumer's search for the messages that views fail on, and offers the rows of the others and the dead letters. The block
     * was committed, so a view that is now set to stop on errors must have let the consumer go on at that time.
     */
    private boolean offerIsolated(Block messages, BlockTrace trace, List<SourceRange> ranges,
            Predicate<InsertRows> taker) {
        ViewTrial.Rules now = ViewTrial.Rules.of(context);
        ViewTrial.Rules then = new ViewTrial.Rules(now.optimize(), now.policy().andThen(policy -> {
            hasStop |= policy == ErrorPolicy.STOP;
            return policy == ErrorPolicy.STOP ? ErrorPolicy.DEAD_LETTER_QUEUE : policy;
        }), false);
        List<InsertPlan.Routed> routed = new ArrayList<>();
        List<Rejection> rejections = trace.isOn()
                ? ViewTrial.isolate(whole, then, new PoisonSearch(messages, trace.messages(), () -> false),
                        UnaryOperator.identity(), routed)
                : List.of();
        for (LetterOrigins candidate : letters.isEmpty() ? List.of(LetterOrigins.NONE) : origins.apply(ranges)) {
            List<InsertPlan.Routed> withLetters = new ArrayList<>(routed);
            letters.ifPresent(table -> ViewTrial.letters(whole, trace, rejections, context.now(), () -> candidate)
                    .ifPresent(rows -> table.insert(rows, null, withLetters::add)));
            if (offer(withLetters, ranges, taker)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Offers recomputed rows to {@code taker} as candidates for a lost part, and returns whether it accepted any. The rows of each chain of
     * views that leads to the part's table are offered separately, both as they are and as {@code optimize_on_insert} would merge them.
     */
    private boolean offer(List<InsertPlan.Routed> routed, List<SourceRange> ranges, Predicate<InsertRows> taker) {
        List<InsertPlan.Routed> here = routed.stream()
                .filter(each -> isTarget(each.table())
                        && (isHere.test(each.route()) || !ShardPaths.isSharded(each.table().entry())))
                .toList();
        for (InsertPlan.Routed each : InsertPlan.Routed.joined(here, InsertPlan.Routed::viewPath)) {
            if (each.table() instanceof OutboxEngine engine
                    && taker.test(Outbox.pack(engine.destination(), each.block(), ranges))) {
                return true;
            }
            if (each.table().write(each.block(), ranges, 0) instanceof TableWrite.Parts parts
                    && (taker.test(parts.rows()) || taker.test(parts.merge().apply(parts.rows())))) {
                return true;
            }
        }
        return false;
    }
}
