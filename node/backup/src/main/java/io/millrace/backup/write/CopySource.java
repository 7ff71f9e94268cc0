package io.millrace.backup.write;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.storage.cut.HeldCuts;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.object.CopyPace;
import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.transfer.ServedFile;
import java.util.function.LongConsumer;

/** Reads this node's files of a cut. A missing or damaged one throws {@link RetriableException}: another node may have it. Any thread. */
final class CopySource {
    static final int BUFFER_BYTES = 256 << 10;

    /** While the node inserts fast. Copying so much takes less than a tenth of a core. */
    private static final long BYTES_PER_CORE_SECOND = 32 << 20;
    /** What opening a part costs, in bytes that could be copied meanwhile. */
    private static final long PART_COST_BYTES = 64 << 10;

    private final ArchiveNode node;
    private final HeldCuts cuts;
    private final CopyPace pace;

    CopySource(ArchiveNode node, HeldCuts cuts) {
        this.node = node;
        this.cuts = cuts;
        this.pace = new CopyPace(node.ticker(),
                () -> node.isInserting().getAsBoolean()
                        ? BYTES_PER_CORE_SECOND * Runtime.getRuntime().availableProcessors()
                        : 0);
    }

    /** Waits if this node must give way to its inserts. All work on backups shares the allowed rate. */
    void giveWay(long bytes) {
        pace.pass(bytes, () -> {});
    }

    void read(String cut, FileRequest.Wanted part, byte[] buffer, FileRequest.Sink to) {
        node.failpoints().reach(BackupFailpoints.BEFORE_PART);
        giveWay(PART_COST_BYTES);
        try (ServedFile served = cuts.open(cut, part.id()); PartFile file = served.open()) {
            if (file.sizeBytes() != part.sizeBytes()) {
                throw damaged(cut, part);
            }
            for (long offset = 0; offset < part.sizeBytes();) {
                int count = file.read(offset, buffer, 0, (int) Math.min(buffer.length, part.sizeBytes() - offset));
                if (count < 0) {
                    throw damaged(cut, part);
                }
                giveWay(count);
                to.write(buffer, count);
                offset += count;
            }
        } catch (CorruptionException e) {
            throw damaged(cut, part);
        }
    }

    /** Reads the parts here, and writes their file. */
    void copy(FileRequest order, ObjectStore store, byte[] buffer, LongConsumer progress) {
        order.write(store, (part, to) -> read(order.cut(), part, buffer, to), progress,
                part -> damaged(order.cut(), part));
    }

    /** Lets the store check the part, so that it is put aside and fetched again. */
    RetriableException damaged(String cut, FileRequest.Wanted part) {
        try (ServedFile served = cuts.open(cut, part.id())) {
            served.verify();
            return new RetriableException("its file was read with a wrong checksum");
        } catch (CorruptionException e) {
            return new RetriableException("its file is damaged: " + e.getMessage(), e);
        }
    }
}
