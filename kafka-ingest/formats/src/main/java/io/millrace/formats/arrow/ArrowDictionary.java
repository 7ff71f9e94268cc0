package io.millrace.formats.arrow;

import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.FieldCursor;
import java.util.ArrayList;
import java.util.List;

/** The entries of one dictionary. A later message may add to them or replace them. */
final class ArrowDictionary {
    private record Piece(long firstIndex, ArrowVector entries, ArrowBatch batch) {}

    private final ArrowField field;
    private final List<Piece> pieces = new ArrayList<>();
    private long count;

    ArrowDictionary(ArrowField field) {
        this.field = field.withoutDictionary();
    }

    void load(ArrowBatch batch, boolean isDelta) {
        if (!isDelta) {
            pieces.forEach(piece -> piece.batch().release());
            pieces.clear();
            count = 0;
        }
        pieces.add(new Piece(count, batch.vectors(List.of(field)).getFirst(), batch));
        count += pieces.getLast().entries().count();
    }

    /** Returns false if the entry is NULL. */
    boolean copy(long index, FieldCursor to) {
        ColumnarBytes.require(index >= 0 && index < count, "an index is outside its dictionary");
        int low = 0;
        int high = pieces.size();
        while (high - low > 1) {
            int middle = (low + high) >>> 1;
            if (pieces.get(middle).firstIndex() <= index) {
                low = middle;
            } else {
                high = middle;
            }
        }
        Piece piece = pieces.get(low);
        FieldCursor entry = piece.entries().open(List.of());
        boolean isPresent = entry.read((int) (index - piece.firstIndex()));
        to.bits = entry.bits;
        to.bytes = entry.bytes;
        to.from = entry.from;
        to.length = entry.length;
        return isPresent;
    }
}
