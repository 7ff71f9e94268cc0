package io.millrace.database.cut;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.storage.cut.TableOffsets;
import io.millrace.storage.partition.OffsetNote;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The offsets that FREEZE writes beside the parts of one table. Owned by the statement's thread. */
public final class FrozenOffsets implements OffsetNote {
    private final TableEntry table;
    private final List<TableEntry> feeders;
    private final TableLedgers ledgers;
    private final StorageServices storage;
    private final Consumer<String> notices;

    private FrozenOffsets(TableEntry table, List<TableEntry> feeders, LiveTables live, TableServices services,
            Consumer<String> notices) {
        this.table = table;
        this.feeders = feeders;
        this.ledgers = new TableLedgers(live, services, feeders, List.of());
        this.storage = services.storage();
        this.notices = notices;
    }

    /**
     * Empty if no Kafka table feeds the table.
     *
     * @param notices receives the reasons why the offsets are not exact
     */
    public static Optional<OffsetNote> of(TableEntry table, Catalog catalog, LiveTables live, TableServices services,
            Consumer<String> notices) {
        List<TableEntry> feeders = new FeedingTables(catalog).of(table);
        return feeders.isEmpty() ? Optional.empty()
                : Optional.of(new FrozenOffsets(table, feeders, live, services, notices));
    }

    @Override
    public Collection<LedgerKey> list() {
        return ledgers.list();
    }

    @Override
    public boolean feeds(LedgerKey ledger) {
        return !ledgers.tablesOf(ledger).isEmpty();
    }

    @Override
    public String text(TableOffsets offsets) {
        List<String> doubts = offsets.doubting(ledgers.notices()).doubts();
        doubts.forEach(doubt -> notices.accept("FREEZE of " + table.name() + ": " + doubt));
        boolean isWhole = !ShardPaths.isSharded(table) || DiskCuts.isOnlyShard(storage);
        List<CutLedger> assigned = ledgers.assign(offsets.ledgers());
        Map<QualifiedName, List<CutLedger>> byTable = new LinkedHashMap<>();
        feeders.forEach(feeder -> byTable.put(feeder.name(),
                assigned.stream().filter(each -> each.kafkaTable().equals(feeder.uuid())).toList()));
        return new OffsetText(table.name(), isWhole ? Optional.empty() : Optional.of(storage.macros().shard()), byTable,
                doubts).text();
    }
}
