package io.millrace.storage.part;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes one projection for one part, piece by piece. Owned by one thread. */
final class ProjectionChunks extends IndexChunks {

    /** What the pieces of all projections of one part hold together, besides the last step. */
    static final long PIECE_BYTES = 16 << 20;
    /** A piece may always have this fraction of its size, so that few groups are not written again and again. */
    private static final int UNCOUNTED_PART = 16;
    /** A granule is added in several steps if the empty states of its groups could take more than this. */
    private static final long STEP_BYTES = 4 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(ProjectionChunks.class);

    private final ProjectionRecipe recipe;
    private final List<Field> fields;
    private final int rowsId;
    private final long pieceBytes;
    private final int stepRows;
    private final PartScratch scratch;
    private final Allowance memory;
    private final List<Integer> pieceRows = new ArrayList<>();
    /** By the position of their column. */
    private final Map<Integer, GranuleStatistics> bounds = new HashMap<>();
    private final long[] valueBytes;
    private ProjectionRecipe.@Nullable Piece open;
    private @Nullable String failure;
    private long encodedBytes;
    private long heldBytes;

    /**
     * @param rowsId the manifest and the bounds take the next one
     * @param memory counts the open piece, which ends early when there is no more
     */
    ProjectionChunks(ProjectionRecipe recipe, int rowsId, long pieceBytes, PartScratch scratch, Allowance memory) {
        this.recipe = recipe;
        this.fields = recipe.schema().fields();
        this.rowsId = rowsId;
        this.pieceBytes = pieceBytes;
        this.stepRows = Math.clamp(STEP_BYTES / Math.max(1, recipe.emptyStateBytes()), 1, PartLayout.GRANULE_ROWS);
        this.scratch = scratch;
        this.memory = memory;
        this.valueBytes = new long[fields.size()];
        for (int c = 0; c < fields.size(); c++) {
            if (GranuleStatistics.isKept(fields.get(c).type(), c < recipe.keyCount())) {
                bounds.put(c, new GranuleStatistics(fields.get(c).type(), 1));
            }
        }
    }

    @Override
    List<TableColumn> sources() {
        return recipe.sources();
    }

    @Override
    void add(Block granule, GranuleWriter.Chunks to) {
        for (int from = 0; from < granule.rowCount(); from += stepRows) {
            Block rows = granule.slice(from, Math.min(granule.rowCount(), from + stepRows));
            attempt(() -> step(rows, to));
        }
    }

    private void step(Block rows, GranuleWriter.Chunks to) {
        ProjectionRecipe.Piece piece = open == null ? recipe.newPiece() : open;
        open = piece;
        piece.add(rows);
        long sizeBytes = piece.sizeBytes();
        if (sizeBytes >= pieceBytes || !tryHold(sizeBytes)) {
            endPiece(to);
        }
    }

    private boolean tryHold(long sizeBytes) {
        if (sizeBytes <= Math.max(heldBytes, pieceBytes / UNCOUNTED_PART)) {
            return true;
        }
        boolean isHeld = memory.tryHold(sizeBytes - heldBytes);
        heldBytes = isHeld ? sizeBytes : heldBytes;
        return isHeld;
    }

    private void dropPiece() {
        open = null;
        memory.hold(-heldBytes);
        heldBytes = 0;
    }

    /** A projection is only a shortcut: where a value makes it fail, queries read the rows of the part instead. */
    private void attempt(Runnable work) {
        if (failure != null) {
            return;
        }
        try {
            Allowance.leaving(_ -> 0, () -> {
                work.run();
                return this;
            });
        } catch (UserException e) {
            if (e.isOfStatement()) {
                throw e;
            }
            LOG.warn("A part goes without projection {}: {}", recipe.name(), e.getMessage());
            failure = e.code() + ": " + e.getMessage();
            dropPiece();
        }
    }

    private void endPiece(GranuleWriter.Chunks to) {
        if (open != null && open.rowCount() > 0) {
            write(open, to);
        }
        dropPiece();
    }

    private void write(ProjectionRecipe.Piece piece, GranuleWriter.Chunks to) {
        int rowCount = piece.rowCount();
        List<Field> keyFields = fields.subList(0, recipe.keyCount());
        List<Column> keys = IntStream.range(0, keyFields.size()).mapToObj(piece::copyColumn).toList();
        int[] order = RowOrder.sort(new SortKey(keyFields.stream().map(Field::name).toList(),
                keyFields.stream().map(Field::type).toList(), keys), rowCount);
        for (int c = 0; c < fields.size(); c++) {
            int position = c;
            Allowance.leaving(_ -> 0, () -> {
                write(position, position < keys.size() ? keys.get(position) : piece.copyColumn(position), order, to);
                return this;
            });
        }
        pieceRows.add(rowCount);
    }

    private void write(int position, Column values, int @Nullable [] order, GranuleWriter.Chunks to) {
        GranuleStatistics statistics = bounds.get(position);
        for (int from = 0; from < values.rowCount(); from += ProjectionManifest.GRANULE_ROWS) {
            int count = Math.min(ProjectionManifest.GRANULE_ROWS, values.rowCount() - from);
            Column granule = order == null ? GranuleRows.orConstant(values.slice(from, from + count))
                    : scratch.rows().gather(values, order, from, count);
            if (statistics != null) {
                statistics.add(granule);
            }
            valueBytes[position] += ColumnChunks.sizeBytes(granule);
            encode(rowsId, granule, to);
        }
    }

    private void encode(int columnId, Column values, GranuleWriter.Chunks to) {
        ByteWriter chunk = scratch.chunk();
        chunk.reset();
        scratch.encoder().encode(values, chunk);
        encodedBytes += chunk.length();
        to.add(columnId, chunk.bytes(), chunk.length());
    }

    @Override
    IndexDirectory.Listed finish(GranuleWriter.Chunks to) {
        attempt(() -> endPiece(to));
        boolean hasBounds = failure == null && !pieceRows.isEmpty();
        List<ProjectionManifest.Stored> columns = IntStream.range(0, fields.size())
                .mapToObj(c -> new ProjectionManifest.Stored(fields.get(c).name(), valueBytes[c],
                        hasBounds && bounds.containsKey(c)))
                .toList();
        byte[] manifest = (failure == null ? new ProjectionManifest("", pieceRows, columns)
                : ProjectionManifest.failed(failure)).encode();
        to.add(rowsId + 1, manifest, manifest.length);
        for (int c = 0; hasBounds && c < fields.size(); c++) {
            GranuleStatistics statistics = bounds.get(c);
            if (statistics != null) {
                encode(rowsId + 1, statistics.min(), to);
                encode(rowsId + 1, statistics.max(), to);
            }
        }
        return new IndexDirectory.Listed(IndexDirectory.signatureOf(recipe), rowsId, encodedBytes + manifest.length);
    }
}
