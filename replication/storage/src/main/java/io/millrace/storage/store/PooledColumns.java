package io.millrace.storage.store;

import io.millrace.coordination.thread.ThreadPool;
import io.millrace.storage.part.ColumnCodec;
import io.millrace.storage.part.ManifestColumn;
import io.millrace.storage.part.PartScratch;
import io.millrace.storage.part.PartWriter;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.sst.BlockStorer;
import io.millrace.storage.sst.DataBlocks;
import io.millrace.storage.sst.SstSink;
import io.millrace.storage.sst.StoredBlock;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Encodes and compresses the columns of one part on the node's pool. Their blocks wait in memory, and go to the file in order. */
record PooledColumns(PartStore store, Map<Integer, ColumnCodec> codecs, SstSink file) implements PartWriter.AllColumns {
    /** For less, handing it to other threads does not pay. */
    private static final long LEAST_BYTES = 1 << 20;

    private record Encoded(ManifestColumn column, List<StoredBlock> blocks) {}

    /** @param rowCount how many of the block's rows the part gets */
    static boolean pays(ThreadPool pool, Block block, int rowCount) {
        return pool.threadCount() > 0 && (double) block.sizeBytes() * rowCount / block.rowCount() >= LEAST_BYTES;
    }

    @Override
    public List<ManifestColumn> write(List<TableColumn> columns, PartWriter.OneColumn writer) {
        List<Encoded> all = store.pool().map(columns.size(), i -> encode(columns.get(i), writer));
        all.forEach(each -> each.blocks().forEach(file::putBlock));
        return all.stream().map(Encoded::column).toList();
    }

    private Encoded encode(TableColumn column, PartWriter.OneColumn writer) {
        List<StoredBlock> blocks = new ArrayList<>();
        Consumer<StoredBlock> kept = block -> blocks.add(block.copy());
        DataBlocks packer = new DataBlocks(codecs, new BlockStorer());
        PartScratch scratch = store.takeScratch();
        scratch.splitJson(true);
        ManifestColumn written = writer.write(column, (key, value, length) -> packer.put(key, value, length, kept),
                scratch);
        store.giveBack(scratch);
        packer.flush(kept);
        return new Encoded(written, blocks);
    }
}
