package io.millrace.database.table.insert;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.codec.StoredAs;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.mergetree.InsertLimits;
import io.millrace.storage.part.BinaryCodec;
import io.millrace.storage.quorum.Quorum;
import io.millrace.values.type.Schema;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The header that an inserting node sends to a node of another shard, which is to write parts for the same commit. It has one {@link Load}
 * to describe the rows for each table. Those rows come after the header, in messages of {@link ColumnBytes}.
 *
 * @param isPlaced whether every row was sent here by a table's stored map from sharding key to shard. A shard that is leaving the cluster
 *     takes only such rows
 */
record Shipment(Terms terms, boolean isPlaced, List<Load> loads) {
    static final BinaryCodec<Shipment> CODEC = BinaryCodec.of(Shipment.class,
            new StoredAs<>(InsertLimits.class, Limits.class,
                    it -> new Limits(it.partsToDelay(), it.partsToThrow(), it.minFreeBytes(), it.minFreeRatio()),
                    it -> new InsertLimits(Quorum.OFF, Duration.ZERO, it.partsToDelay, it.partsToThrow,
                            it.minFreeBytes, it.minFreeRatio)))
            .withVersion(1);

    private record Limits(int partsToDelay, int partsToThrow, long minFreeBytes, double minFreeRatio) {}

    /**
     * The settings under which a node of another shard writes the rows that an insert sends to it.
     *
     * @param ranges the Kafka offsets that the rows were made from; empty if their parts cannot be repaired by replaying Kafka
     * @param limits the limits of the insert, without the quorum, which the writer requests in a later message
     */
    record Terms(boolean isFromKafka, List<SourceRange> ranges, long maxPartitions, boolean optimize,
            InsertLimits limits) {}

    /**
     * Describes the rows for one table that an inserting node sends to another shard. The rows themselves follow in {@code messageCount}
     * messages.
     */
    record Load(UUID table, String name, List<StoredColumn> columns, String viewPath, int viewVersion,
            String hashText, int messageCount) {
        Load(UUID table, String name, List<StoredColumn> columns, String viewPath, int viewVersion,
                Optional<BlockHash> hash, int messageCount) {
            this(table, name, columns, viewPath, viewVersion, hash.map(BlockHash::toString).orElse(""), messageCount);
        }

        Optional<BlockHash> hash() {
            return Optional.of(hashText).filter(text -> !text.isEmpty()).map(BlockHash::parse);
        }
    }

    record StoredColumn(int id, String type) {
        static List<StoredColumn> of(TableEntry table, Schema schema) {
            Map<String, Integer> ids = table.columns()
                    .stream()
                    .collect(Collectors.toMap(CatalogColumn::name, CatalogColumn::id));
            return schema.fields()
                    .stream()
                    .map(field -> new StoredColumn(Objects.requireNonNull(ids.get(field.name())), field.type().text()))
                    .toList();
        }
    }
}
