package io.millrace.database.system;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.SqlText;
import io.millrace.storage.tier.MoveBacklog;
import java.util.List;
import java.util.stream.Stream;

/** The rows of {@code system.warnings} about cold disks and the parts on them. */
record ColdWarnings(NodeFacts node, StorageFacts storage) {
    private static final String AWAY = "Disk {} is away, so queries of its parts fail and no part moves there: {}";
    private static final String NOT_SWEPT = "Objects on disk {} that may be unneeded are not deleted: {}";
    private static final String NOT_MOVED = "Parts of table {} cannot be moved: {}";
    private static final String NOT_CONFIGURED = "Table {} has parts on disk {}, which this node lacks. Define the disk in"
            + " storage_configuration as on the other nodes, and restart this one";
    private static final String NOT_IN_POLICY = "Table {} has parts on disk {}, which its storage policy lacks. Keep the"
            + " disk in the configuration, or move them with ALTER TABLE MOVE PARTITION";

    void addTo(RowSink sink, Principal viewer) {
        for (String disk : node.tiers().policies().coldDisks()) {
            storage.coldDisk(disk).absence().ifPresent(why -> add(sink, AWAY, SqlText.string(disk), why));
            storage.sweeps().warningOf(disk).ifPresent(why -> add(sink, NOT_SWEPT, SqlText.string(disk), why));
        }
        node.catalog().tables().filter(table -> !table.isDetached()).forEach(table -> {
            node.tiers()
                    .backlogOf(table.uuid())
                    .flatMap(MoveBacklog::failure)
                    .map(why -> viewer.seesAllOf(List.of(table.name())) ? why : viewer.withheldReason("warnings"))
                    .ifPresent(why -> add(sink, NOT_MOVED, table.name(), why));
            coldDisksOf(table).forEach(disk -> {
                if (!node.tiers().policies().coldDisks().contains(disk)) {
                    add(sink, NOT_CONFIGURED, table.name(), SqlText.string(disk));
                } else if (node.storageOf(table).policy().flatMap(policy -> policy.nameOf(disk)).isEmpty()) {
                    add(sink, NOT_IN_POLICY, table.name(), SqlText.string(disk));
                }
            });
        });
    }

    private Stream<String> coldDisksOf(TableEntry table) {
        return node.replica(table.uuid())
                .stream()
                .flatMap(replica -> replica.storage().index().partsAndStandIns().stream())
                .flatMap(part -> part.cold().stream())
                .map(ColdPlace::disk)
                .distinct();
    }

    private static void add(RowSink sink, String format, Object first, Object second) {
        sink.row(format.replace("{}", "%s").formatted(first, second), format);
    }
}
