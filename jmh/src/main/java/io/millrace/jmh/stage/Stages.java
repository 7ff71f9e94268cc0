package io.millrace.jmh.stage;

import io.millrace.coordination.log.PartId;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.input.RowDecoder;
import io.millrace.formats.unknown.UnknownField;
import io.millrace.formats.unknown.UnknownFields;
import io.millrace.ingest.settings.NewFieldSettings;
import io.millrace.jmh.workload.Messages;
import io.millrace.jmh.workload.Workload;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.part.RowOrder;
import io.millrace.storage.part.SortKey;
import io.millrace.storage.part.TableLayout;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.time.ZoneOffset;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * What the stages work on: {@value #BLOCKS} blocks' worth of messages, taken in turn, so that neither caches nor branch predictors adapt to
 * them. Owned by one thread.
 */
public final class Stages {
    /** The default {@code kafka_max_block_size}, a little rounded. */
    public static final int BLOCK_ROWS = 65_536;
    /** The id of the table that parts are written for. */
    static final UUID TABLE = new UUID(1, 1);
    static final int BLOCKS = 4;
    /** Smaller blocks, with which every benchmark runs at once and its figures mean nothing: for tests. */
    static final String BLOCK_ROWS_PROPERTY = "millrace.stages.block.rows";

    /** As a consumer does it: one call for each message, and the fields that no column takes are counted. */
    private static final class Decoding {
        private static final String FORMAT = "JSONEachRow";

        private final Schema columns;
        private final RowDecoder decoder;
        private final UnknownFields unknown;

        Decoding(Schema columns) {
            this.columns = columns;
            decoder = InputFormats.decoder(FORMAT, columns, FormatSettings.defaults(ZoneOffset.UTC));
            unknown = NewFieldSettings.DEFAULT.watch(decoder, FORMAT, columns);
        }

        Block decode(Messages from) {
            BlockBuilder builder = new BlockBuilder(columns, from.count());
            byte[] bytes = from.bytes();
            for (int i = 0; i < from.count(); i++) {
                unknown.beginMessage();
                decoder.decode(bytes, from.start(i), from.length(i), builder);
                if (unknown.needsPlace()) {
                    unknown.place(new UnknownField.Origin("events", 0, i, -1));
                }
            }
            var _ = unknown.take();
            return builder.build();
        }
    }

    private final Workload workload;
    private final Schema schema;
    private final TableLayout layout;
    private final List<Messages> messages;
    private final Decoding decoding;
    private final Decoding decodingKey;
    private int next;

    public Stages(Workload workload) {
        this(workload, Integer.getInteger(BLOCK_ROWS_PROPERTY, BLOCK_ROWS));
    }

    /** With other blocks, for tests. */
    Stages(Workload workload, int blockRows) {
        this.workload = workload;
        schema = workload.schema();
        layout = TableLayout.of(schema, workload.sortingKey());
        messages = IntStream.range(0, BLOCKS)
                .mapToObj(i -> Messages.of(workload.events(), (long) i * blockRows, blockRows))
                .toList();
        decoding = new Decoding(schema);
        decodingKey = new Decoding(
                new Schema(schema.fields()
                        .stream()
                        .filter(field -> workload.sortingKey().contains(field.name()))
                        .toList()));
    }

    Workload workload() {
        return workload;
    }

    TableLayout layout() {
        return layout;
    }

    /** Of all blocks. */
    long rowCount() {
        return messages.stream().mapToLong(Messages::count).sum();
    }

    /** The next block's messages. */
    Messages nextMessages() {
        next = (next + 1) % BLOCKS;
        return messages.get(next);
    }

    /** Average size of a message. */
    public double messageBytes() {
        return messages.stream().mapToLong(Messages::sizeBytes).sum() / (double) messages.stream()
                .mapToLong(Messages::count)
                .sum();
    }

    /** Decodes the next block's messages. */
    public Block decode() {
        return decoding.decode(nextMessages());
    }

    /** The same for a table with only the columns of the sorting key. */
    Block decodeKey() {
        return decodingKey.decode(nextMessages());
    }

    /** All blocks, decoded. */
    List<Block> decodeAll() {
        return IntStream.range(0, BLOCKS).mapToObj(_ -> decode()).toList();
    }

    SortKey sortKey(Block block) {
        return SortKey.of(block, workload.sortingKey());
    }

    /** The rows in the order in which a part has them. */
    Block inOrder(Block block) {
        int[] order = RowOrder.sort(sortKey(block), block.rowCount());
        return order == null ? block : block.gather(order, block.rowCount());
    }

    /** A part of {@link #TABLE} that is to be written. */
    PartSpec newPart(long number) {
        return new PartSpec(new PartId(1, number), TABLE, workload.partitionId(), layout, 0, List.of());
    }
}
