package io.millrace.formats.avro;

/** One way to frame Avro rows. After a {@link ParseFailure} the call may be repeated with more bytes. Owned by one thread. */
public interface AvroRows {
    int END = -1;

    /** Begins a message; returns the position for the first {@link #readRow}. */
    int begin(byte[] b, int p, int end);

    /**
     * Appends one row; returns the next position, or {@link #END}.
     *
     * @param mayContinue whether more bytes may come behind {@code end}
     */
    int readRow(byte[] b, int p, int end, boolean mayContinue);

    static AvroRows container(AvroColumns columns) {
        return new ContainerRows(columns);
    }
}
