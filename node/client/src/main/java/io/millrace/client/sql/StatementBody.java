package io.millrace.client.sql;

import com.github.luben.zstd.Zstd;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * What a request carries of a statement.
 *
 * @param bytes called again when the statement has to be sent again
 * @param parameters of the URL
 */
record StatementBody(Supplier<InputStream> bytes, Map<String, String> parameters, Map<String, String> headers) {
    static final String ENCODING = "Content-Encoding";
    private static final int FRAME_BYTES = 1 << 20;

    static StatementBody of(String statement) {
        return new StatementBody(() -> streamOf(statement), Map.of(), Map.of());
    }

    static StatementBody of(String insert, InputStream data) {
        return new StatementBody(() -> new SequenceInputStream(streamOf(insert + "\n"), data), Map.of(), Map.of());
    }

    static InputStream streamOf(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Asks for an answer in zstd, and is in zstd itself unless it is compressed already. */
    StatementBody compressed() {
        Map<String, String> more = new HashMap<>(headers);
        more.put("Accept-Encoding", "zstd");
        if (!headers.getOrDefault(ENCODING, "identity").equals("identity")) {
            return new StatementBody(bytes, parameters, more);
        }
        more.put(ENCODING, "zstd");
        return new StatementBody(() -> new Frames(bytes.get()), parameters, more);
    }

    /** Compresses as it is read. */
    private static final class Frames extends InputStream {
        private final InputStream plain;
        private InputStream frame = InputStream.nullInputStream();

        Frames(InputStream plain) {
            this.plain = plain;
        }

        private InputStream frame() throws IOException {
            if (frame.available() == 0) {
                byte[] next = plain.readNBytes(FRAME_BYTES);
                frame = new ByteArrayInputStream(next.length == 0 ? next : Zstd.compress(next, 1));
            }
            return frame;
        }

        @Override
        public int read() throws IOException {
            return frame().read();
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            return frame().read(target, from, length);
        }

        @Override
        public void close() throws IOException {
            plain.close();
        }
    }
}
