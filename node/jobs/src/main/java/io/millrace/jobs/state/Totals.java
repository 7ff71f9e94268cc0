package io.millrace.jobs.state;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Counts and sums, in one shard, of a table and of its shadow, the hidden table that a job has filled to replace the table's rows. The
 * totals of all shards are judged together, because rows may change their shard.
 *
 * @param emptied the table partitions in which only the table has rows
 * @param filled the table partitions in which the shadow has rows
 */
public record Totals(UUID id, String table, List<Measure> measures, List<String> emptied, List<String> filled) {
    /**
     * Stands for the earliest time or the first offset of a table without rows. It is larger than any real value, so it never wins a
     * minimum.
     */
    public static final double NO_ROWS = Double.MAX_VALUE;

    /** Two sums of floats are equal if they differ by less than this share. */
    private static final double ROUNDING = 1e-6;

    public enum Kind {
        /** A count or an exact sum. The values of the shards add up. */
        SUM,
        /** The earliest time in a column, in seconds since 1970. The least value of all shards counts. */
        FIRST_TIME,
        FIRST_OFFSET,
        /**
         * A sum of floats, whose last digits depend on the order of the rows. Only nodes from format level 9 (release 0.5) on can read this
         * kind, {@link #ROUNDED_VALUES} and {@link #DIGEST}.
         */
        ROUNDED_SUM,
        /**
         * The sum of floats that do not grow with more rows, such as averages. A change in either direction may mean that rows are lost.
         */
        ROUNDED_VALUES,
        /**
         * The sum of the hashes of a column's values, for a column that is neither a total nor a float, such as an integer maximum. Any
         * change may mean that rows are lost.
         */
        DIGEST
    }

    /** Returns the table partitions that have old or recomputed rows in some shard. These are the ones that REPROCESS replaces. */
    public static List<Job.Target> partitionsOf(List<Totals> all) {
        Map<UUID, Set<String>> found = new TreeMap<>();
        all.forEach(each -> Stream.concat(each.emptied().stream(), each.filled().stream())
                .forEach(partition -> found.computeIfAbsent(each.id(), _ -> new TreeSet<>()).add(partition)));
        return found.entrySet().stream().map(each -> new Job.Target(each.getKey(), each.getValue())).toList();
    }

    /**
     * One number, such as a count or a sum, computed over a table's old rows ({@code before}) and over the rows that a job would put in
     * their place ({@code after}).
     */
    public record Measure(String name, Kind kind, double before, double after) {
        Measure plus(Measure other) {
            return kind == Kind.FIRST_TIME || kind == Kind.FIRST_OFFSET
                    ? new Measure(name, kind, Math.min(before, other.before), Math.min(after, other.after))
                    : new Measure(name, kind, before + other.before, after + other.after);
        }

        /** Whether the new rows may lack something that the old ones had. */
        public boolean hasShrunk() {
            return switch (kind) {
                case SUM -> Math.abs(after) < Math.abs(before);
                case FIRST_TIME, FIRST_OFFSET -> after > before;
                case ROUNDED_SUM -> after < before * (1 - ROUNDING);
                case ROUNDED_VALUES -> before != 0 && Math.abs(after - before) > before * ROUNDING;
                case DIGEST -> before != 0 && after != before;
            };
        }

        boolean hasGrown() {
            return before != 0 && ((kind == Kind.SUM && Math.abs(after) > Math.abs(before))
                    || (kind == Kind.ROUNDED_SUM && after > before * (1 + ROUNDING)));
        }

        String text() {
            String change = kind == Kind.DIGEST ? " would change"
                    : " is " + text(before) + ", and would be " + text(after);
            return name + change + (kind == Kind.DIGEST || kind == Kind.ROUNDED_VALUES
                    ? ", and nothing tells whether lost rows are the reason"
                    : "");
        }

        private String text(double value) {
            return value == NO_ROWS ? "none"
                    : kind == Kind.FIRST_TIME ? Instant.ofEpochSecond((long) value).toString()
                            : BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
        }
    }

    /**
     * Describes how the rows that a job has computed differ from the old rows that they would replace, in all shards together. The job
     * fails on any such difference, unless it was told not to compare.
     *
     * @param mayGrow whether the new rows may have more than the old, so that only a possible loss counts as a difference
     */
    public static List<String> differences(List<Totals> all, boolean mayGrow) {
        List<String> found = new ArrayList<>();
        byTable(all)
                .forEach((table, shards) -> {
                    Set<String> filled = shards.stream()
                            .flatMap(shard -> shard.filled().stream())
                            .collect(Collectors.toSet());
                    shards.stream()
                            .flatMap(shard -> shard.emptied().stream())
                            .filter(partition -> !filled.contains(partition))
                            .distinct()
                            .sorted()
                            .forEach(partition -> found
                                    .add("partition " + partition + " of " + table + " would have no rows"));
                    measuresOf(shards)
                            .filter(measure -> mayGrow ? measure.hasShrunk() : measure.before() != measure.after())
                            .forEach(measure -> found.add("in " + table + ", " + measure.text()));
                });
        return found;
    }

    /**
     * Describes, for each table, the first total that is larger in the recomputed rows than in the old ones. Such growth can hide rows that
     * the source has lost, so the user is warned of it.
     */
    public static List<String> grown(List<Totals> all) {
        return byTable(all).entrySet()
                .stream()
                .flatMap(table -> measuresOf(table.getValue()).filter(Measure::hasGrown)
                        .limit(1)
                        .map(measure -> "in " + table.getKey() + ", " + measure.name() + " was "
                                + measure.text(measure.before()) + ", and is " + measure.text(measure.after())))
                .toList();
    }

    private static Map<String, List<Totals>> byTable(List<Totals> all) {
        return all.stream().collect(Collectors.groupingBy(Totals::table, TreeMap::new, Collectors.toList()));
    }

    private static Stream<Measure> measuresOf(List<Totals> shards) {
        return shards.stream()
                .flatMap(shard -> shard.measures().stream())
                .collect(Collectors.toMap(Measure::name, measure -> measure, Measure::plus, LinkedHashMap::new))
                .values()
                .stream();
    }
}
