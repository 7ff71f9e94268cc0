package io.millrace.formats.columnar;

import java.util.List;

/** The batches of one input. Owned by one thread. */
public interface ColumnarFile {
    /** Reads only the schema. Call it instead of all other methods. */
    List<? extends FieldOutline> readOutline();

    /** Moves to the next batch and returns its number of rows, or -1 at the end. */
    int nextBatch();

    List<? extends ColumnarField> fields();

    /** The part of the input that is being read, for errors. */
    String place();
}
