package io.millrace.deploy.events;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The producer's record on disk: a heading, then one line of tab-separated {@code partition offset eventIndex crc32c} (the CRC in
 * hexadecimal) per message, in the order of acknowledgement; plain text, so that other tools can read it.
 */
public final class ExpectedFile {
    static final String HEADING = "# millrace expected 1: partition, offset, event index, crc32c";

    private ExpectedFile() {}

    /** Writes a new file; a file of that name is replaced. */
    public static Writer create(Path file) throws IOException {
        BufferedWriter out = Files.newBufferedWriter(file, StandardCharsets.US_ASCII);
        out.write(HEADING);
        out.write('\n');
        return new Writer(out);
    }

    /** Appends lines. Owned by one thread. */
    public static final class Writer implements AutoCloseable {
        private final BufferedWriter out;

        private Writer(BufferedWriter out) {
            this.out = out;
        }

        public void add(Expected expected) throws IOException {
            out.write(Integer.toString(expected.partition()));
            out.write('\t');
            out.write(Long.toString(expected.offset()));
            out.write('\t');
            out.write(Long.toString(expected.eventIndex()));
            out.write('\t');
            String crc = Integer.toHexString(expected.crc32c());
            out.write("00000000", 0, 8 - crc.length());
            out.write(crc);
            out.write('\n');
        }

        @Override
        public void close() throws IOException {
            out.close();
        }
    }
}
