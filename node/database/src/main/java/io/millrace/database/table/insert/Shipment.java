package io.millrace.database.table.insert;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.mergetree.InsertLimits;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.quorum.Quorum;
import io.millrace.values.type.Schema;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * What a writer tells the holder of another shard about the rows that follow. The rows of each load come after it, as they are, in
 * messages of {@link ColumnBytes}.
 *
 * @param isPlaced whether placements have chosen the shard for all rows
 */
record Shipment(Terms terms, boolean isPlaced, List<Load> loads) {
    private static final int VERSION = 1;

    /**
     * How the rows are written.
     *
     * @param ranges the messages that they were made of; empty if they cannot be rebuilt from Kafka
     * @param limits without the quorum, which is asked for later
     */
    record Terms(boolean isFromKafka, List<SourceRange> ranges, long maxPartitions, boolean optimize,
            InsertLimits limits) {}

    /** The rows for one table. */
    record Load(UUID table, String name, List<StoredColumn> columns, String viewPath, int viewVersion,
            Optional<BlockHash> hash, int messageCount) {}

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

    byte[] encode() {
        ByteWriter out = new ByteWriter(256);
        out.u8(VERSION);
        out.u8(terms.isFromKafka() ? 1 : 0);
        write(out, terms.ranges(), range -> {
            out.text(range.topicId());
            out.text(range.topic());
            out.i32(range.topicPartition());
            out.i64(range.firstOffset());
            out.i64(range.endOffsetExclusive());
        });
        out.i64(terms.maxPartitions());
        out.u8(terms.optimize() ? 1 : 0);
        out.i32(terms.limits().partsToDelay());
        out.i32(terms.limits().partsToThrow());
        out.i64(terms.limits().minFreeBytes());
        out.i64(Double.doubleToLongBits(terms.limits().minFreeRatio()));
        out.u8(isPlaced ? 1 : 0);
        write(out, loads, load -> {
            out.text(load.table().toString());
            out.text(load.name());
            write(out, load.columns(), column -> {
                out.i32(column.id());
                out.text(column.type());
            });
            out.text(load.viewPath());
            out.i32(load.viewVersion());
            out.text(load.hash().map(BlockHash::toString).orElse(""));
            out.i32(load.messageCount());
        });
        return out.copyBytes();
    }

    private static <T> void write(ByteWriter out, List<T> all, Consumer<T> each) {
        out.i32(all.size());
        all.forEach(each);
    }

    /** @throws CorruptionException it is not what {@link #encode} writes */
    static Shipment decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.u8();
        if (version != VERSION) {
            throw new CorruptionException("rows for a shard have version " + version + ", not " + VERSION);
        }
        Terms terms = new Terms(in.u8() == 1,
                read(in, () -> new SourceRange(in.text(), in.text(), in.i32(), in.i64(), in.i64())), in.i64(),
                in.u8() == 1,
                new InsertLimits(Quorum.OFF, Duration.ZERO, in.i32(), in.i32(), in.i64(),
                        Double.longBitsToDouble(in.i64())));
        Shipment shipment = new Shipment(terms, in.u8() == 1,
                read(in, () -> new Load(UUID.fromString(in.text()), in.text(),
                        read(in, () -> new StoredColumn(in.i32(), in.text())), in.text(), in.i32(),
                        Optional.of(in.text()).filter(hash -> !hash.isEmpty()).map(BlockHash::parse), in.count())));
        in.expectEnd();
        return shipment;
    }

    private static <T> List<T> read(ByteReader in, Supplier<T> each) {
        List<T> all = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            all.add(each.get());
        }
        return all;
    }
}
