package io.millrace.clustertests.simulation;

import io.millrace.clustertests.simulation.ViewSources.Cut;
import io.millrace.clustertests.simulation.ViewSources.Order;
import io.millrace.clustertests.simulation.Violation.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Judges the answers of incremental views by {@link ViewSources} and {@link ModelView} alone. One thread.
 *
 * <p>An answer is legal if it is exactly the view's result for one state of each account and of each customer. The checker does not know which
 * accounts share a log, so it lets each be at a step of its own. That allows every prefix of the logs, and some mixtures that are none.
 */
final class ViewChecker {
    private final ViewSources sources;

    ViewChecker(ViewSources sources) {
        this.sources = sources;
    }

    /**
     * Judges one answer.
     *
     * @param floor the answer must show no earlier state
     * @return the floor for later answers: of each account and customer, the first step that can have given this one
     * @throws Violation no states from the floor on give these rows
     */
    Cut requireLegal(String who, ModelView view, List<List<Long>> rows, Cut floor) {
        return firstSteps(view, rows, floor).orElseThrow(() -> firstSteps(view, rows, Cut.FIRST)
                .map(old -> new Violation(Kind.STALE_READ, who + " shows " + view + " at the steps " + old.steps()
                        + ", and must be at least at " + floor.steps() + ": " + rows))
                .orElseGet(() -> new Violation(Kind.TORN_BLOCK, who + " shows rows of " + view
                        + " that no state of its tables gives: " + rows + "; the last state gives " + lastRows(view))));
    }

    List<List<Long>> lastRows(ModelView view) {
        return rowsAt(view, sources.sent());
    }

    boolean isLast(ModelView view, List<List<Long>> rows) {
        return areSame(rows, lastRows(view));
    }

    /**
     * Replays the log of {@link ModelView#SPENDING} round by round. After each, the rows must be a legal answer that is no older than the last.
     *
     * @param log the view's columns, {@code _version} and {@code _deleted}
     * @return the rows after the last round
     */
    List<List<Long>> replay(String who, List<List<Long>> log) {
        Map<Long, List<List<Long>>> rounds = log.stream()
                .collect(Collectors.groupingBy(change -> change.get(change.size() - 2), TreeMap::new,
                        Collectors.toList()));
        Map<Long, List<Long>> rows = new TreeMap<>();
        Cut floor = Cut.FIRST;
        for (Map.Entry<Long, List<List<Long>>> round : rounds.entrySet()) {
            String where = "the log on " + who + " at version " + round.getKey();
            if (round.getValue().stream().map(List::getFirst).distinct().count() < round.getValue().size()) {
                throw new Violation(Kind.DUPLICATE, where + " has a key twice: " + round.getValue());
            }
            round.getValue().forEach(change -> apply(where, change, rows));
            floor = requireLegal(where, ModelView.SPENDING, List.copyOf(rows.values()), floor);
        }
        return List.copyOf(rows.values());
    }

    private static void apply(String where, List<Long> change, Map<Long, List<Long>> rows) {
        List<Long> row = change.subList(0, change.size() - 2);
        if (change.getLast() == 0) {
            if (row.equals(rows.put(row.getFirst(), row))) {
                throw new Violation(Kind.DUPLICATE, where + " repeats the row " + row);
            }
        } else if (!rows.remove(row.getFirst(), row)) {
            throw new Violation(Kind.DUPLICATE,
                    where + " deletes " + row + ", but its key has " + rows.get(row.getFirst()));
        }
    }

    private Optional<Cut> firstSteps(ModelView view, List<List<Long>> rows, Cut floor) {
        long stamps = rows.stream().mapToLong(List::getLast).sum();
        List<List<Integer>> candidates = IntStream.range(0, floor.steps().size())
                .mapToObj(i -> candidates(i, floor.steps().get(i), stamps))
                .toList();
        List<Cut> found = new ArrayList<>();
        search(view, rows, candidates, new ArrayList<>(), found);
        return found.isEmpty() ? Optional.empty()
                : Optional.of(new Cut(IntStream.range(0, candidates.size())
                        .mapToObj(i -> found.stream().mapToInt(cut -> cut.steps().get(i)).min().orElseThrow())
                        .toList()));
    }

    /** The steps of one account or customer that are worth a try. Of equal states, that is the first. */
    private List<Integer> candidates(int index, int fromStep, long stamps) {
        ViewSources.States<?> states = sources.all().get(index);
        Set<Object> seen = new HashSet<>();
        List<Integer> steps = new ArrayList<>();
        for (int step = fromStep; step <= states.lastStep(); step++) {
            boolean fits = index >= ViewSources.ACCOUNTS || ViewSources.stampIn(stamps, index) == ModelView
                    .sum(sources.accounts.get(index).at(step), Order::stamp);
            if (fits && seen.add(states.at(step))) {
                steps.add(step);
            }
        }
        return steps;
    }

    private void search(ModelView view, List<List<Long>> rows, List<List<Integer>> candidates, List<Integer> chosen,
            List<Cut> found) {
        if (chosen.size() == candidates.size()) {
            Cut cut = new Cut(chosen);
            if (areSame(rows, rowsAt(view, cut))) {
                found.add(cut);
            }
            return;
        }
        for (int step : candidates.get(chosen.size())) {
            chosen.add(step);
            search(view, rows, candidates, chosen, found);
            chosen.removeLast();
        }
    }

    private List<List<Long>> rowsAt(ModelView view, Cut cut) {
        return view.rowsOf(sources.ordersAt(cut), sources.countriesAt(cut));
    }

    /** @param distinct has no row twice */
    private static boolean areSame(List<List<Long>> rows, List<List<Long>> distinct) {
        return rows.size() == distinct.size() && rows.containsAll(distinct);
    }
}
