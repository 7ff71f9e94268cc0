package io.millrace.storage.store;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.part.ManifestCodec;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * The store's durable record of one part of one table.
 *
 * @param token       of the insert that prepared the part; empty when it did not start here
 * @param origin      the replica that has the file first; empty while prepared
 * @param changedAtMs when the state last changed, by the wall clock; no guarantee rests on it
 * @param lineage     the sum of a hash of each inserted part that went into this one; the same on every replica
 */
public record PartRecord(UUID tableId, PartFact fact, PartState state, String token, String origin, long changedAtMs,
        long lineage) {
    /** Begins the token of a part that is another one's copy on another disk. It is no insert, even if its level is 0. */
    public static final String RELOCATION_TOKEN_PREFIX = "relocate-";

    private static final String OVERWRITTEN_TOKEN_PREFIX = "overwritten-";
    private static final int MAGIC = 0x5252504D; // "MPRR"
    /** The shortest form, written whenever it can hold the record. */
    private static final int FIRST_VERSION = 1;
    /** Adds the lineage and the state STAND_IN. */
    private static final int SECOND_VERSION = 2;
    /** Adds the data version. Written only for a part that has one. */
    private static final int THIRD_VERSION = 3;
    /** Adds the place. Written only for a cold part. */
    private static final int VERSION = 4;

    /** For a part that was not made of others. */
    public PartRecord(UUID tableId, PartFact fact, PartState state, String token, String origin, long changedAtMs) {
        this(tableId, fact, state, token, origin, changedAtMs, lineageOf(fact.partId()));
    }

    /** The lineage of an inserted part. Sums of it are stored, so it must never change. */
    public static long lineageOf(PartId part) {
        long bits = part.high() * 0x9E3779B97F4A7C15L + part.low() + 1;
        for (int round = 0; round < 3; round++) {
            bits = (bits ^ bits >>> 32) * 0xBF58476D1CE4E5B9L;
        }
        return bits;
    }

    public PartRecord withState(PartState next, long nowMs) {
        return new PartRecord(tableId, fact, next, token, origin, nowMs, lineage);
    }

    public PartRecord withLineage(long next) {
        return new PartRecord(tableId, fact, state, token, origin, changedAtMs, next);
    }

    /** For a stand-in or a hole whose rows the parts up to this block replace together. Its token keeps that. */
    public PartRecord overwritten(long lastBlock) {
        return new PartRecord(tableId, fact, state, OVERWRITTEN_TOKEN_PREFIX + lastBlock, origin, changedAtMs, lineage);
    }

    /** Empty unless it is {@link #overwritten}. */
    public OptionalLong overwrittenUpTo() {
        return token.startsWith(OVERWRITTEN_TOKEN_PREFIX)
                ? OptionalLong.of(Long.parseLong(token.substring(OVERWRITTEN_TOKEN_PREFIX.length())))
                : OptionalLong.empty();
    }

    public PartRecord advancedTo(long dataVersion) {
        return new PartRecord(tableId, fact.advancedTo(dataVersion), state, token, origin, changedAtMs, lineage);
    }

    /** Whether this node made the part by moving another one. */
    public boolean isRelocated() {
        return token.startsWith(RELOCATION_TOKEN_PREFIX);
    }

    /**
     * Whether a move to another disk has made it, or a merge of cold parts. Other parts of its log had its rows before, whatever its level
     * is. Not so for a cold part that comes from a backup, another shard or another table.
     */
    public boolean isMovedCopy() {
        return isRelocated() || (fact.isCold() && fact.level() > 0);
    }

    public PartId partId() {
        return fact.partId();
    }

    /** The record's bytes, with magic, version and checksum; also what a clone of a table's state is made of. */
    public byte[] encode() {
        ByteWriter out = new ByteWriter(256);
        out.i32(MAGIC);
        boolean isFirstVersion = state != PartState.STAND_IN && lineage == lineageOf(partId());
        int version = fact.isCold() ? VERSION
                : fact.dataVersion() != 0 ? THIRD_VERSION : isFirstVersion ? FIRST_VERSION : SECOND_VERSION;
        out.u16(version);
        out.i64(tableId.getMostSignificantBits());
        out.i64(tableId.getLeastSignificantBits());
        out.u8(state.code());
        out.text(token);
        out.text(origin);
        out.i64(changedAtMs);
        out.i64(fact.partId().high());
        out.i64(fact.partId().low());
        out.text(fact.tablePartition());
        out.i64(fact.rowCount());
        out.i64(fact.sizeBytes());
        out.i64(fact.contentChecksum().high());
        out.i64(fact.contentChecksum().low());
        out.text(fact.fileChecksum());
        out.i32(fact.level());
        out.i64(fact.minBlock());
        out.i64(fact.maxBlock());
        out.i32(fact.schemaVersion());
        ManifestCodec.sourceRanges(fact.sourceRanges(), out);
        if (version > FIRST_VERSION) {
            out.i64(lineage);
        }
        if (version > SECOND_VERSION) {
            out.i64(fact.dataVersion());
        }
        fact.cold().ifPresent(place -> {
            out.text(place.disk());
            out.text(place.folder());
        });
        out.appendChecksum();
        return out.copyBytes();
    }

    /** @throws CorruptionException on a wrong magic, version, checksum or layout */
    public static PartRecord decode(byte[] bytes) {
        if (bytes.length < 10) {
            throw new CorruptionException(
                    "part record of " + bytes.length + " bytes; restore the store or clone the replica");
        }
        if (ByteWriter.checksum(bytes, bytes.length - 4) != new ByteReader(bytes, bytes.length - 4, 4).i32()) {
            throw new CorruptionException("part record: wrong checksum; restore the store or clone the replica");
        }
        ByteReader in = new ByteReader(bytes, 0, bytes.length - 4);
        int magic = in.i32();
        int version = in.u16();
        if (magic != MAGIC || version < FIRST_VERSION || version > VERSION) {
            throw new CorruptionException("part record: magic=" + Integer.toHexString(magic) + " version=" + version
                    + ", this program reads up to version " + VERSION);
        }
        UUID tableId = new UUID(in.i64(), in.i64());
        PartState state = PartState.of(in.u8());
        String token = in.text();
        String origin = in.text().intern();
        long changedAtMs = in.i64();
        PartFact fact;
        try {
            fact = new PartFact(new PartId(in.i64(), in.i64()), in.text(), in.i64(), in.i64(),
                    new ContentChecksum(in.i64(), in
                            .i64()),
                    in.text(), in.i32(), in.i64(), in.i64(), in.i32(), ManifestCodec.sourceRanges(in));
        } catch (IllegalArgumentException e) {
            throw new CorruptionException("part record is invalid: " + e.getMessage(), e);
        }
        long lineage = version == FIRST_VERSION ? lineageOf(fact.partId()) : in.i64();
        if (version > SECOND_VERSION) {
            fact = fact.advancedTo(in.i64());
        }
        if (version > THIRD_VERSION) {
            fact = fact.placed(Optional.of(new ColdPlace(in.text(), in.text())));
        }
        in.expectEnd();
        return new PartRecord(tableId, fact, state, token, origin, changedAtMs, lineage);
    }
}
