package io.millrace.coordination.log;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * What the log says of one part.
 *
 * @param tablePartition the id of the PARTITION BY value
 * @param sizeBytes      size of the part's file
 * @param fileChecksum   checksum of the file's bytes, as the part's writer prints it
 * @param level          0 for an inserted part, one more than its highest source for a merged one
 * @param minBlock       lowest block number; {@link #OWN_LOG_INDEX} until the entry has its place
 * @param maxBlock       highest block number; likewise
 * @param sourceRanges   the messages it was made of; empty when it does not come from Kafka
 * @param dataVersion    the id of the last mutation that it has had, or 0; see {@link #mutatedUpTo}
 * @param cold           where its file lies; empty when each replica has the file on its own disk
 */
public record PartFact(PartId partId, String tablePartition, long rowCount, long sizeBytes,
        ContentChecksum contentChecksum, String fileChecksum, int level, long minBlock, long maxBlock,
        int schemaVersion, List<SourceRange> sourceRanges, long dataVersion, Optional<ColdPlace> cold) {
    /** Stands for the log index of the entry that adds the part, which nobody knows before it is written. */
    public static final long OWN_LOG_INDEX = -1;

    public PartFact {
        Objects.requireNonNull(partId, "partId");
        tablePartition = Objects.requireNonNull(tablePartition, "tablePartition").intern();
        Objects.requireNonNull(contentChecksum, "contentChecksum");
        Objects.requireNonNull(fileChecksum, "fileChecksum");
        Objects.requireNonNull(cold, "cold");
        sourceRanges = List.copyOf(sourceRanges);
        boolean blocksFit = minBlock == OWN_LOG_INDEX ? maxBlock == OWN_LOG_INDEX
                : minBlock >= 0 && minBlock <= maxBlock;
        if (rowCount < 0 || sizeBytes < 0 || level < 0 || schemaVersion < 0 || !blocksFit) {
            throw new IllegalArgumentException("part=" + partId + " rows=" + rowCount + " sizeBytes=" + sizeBytes
                    + " level=" + level + " schemaVersion=" + schemaVersion + " blocks=[" + minBlock + ", " + maxBlock
                    + "]");
        }
    }

    /** Of a part that is not cold. */
    public PartFact(PartId partId, String tablePartition, long rowCount, long sizeBytes,
            ContentChecksum contentChecksum, String fileChecksum, int level, long minBlock, long maxBlock,
            int schemaVersion, List<SourceRange> sourceRanges, long dataVersion) {
        this(partId, tablePartition, rowCount, sizeBytes, contentChecksum, fileChecksum, level, minBlock, maxBlock,
                schemaVersion, sourceRanges, dataVersion, Optional.empty());
    }

    /** Of a part that is not cold and has had no mutation. */
    public PartFact(PartId partId, String tablePartition, long rowCount, long sizeBytes,
            ContentChecksum contentChecksum, String fileChecksum, int level, long minBlock, long maxBlock,
            int schemaVersion, List<SourceRange> sourceRanges) {
        this(partId, tablePartition, rowCount, sizeBytes, contentChecksum, fileChecksum, level, minBlock, maxBlock,
                schemaVersion, sourceRanges, 0);
    }

    /** A part just written from a block: level 0, block number its own log index. */
    public static PartFact inserted(PartId partId, String tablePartition, long rowCount, long sizeBytes,
            ContentChecksum contentChecksum, String fileChecksum, int schemaVersion, List<SourceRange> sourceRanges) {
        return new PartFact(partId, tablePartition, rowCount, sizeBytes, contentChecksum, fileChecksum, 0,
                OWN_LOG_INDEX, OWN_LOG_INDEX, schemaVersion, sourceRanges);
    }

    /** This fact, with the log index in the place of {@link #OWN_LOG_INDEX}. */
    public PartFact at(long logIndex) {
        return minBlock != OWN_LOG_INDEX ? this
                : new PartFact(partId, tablePartition, rowCount, sizeBytes, contentChecksum, fileChecksum, level,
                        logIndex, logIndex, schemaVersion, sourceRanges, dataVersion, cold);
    }

    /** This fact, with another place. Only for a part that no log names yet, or to describe a copy of its file. */
    public PartFact placed(Optional<ColdPlace> place) {
        return new PartFact(partId, tablePartition, rowCount, sizeBytes, contentChecksum, fileChecksum, level, minBlock,
                maxBlock, schemaVersion, sourceRanges, dataVersion, place);
    }

    public boolean isCold() {
        return cold.isPresent();
    }

    /** Empty for the local disk. */
    public Optional<String> coldDisk() {
        return cold.map(ColdPlace::disk);
    }

    /** What it takes of each replica's disk. The tail of a cold part is too small to count. */
    public long localBytes() {
        return isCold() ? 0 : sizeBytes;
    }

    /** The part's name as ClickHouse writes it: {@code <partition>_<min>_<max>_<level>}. */
    public String name() {
        return tablePartition + "_" + minBlock + "_" + maxBlock + "_" + level;
    }

    /** No mutation up to this log index is pending for the part. */
    public long mutatedUpTo() {
        return Math.max(dataVersion, maxBlock);
    }

    /** This fact, with at least that data version. */
    public PartFact advancedTo(long version) {
        return version <= mutatedUpTo() ? this
                : new PartFact(partId, tablePartition, rowCount, sizeBytes, contentChecksum, fileChecksum, level,
                        minBlock, maxBlock, schemaVersion, sourceRanges, version, cold);
    }
}
