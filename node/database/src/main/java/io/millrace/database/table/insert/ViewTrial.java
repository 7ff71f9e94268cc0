package io.millrace.database.table.insert;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.ingest.block.BlockTrace;
import io.millrace.ingest.block.ErrorPolicy;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.block.LetterRows;
import io.millrace.ingest.block.PoisonSearch;
import io.millrace.ingest.block.Rejection;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.type.Block;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Runs views on subsets of a Kafka block's messages during the search for messages that make them fail, and keeps the rows of the accepted
 * runs for the target tables. Each message is in only one kept run, so the tables of a chain agree even if a view is not deterministic. An
 * instance is used for one block, by one thread.
 */
final class ViewTrial implements PoisonSearch.Trial {
    /**
     * The settings for running views while searching for the Kafka messages that they fail on: what counts as a failure, and what happens
     * to such a message.
     *
     * @param optimize the setting {@code optimize_on_insert}, under which an invalid sign of a row is a failure too
     * @param policy chooses whether a message that a view fails on holds up its topic partition, is skipped, or becomes a dead letter
     * @param isReplay whether dead letters are being replayed. A letter that stays a dead letter then gives no rows to any table
     */
    record Rules(boolean optimize, Function<ViewFailure, ErrorPolicy> policy, boolean isReplay) {
        /**
         * Returns how a Kafka consumer with these settings treats a message that a view fails on. Unless the view has its own error policy,
         * the message holds up its topic partition, or is skipped if {@code materialized_views_ignore_errors} is on.
         */
        static Rules of(QueryContext profile) {
            ErrorPolicy otherwise = profile.settings().get(QuerySettings.MATERIALIZED_VIEWS_IGNORE_ERRORS)
                    ? ErrorPolicy.SKIP
                    : ErrorPolicy.STOP;
            return new Rules(profile.settings().get(QuerySettings.OPTIMIZE_ON_INSERT),
                    failure -> failure.policy(otherwise),
                    false);
        }
    }

    private final InsertPlan plan;
    private final Rules rules;
    private final UnaryOperator<InsertPlan.Routed> counting;
    private final List<InsertPlan.Routed> kept = new ArrayList<>();
    private final Set<String> passWithoutRows = new HashSet<>();

    /**
     * Creates an object that runs the plan's views on subsets of a block's messages, to find those that the views fail on.
     *
     * @param counting is applied to all rows that are kept, and throws if there is no memory for them
     */
    ViewTrial(InsertPlan plan, Rules rules, UnaryOperator<InsertPlan.Routed> counting) {
        this.counting = counting;
        this.plan = plan;
        this.rules = rules;
    }

    /**
     * Finds the messages that views fail on, and adds the rows that the views produce to {@code out}. Each view of the Kafka table is
     * searched separately, so that a view that does not fail processes the whole block at once.
     */
    static List<Rejection> isolate(InsertPlan plan, Rules rules, PoisonSearch search,
            UnaryOperator<InsertPlan.Routed> counting, List<InsertPlan.Routed> out) {
        List<ViewTrial> trials = plan.views()
                .stream()
                .map(view -> new ViewTrial(plan.withViews(List.of(view)), rules, counting))
                .toList();
        List<Rejection> rejections = search.run(trials);
        trials.forEach(trial -> out.addAll(trial.rows()));
        return rejections;
    }

    @Override
    public boolean tryAll(Block rows) {
        List<InsertPlan.Routed> routed = new ArrayList<>();
        boolean isClean = run(rows, routed).isEmpty();
        if (isClean) {
            routed.stream().map(counting).forEach(kept::add);
        }
        return isClean;
    }

    @Override
    public List<Rejection> tryOne(KeptMessage message, Block rows) {
        List<InsertPlan.Routed> routed = new ArrayList<>();
        List<Rejection> rejections = new ArrayList<>();
        for (ViewFailure failure : run(rows, routed)) {
            Rejection rejection = failure.rejection(message, rules.policy().apply(failure));
            if (!rules.isReplay()) {
                rejections.add(rejection);
            } else if (rejection.policy() != ErrorPolicy.SKIP) {
                return List.of(rejection);
            }
        }
        routed.stream().map(counting).forEach(kept::add);
        return rejections;
    }

    private List<ViewFailure> run(Block rows, List<InsertPlan.Routed> out) {
        // Release the memory that this run has reserved, so that it does not count against the next run.
        List<ViewFailure> failures = Allowance.leaving(_ -> 0, () -> {
            List<ViewFailure> found = new ArrayList<>();
            plan.pass(rows, routed -> out.add(routed.checked(rules.optimize())), found);
            return found;
        });
        for (ViewFailure failure : failures) {
            failure.removeRowsFrom(out);
            if (passWithoutRows.add(failure.path().getLast().id())) {
                failure.requireCausedByRows();
            }
        }
        return failures;
    }

    /**
     * Returns the rows that the views have made of the accepted messages, joined into one block for each chain of views and each route to a
     * shard.
     */
    List<InsertPlan.Routed> rows() {
        return InsertPlan.Routed.joined(kept, each -> List.of(each.viewPath(), each.route()));
    }

    /**
     * Returns the rows for the table of dead letters, from the messages that failed to parse or that a view rejected. Empty if none of them
     * is to become a dead letter.
     */
    static Optional<Block> letters(InsertPlan plan, BlockTrace trace, List<Rejection> ofViews, Instant now,
            Supplier<LetterOrigins> readings) {
        List<Rejection> letters = Stream.concat(trace.unparsed().stream(), ofViews.stream())
                .filter(rejection -> rejection.policy() == ErrorPolicy.DEAD_LETTER_QUEUE)
                .sorted(Comparator.comparing(Rejection::message, KeptMessage.ORDER))
                .toList();
        TableEntry table = plan.table().entry();
        if (letters.isEmpty()) {
            return Optional.empty();
        }
        LetterOrigins origins = readings.get();
        return Optional.of(LetterRows.of(letters, table.database(), table.name().name(), now,
                letter -> origins.originOf(letter, plan)));
    }
}
