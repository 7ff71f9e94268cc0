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
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The views of a Kafka table that lead to one MergeTree table or outbox. Used by one thread. */
public final class ReplayPlan {
    private final UUID target;
    private final InsertPlan plan;
    private final InsertPlan whole;
    private final Optional<InsertPlan> letters;
    private final QueryContext context;
    private @Nullable UserException failure;
    private boolean hasStop;
    private Predicate<Route> isHere = _ -> true;

    /** @param letters the plan of the table of dead letters, if that leads to the target */
    public ReplayPlan(InsertPlan whole, Optional<InsertPlan> letters, UUID target, QueryContext context) {
        this.target = target;
        this.plan = pruned(whole);
        this.letters = letters.map(this::pruned);
        this.context = context;
        Set<String> leading = plan.views().stream().map(InsertPlan.View::id).collect(Collectors.toSet());
        this.whole = whole.withViews(
                whole.views().stream().filter(view -> letters.isPresent() || leading.contains(view.id())).toList());
    }

    /** The same with only the rows that the splitter gives to that shard; empty if no Distributed table is on the way. */
    public Optional<ReplayPlan> within(String shard, Splitter splitter) {
        if (Stream.concat(plan.tables(), letters.stream().flatMap(InsertPlan::tables))
                .noneMatch(table -> table.entry().kind() == TableKind.DISTRIBUTED)) {
            return Optional.empty();
        }
        ReplayPlan split = new ReplayPlan(whole.splitBy(splitter), letters.map(each -> each.splitBy(splitter)), target,
                context);
        split.isHere = route -> route.shardOr(shard).equals(shard);
        return Optional.of(split);
    }

    private InsertPlan pruned(InsertPlan from) {
        // The rows were accepted once. A constraint that was added later must not lose them.
        return new InsertPlan(from.table(), from.columns(), null, from.views()
                .stream()
                .map(view -> view.withTarget(pruned(view.target())))
                .filter(view -> isTarget(view.target().table()) || !view.target().views().isEmpty())
                .toList(), from.ddlIndex(), from.ownRows());
    }

    private boolean isTarget(TableEngine table) {
        return table.entry().uuid().equals(target) || Outbox.idOf(table.entry().uuid()).equals(target);
    }

    public Set<String> requiredColumns() {
        return whole.columnsOfViews();
    }

    /** Offers the rows of each view: of all messages, and then without those that fail. Returns whether some were taken. */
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
            return offer(isolated(messages, trace), ranges, taker);
        } catch (PoisonException e) {
            return false; // more messages fail than a committed block can have had
        }
    }

    /** After an unsuccessful offer: the error of a view that must not fail. The rows may still come once the view is repaired. */
    public Optional<UserException> obstacle() {
        return Optional.ofNullable(hasStop ? failure : null);
    }

    /** Repeats the consumer's search for poison messages. The block was committed, so a view that stops now had another policy then. */
    private List<InsertPlan.Routed> isolated(Block messages, BlockTrace trace) {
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
        letters.ifPresent(table -> ViewTrial.letters(whole, trace, rejections, context.now())
                .ifPresent(rows -> table.insert(rows, null, routed::add)));
        return routed;
    }

    /** Without and with {@code optimize_on_insert}. */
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
