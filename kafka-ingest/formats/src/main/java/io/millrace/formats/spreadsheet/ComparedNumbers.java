package io.millrace.formats.spreadsheet;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a bounded number of a column's cells, to find those that would become equal as numbers. Equal numbers have the same scale, which
 * counts the digits after the point without the zeros at the end. So each scale has its own room. Owned by one thread.
 */
final class ComparedNumbers {
    private static final int CELLS_OF_A_SCALE = 1000;
    /** Larger scales share the room of this one. */
    private static final int LAST_SCALE = 4;

    private static final class OfScale {
        final Set<String> cells = new LinkedHashSet<>();
        /** The cell with the most digits after the point whose last is a zero. */
        @Nullable
        Excerpt padded;
        int paddedDigits;
        int leastDigits = Integer.MAX_VALUE;
    }

    private final List<OfScale> scales = Stream.generate(OfScale::new).limit(LAST_SCALE + 1).toList();
    /** Such as 1E2. */
    private final Set<String> unusual = new LinkedHashSet<>();

    /** @param digits how many are written after the point */
    void add(ColumnSurvey column, RecordReader record, int digits, int scale) {
        OfScale same = scales.get(Math.min(scale, LAST_SCALE));
        if (same.cells.size() < CELLS_OF_A_SCALE) {
            same.cells.add(record.text(column.cell));
        }
        same.leastDigits = Math.min(same.leastDigits, digits);
        if (digits > scale && digits > same.paddedDigits) {
            same.paddedDigits = digits;
            same.padded = column.excerpt(record);
        }
    }

    void addUnusual(String cell) {
        if (unusual.size() < CELLS_OF_A_SCALE) {
            unusual.add(cell);
        }
    }

    Stream<String> cells() {
        return Stream.concat(scales.stream().flatMap(scale -> scale.cells.stream()), unusual.stream());
    }

    /** A cell that ends in a zero, and may equal one with fewer digits that had no room. */
    Optional<Excerpt> doubtful() {
        return scales.stream()
                .filter(scale -> scale.cells.size() == CELLS_OF_A_SCALE && scale.paddedDigits > scale.leastDigits)
                .flatMap(scale -> Stream.ofNullable(scale.padded))
                .findFirst();
    }
}
