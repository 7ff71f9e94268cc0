package io.millrace.storage.part;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.values.column.Column;
import io.millrace.values.column.Shape;
import io.millrace.values.type.DataType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.dynamic.PathSource;
import io.millrace.values.type.string.StringType;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads columns of one part, granule by granule. Owned by one thread. */
public final class PartReader {
    private final PartManifest manifest;
    private final ChunkSource source;
    private final UnaryOperator<CorruptionException> damage;
    private final ChunkDecoder decoder;
    private @Nullable ContentCheck check;

    public PartReader(PartManifest manifest, ChunkSource source) {
        this(manifest, source, e -> e, new ChunkDecoder());
    }

    /** @param damage called for all damage that is found; what it returns is thrown */
    public PartReader(PartManifest manifest, ChunkSource source, UnaryOperator<CorruptionException> damage,
            ChunkDecoder decoder) {
        this.decoder = decoder;
        this.manifest = manifest;
        this.source = source;
        this.damage = damage;
    }

    /** From now on {@link #read} gives its values to the check, which several readers of one part may share in turn. Returns this. */
    public PartReader checkedBy(ContentCheck shared) {
        check = shared;
        return this;
    }

    public PartManifest manifest() {
        return manifest;
    }

    /**
     * One granule of a column, in the type that the part was written with.
     *
     * @throws CorruptionException when the chunk is missing or damaged
     */
    public Column read(int columnId, int granule) {
        Column values = read(columnId, granule, false);
        if (check != null) {
            ManifestColumn column = require(columnId);
            // A mutation skips a granule of which it keeps no row. The checksum covers that one too.
            for (int next = check.nextGranule(column); next <= granule; next++) {
                addTo(check, column, next == granule ? values : read(columnId, next, false));
            }
        }
        return values;
    }

    private void addTo(ContentCheck all, ManifestColumn column, Column values) {
        try {
            all.add(manifest, column, values);
        } catch (CorruptionException e) {
            throw damage.apply(e);
        }
    }

    /** Reads the granules that were skipped at the end of a column, so that the check reaches its verdict on all that it has got. */
    public void finishCheck() {
        for (ManifestColumn column : manifest.columns()) {
            int next = Objects.requireNonNull(check).nextGranule(column);
            if (next > 0 && next < manifest.granuleCount()) {
                var _ = read(column.id(), manifest.granuleCount() - 1);
            }
        }
    }

    /** As {@link #read}, but plain strings that were written with a dictionary keep it. */
    public Column readCoded(int columnId, int granule) {
        return read(columnId, granule, true);
    }

    private Column read(int columnId, int granule, boolean keepsCodes) {
        ManifestColumn column = require(columnId);
        DataType type = column.type();
        if (type instanceof JsonType) {
            return readPaths(columnId, granule).objectsWith(new byte[0]);
        }
        int rowCount = manifest.granuleRows(granule);
        try {
            byte[] chunk = source.chunk(manifest.partId(), columnId, granule);
            if (type == StringType.STRING && TextChunk.isOne(chunk)) {
                return decoder.decodeText(chunk,
                        source.chunk(manifest.partId(), columnId, granule, TextChunk.BYTES_STREAM), rowCount);
            }
            return keepsCodes ? decoder.decodeCoded(type, chunk, rowCount) : decoder.decode(type, chunk, rowCount);
        } catch (CorruptionException e) {
            throw damaged(column, granule, e);
        }
    }

    /**
     * Some rows of what {@link #readCoded} gives. It decodes little more than these.
     *
     * @param rows places in the granule, ascending
     * @throws CorruptionException when the chunk is missing or damaged
     */
    public Column readRows(int columnId, int granule, int[] rows) {
        ManifestColumn column = require(columnId);
        if (column.type() instanceof JsonType) {
            return read(columnId, granule, false).gather(rows, rows.length);
        }
        int rowCount = manifest.granuleRows(granule);
        return fromChunk(column, granule, chunk -> column.type() == StringType.STRING && TextChunk.isOne(chunk)
                ? decoder.decodeTextRows(chunk,
                        source.chunk(manifest.partId(), columnId, granule, TextChunk.BYTES_STREAM), rowCount, rows)
                : decoder.decodeRows(column.type(), chunk, rowCount, rows));
    }

