package io.millrace.sql.table;

import java.util.List;

/**
 * How much of a table a scan would read.
 *
 * @param stages what is left after each kind of index, in order
 */
public record ScanEstimate(Amount all, List<Stage> stages) {
    public record Amount(long parts, long granules, long rows) {
        public static final Amount NONE = new Amount(0, 0, 0);

        public Amount plus(Amount other) {
            return new Amount(parts + other.parts, granules + other.granules, rows + other.rows);
        }
    }

    public record Stage(String name, Amount left) {}

    public ScanEstimate {
        stages = List.copyOf(stages);
    }

    public Amount read() {
        return stages.isEmpty() ? all : stages.getLast().left();
    }
}
