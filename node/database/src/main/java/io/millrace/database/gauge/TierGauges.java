package io.millrace.database.gauge;

import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.meter.Meters;
import io.millrace.storage.tier.Tiers;
import java.util.function.Supplier;

/** What is left to move in each table whose policy has a cold disk. Any thread. */
public final class TierGauges {
    private TierGauges() {}

    /** Registers the gauges in {@code meters}, for as long as the node runs. */
    public static void showIn(Meters meters, Supplier<Catalog> catalog, Tiers tiers) {
        meters.gauges("millrace_table_parts_to_move",
                "Settled parts that belong on another disk, and are not there yet.",
                to -> catalog.get()
                        .tables()
                        .forEach(table -> tiers.backlogOf(table.uuid())
                                .ifPresent(left -> to.value(left.partCount(), "database", table.database(), "table",
                                        table.name().name()))));
    }
}