    /** The lengths of a column of the type String, as 4-byte integers. It reads the strings only if they are in the same chunk. */
    public Column readLengths(int columnId, int granule) {
        return fromChunk(require(columnId), granule,
                chunk -> decoder.decodeLengths(chunk, manifest.granuleRows(granule)));
    }

    /**
     * One granule of a JSON column. Paths that are stored apart are read when they are asked for, with this reader's decoder.
     *
     * @throws CorruptionException when a chunk or stream is missing or damaged; also from the result
     */
    public PathSource readPaths(int columnId, int granule) {
        return readPaths(columnId, granule, _ -> {});
    }

    /** @param beforeStream is called for each stream that is about to be read; the chunk itself is stream 0 */
    public PathSource readPaths(int columnId, int granule, IntConsumer beforeStream) {
        ManifestColumn column = require(columnId);
        int rowCount = manifest.granuleRows(granule);
        SplitChunk.Streams streams = new SplitChunk.Streams() {
            @Override
            public <T> T read(int stream, Function<byte[], T> use) {
                beforeStream.accept(stream);
                return fromStream(column, granule, stream, use);
            }
        };
        beforeStream.accept(0);
        return fromChunk(column, granule,
                chunk -> column.type() instanceof JsonType json && SplitChunk.isOne(chunk)
                        ? new SplitChunk(json, rowCount, chunk, streams, decoder)
                        : PathSource.of(decoder.decode(column.type(), chunk, rowCount)));
    }

    /**
     * Searches a granule of integers without decoding it. False only if no row has the value.
     *
     * @throws CorruptionException when the chunk is missing or damaged
     */
    public boolean mayContain(int columnId, int granule, long value) {
        ManifestColumn column = require(columnId);
        return !(column.type().shape() instanceof Shape.OfInteger shape) || fromChunk(column, granule,
                chunk -> IntCodec.mayContain(new ByteReader(chunk), manifest.granuleRows(granule), shape.widthBytes(),
                        value));
    }

    private <T> T fromChunk(ManifestColumn column, int granule, Function<byte[], T> use) {
        return fromStream(column, granule, 0, use);
    }

    private <T> T fromStream(ManifestColumn column, int granule, int stream, Function<byte[], T> use) {
        try {
            return use.apply(source.chunk(manifest.partId(), column.id(), granule, stream));
        } catch (CorruptionException e) {
            throw damaged(column, granule, e);
        }
    }

    private CorruptionException damaged(ManifestColumn column, int granule, CorruptionException cause) {
        return damage.apply(new CorruptionException("part=" + manifest.partId() + " column=" + column.name()
                + " granule=" + granule + ": " + cause.getMessage(), cause));
    }

    private ManifestColumn require(int columnId) {
        ManifestColumn column = manifest.column(columnId);
        if (column == null) {
            throw new IllegalArgumentException("part=" + manifest.partId() + " has no column id=" + columnId);
        }
        return column;
    }

    /**
     * Reads everything and compares it with the manifest.
     *
     * @throws CorruptionException when a column's content is not what its checksum says
     */
    public void verify() {
        ContentHash content = new ContentHash();
        for (ManifestColumn column : manifest.columns()) {
            ColumnHash hash = new ColumnHash();
            for (int granule = 0; granule < manifest.granuleCount(); granule++) {
                hash.update(read(column.id(), granule));
            }
            ContentChecksum actual = hash.finish();
            try {
                ContentCheck.require(manifest, column, actual);
            } catch (CorruptionException e) {
                throw damage.apply(e);
            }
            content.add(column.type(), actual);
        }
        ContentChecksum actual = content.finish(manifest.rowCount());
        if (!actual.equals(manifest.contentChecksum())) {
            throw damage.apply(new CorruptionException("part=" + manifest.partId() + ": content checksum expected="
                    + manifest.contentChecksum() + " actual=" + actual + "; fetch or restore the part"));
        }
    }
}
