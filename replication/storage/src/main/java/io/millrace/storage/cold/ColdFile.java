package io.millrace.storage.cold;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.PartBytes;
import io.millrace.storage.medium.PartChunks;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.medium.PartInput;
import io.millrace.storage.sst.SstIndex;
import io.millrace.storage.sst.SstPairs;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The file of a cold part. An object that is missing, damaged or unreachable gives a {@link UserException} with S3_ERROR. Only a damaged
 * copy of the tail gives a {@link CorruptionException}. For any thread.
 */
public final class ColdFile implements PartBytes {
    private final ColdDisk disk;
    private final String key;
    private final PartId part;
    private final long sizeBytes;
    private final Supplier<byte[]> keptTail;
    private volatile Supplier<String> subject;
    /** Finds the index while a reader has it, so that a merge whose indexes overfill their cache does not read one for each chunk. */
    private volatile WeakReference<SstIndex> latestIndex = new WeakReference<>(null);

    ColdFile(ColdDisk disk, String key, PartId part, long sizeBytes, Supplier<byte[]> keptTail) {
        this.disk = disk;
        this.key = key;
        this.part = part;
        this.sizeBytes = sizeBytes;
        this.keptTail = keptTail;
        this.subject = () -> "part " + part;
    }

    public ColdDisk disk() {
        return disk;
    }

    public String key() {
        return key;
    }

    PartId part() {
        return part;
    }

    long sizeBytes() {
        return sizeBytes;
    }

    /** How errors name the part, such as {@code part all_1_1_0 of table t}. */
    public void nameAs(Supplier<String> words) {
        subject = words;
    }

    DiskBlocks blocks() {
        return disk.blocks();
    }

    SstIndex index() {
        SstIndex index = blocks().findIndex(part);
        if (index == null) {
            index = latestIndex.get();
        }
        if (index == null) {
            index = SstIndex.read(part, keptTail.get(), sizeBytes);
            latestIndex = new WeakReference<>(index);
            blocks().keepIndex(part, index);
        }
        return index;
    }

    /** What no {@link ReadAhead} has announced is read without the cache, unless it belongs to an index or a projection. */
    @Override
    public byte @Nullable [] chunk(int columnId, int granule, int stream) {
        return chunk(index(), columnId, granule, stream);
    }

    @Override
    public PartChunks forOneReader() {
        return new PartChunks() {
            private @Nullable SstIndex held;

            @Override
            public byte @Nullable [] chunk(int columnId, int granule, int stream) {
                if (held == null) {
                    held = index();
                }
                return ColdFile.this.chunk(held, columnId, granule, stream);
            }
        };
    }

    private byte @Nullable [] chunk(SstIndex index, int columnId, int granule, int stream) {
        long rank = SstPairs.rank(columnId, granule, stream);
        int block = index.blockOf(rank);
        return block == index.blockCount() ? null : blocks().read(this, index, block, columnId).find(rank);
    }

    /** By the index alone, which does not show the streams of a column that shares one block with the next. */
    @Override
    public boolean hasStreams(int columnId) {
        SstIndex index = index();
        int first = index.blockOf(SstPairs.rank(columnId, 0, 1));
        return first < index.blockOf(SstPairs.rank(columnId + 1, 0, 0)) && (index.lastRank(first) & 0xFFFF) > 0;
    }

    SstPairs fromTail(SstIndex index, int block) {
        byte[] tail = keptTail.get();
        long from = index.offset(block) - (sizeBytes - tail.length);
        if (from < 0) {
            throw new CorruptionException("the tail of part " + part + " lacks its first " + -from + " bytes");
        }
        return index.decode(block, tail, (int) from);
    }

    /** Reads from the object store itself. */
    byte[] read(long offset, int lengthBytes) {
        try {
            return disk.line().read(key, offset, lengthBytes);
        } catch (UserException e) {
            throw named(e);
        }
    }

    UserException named(UserException failure) {
        return failure.code() == ErrorCode.S3_ERROR ? failure(String.valueOf(failure.getMessage()), failure) : failure;
    }

    /** The error for bytes that are not what they must be. */
    public UserException damaged(CorruptionException cause) {
        return failure("it is damaged: " + cause.getMessage(), cause);
    }

    private UserException failure(String reason, Exception cause) {
        return new UserException(ErrorCode.S3_ERROR,
                "Cannot read " + subject.get() + " from disk '" + disk.name() + "', key " + key + ": " + reason, cause);
    }

    @Override
    public long[] blockBytes(List<Integer> columnIds) {
        return index().blockBytes(columnIds);
    }

    /** Bypasses the cache. */
    @Override
    public PartFile openFile() {
        return new ColdPartFile(this);
    }

    /** Bypasses the cache. */
    @Override
    public PartInput openPairs() {
        return new ColdInput(this);
    }

    @Override
    public Optional<Path> path() {
        return Optional.empty();
    }

    /** Says that the part is removed from this node, so that the cache need not keep it. */
    public void discard() {
        blocks().drop(part);
    }
}
