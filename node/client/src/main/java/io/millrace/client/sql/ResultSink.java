package io.millrace.client.sql;

import java.io.IOException;
import java.io.OutputStream;

/** Where the bytes of one result go. Owned by the thread that runs the statement. */
abstract class ResultSink extends OutputStream {
    @Override
    public final void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public abstract void write(byte[] bytes, int from, int count) throws IOException;
}
