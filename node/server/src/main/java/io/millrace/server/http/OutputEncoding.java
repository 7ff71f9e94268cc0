package io.millrace.server.http;

import io.millrace.formats.layout.OutputStatistics;
import io.millrace.values.type.Block;
import java.io.IOException;
import java.io.OutputStream;

/** Writes one result in one format. Owned by one thread. Calls come in the order begin, block any number of times, end. */
public interface OutputEncoding {

    /** For X-ClickHouse-Format; printable. */
    String formatName();

    /** With charset, as ClickHouse sends it. */
    String contentType();

    void begin(OutputStream out) throws IOException;

    void block(Block block, OutputStream out) throws IOException;

    void end(OutputStatistics statistics, OutputStream out) throws IOException;
}
