package io.millrace.clustertests.cell;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;

/** Cells as a soak draws them. Pure, but for what faults do. */
public final class Mix {
    /** What a soak's nodes have in their configuration. */
    public static final String NODE_YAML = CellsIT.NODE_YAML;

    /** Refuses settings and such; nothing that could break. */
    private static final List<String> NOT = List.of("O10");

    private static final List<Cell> CELLS = Cells.all().stream().filter(cell -> !NOT.contains(cell.plan())).toList();

    private Mix() {}

    /** A fault with its own seed. */
    public record Draw(String name, String what, long seed) {
        /** {@code K8} of {@code K8.commit.3.after}. */
        public String plan() {
            return name.replaceAll("\\..*", "");
        }

        /** @return how many faults happened */
        public int fire(Rig rig) throws Exception {
            rig.takeFiredCount();
            Cell cell = CELLS.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
            cell.fault().fire(rig, new Random(seed));
            int fired = rig.takeFiredCount();
            if (fired == 0) {
                throw new AssertionError("planned fault did not fire: " + name);
            }
            return fired;
        }
    }

    /**
     * Plans first, then variants: thirty ways to be killed do not push out the rest.
     *
     * @param only names, separated by commas; empty for all
     */
    public static Draw draw(RandomGenerator random, String only) {
        List<Cell> cells = only.isEmpty() ? CELLS : Cells.of(only, 0);
        List<String> plans = cells.stream().map(Cell::plan).distinct().toList();
        String plan = plans.get(random.nextInt(plans.size()));
        List<Cell> variants = cells.stream().filter(cell -> cell.plan().equals(plan)).toList();
        Cell cell = variants.get(random.nextInt(variants.size()));
        return new Draw(cell.name(), cell.what(), random.nextLong());
    }

    /** The tables of a cell that has ended early. They would be in the way of the next cell that has their names. */
    public static final class Leftovers {
        private static final String TABLES = "SELECT name FROM system.tables WHERE database = 'default' AND name NOT LIKE '.%'"
                + " ORDER BY engine != 'MaterializedView'";

        private final Rig rig;
        private final List<List<String>> kept;

        /** Before the first cell. */
        public Leftovers(Rig rig) throws IOException, InterruptedException {
            this.rig = rig;
            this.kept = rig.nodes().getFirst().sql().rows(TABLES);
        }

        /** After the rig is healed. */
        public void drop() throws InterruptedException {
            SqlClient sql = rig.nodes().getFirst().sql();
            Await.until("the tables of the cell are dropped", Cluster.START_TIMEOUT, () -> {
                for (List<String> table : sql.rows(TABLES)) {
                    if (!kept.contains(table)) {
                        sql.run("DROP TABLE IF EXISTS " + table.getFirst() + " SYNC");
                    }
                }
                return true;
            });
        }
    }

    /** Keeps what tells of a failure. */
    public static void keep(Rig rig) {
        Artefacts.keep(rig);
    }
}
