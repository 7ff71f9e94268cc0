package io.millrace.formats.parquet;

import io.millrace.formats.columnar.ColumnarBytes;
import io.millrace.formats.columnar.FieldCursor;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Reads a list or a record from the levels of the leaves below it. */
final class ParquetGroup extends FieldCursor {
    private static final String DISAGREE = "the fields of a record have different levels";

    private final ParquetChunk[] leaves;
    // The levels of the group itself. Those of a list's elements are one higher.
    private final int definition;
    private final int repetition;

    ParquetGroup(List<FieldCursor> inner, int definition, int repetition) {
        this.leaves = inner.stream()
                .flatMap(cursor -> cursor instanceof ParquetGroup group ? Arrays.stream(group.leaves)
                        : Stream.of((ParquetChunk) cursor))
                .toArray(ParquetChunk[]::new);
        this.definition = definition;
        this.repetition = repetition;
    }

    @Override
    public boolean read(int position) {
        return enter(definition);
    }

    @Override
    public int element(int index) {
        if (index == 0) {
            return enter(definition + 1) ? 0 : END;
        }
        boolean continues = leaves[0].repeatsAbove(repetition);
        for (ParquetChunk leaf : leaves) {
            ColumnarBytes.require(leaf.repeatsAbove(repetition) == continues, DISAGREE);
        }
        return continues ? index : END;
    }

    /** If the level is not reached, skips the one entry that each leaf has for that. */
    private boolean enter(int level) {
        boolean isPresent = leaves[0].reaches(level);
        for (ParquetChunk leaf : leaves) {
            ColumnarBytes.require(leaf.reaches(level) == isPresent, DISAGREE);
            if (!isPresent) {
                leaf.read(0);
            }
        }
        return isPresent;
    }
}
