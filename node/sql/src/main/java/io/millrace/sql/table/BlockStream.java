package io.millrace.sql.table;

import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Blocks of one schema, pulled. Used by one thread; whoever opened it closes it. */
public interface BlockStream extends AutoCloseable {
    Schema schema();

    /** The next block with at least one row, or null at the end. */
    @Nullable
    Block next();

    @Override
    void close();

    /** Blocks that are there already. Empty ones are skipped. */
    static BlockStream of(Schema schema, List<Block> blocks) {
        Iterator<Block> rest = blocks.iterator();
        return of(schema, () -> rest.hasNext() ? rest.next() : null, () -> {});
    }

    /** @param source gives null at the end. Its empty blocks are skipped */
    static BlockStream of(Schema schema, Supplier<@Nullable Block> source, Runnable onClose) {
        return new BlockStream() {
            @Override
            public Schema schema() {
                return schema;
            }

            @Override
            public @Nullable Block next() {
                Block block = source.get();
                while (block != null && block.rowCount() == 0) {
                    block = source.get();
                }
                return block;
            }

            @Override
            public void close() {
                onClose.run();
            }
        };
    }

    /** The blocks of a stream, and then one more. Takes ownership of the stream. */
    static BlockStream followedBy(BlockStream first, Block last) {
        Iterator<Block> rest = List.of(last).iterator();
        return of(first.schema(), () -> {
            Block block = rest.hasNext() ? first.next() : null;
            return block == null && rest.hasNext() ? rest.next() : block;
        }, first::close);
    }

    /** A scan of a table whose rows are these blocks. There is at least one, and all have one schema. */
    static BlockStream scanning(List<Block> blocks, ScanRequest request, QueryContext context) {
        Schema all = blocks.getFirst().schema();
        Schema schema = new Schema(request.columns().stream().map(all::field).toList());
        blocks.forEach(rows -> context.addRead(rows.rowCount(), rows.sizeBytes()));
        return of(schema, blocks.stream()
                .map(rows -> new Block(schema, request.columns().stream().map(rows::column).toList(), rows.rowCount()))
                .toList());
    }
}
