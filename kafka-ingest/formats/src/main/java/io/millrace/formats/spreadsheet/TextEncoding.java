package io.millrace.formats.spreadsheet;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** @param markBytes the length of the byte order mark */
record TextEncoding(Charset charset, int markBytes) {
    static final Charset WESTERN = Charset.forName("windows-1252");
    private static final int HEAD_BYTES = 4096;

    static TextEncoding of(KeptUpload file, LoadOptions options, FileFindings findings) {
        byte[] head = file.head(HEAD_BYTES);
        for (Charset marked : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_32LE, StandardCharsets.UTF_32BE,
                StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            byte[] mark = "\uFEFF".getBytes(marked);
            if (Arrays.equals(head, 0, Math.min(head.length, mark.length), mark, 0, mark.length)) {
                findings.add("encoding", marked.name(), "The file begins with its byte order mark");
                if (marked.equals(StandardCharsets.UTF_8) && options.given(LoadOption.ENCODING).isEmpty()) {
                    var _ = Utf8Survey.of(file.chunks(0)).isUtf8();
                }
                return new TextEncoding(marked, mark.length);
            }
        }
        Optional<String> given = options.given(LoadOption.ENCODING);
        return new TextEncoding(given.isPresent() ? named(given.get()) : unmarked(file, head, findings), 0);
    }

    private static Charset named(String name) {
        try {
            return Charset.forName(name);
        } catch (IllegalArgumentException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "There is no encoding " + Excerpt.quoted(name)
                    + ". Some are utf-8, utf-16le, windows-1250, windows-1251, windows-1252, shift_jis and gbk", e);
        }
    }

    private static Charset unmarked(KeptUpload file, byte[] head, FileFindings findings) {
        int[] zeros = new int[2];
        for (int i = 0; i < head.length; i++) {
            zeros[i % 2] += head[i] == 0 ? 1 : 0;
        }
        int most = Math.max(zeros[0], zeros[1]);
        if (most > head.length / 8 && Math.min(zeros[0], zeros[1]) <= most / 8) {
            Charset wide = zeros[1] == most ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16BE;
            findings.add("encoding", wide.name(), "Every second byte of its Latin letters and digits is zero");
            return wide;
        }
        if (IntStream.range(0, head.length).filter(i -> head[i] >= 0 && head[i] < '\t').count() > 2
                + head.length / 10) {
            throw new UserException(ErrorCode.CANNOT_DETECT_FORMAT,
                    "The file is no text, and its format is not known. Name it with " + LoadOption.FORMAT.shown());
        }
        Utf8Survey survey = Utf8Survey.of(file.chunks(0));
        if (survey.isUtf8()) {
            return StandardCharsets.UTF_8;
        }
        Excerpt first = survey.western();
        findings.add("encoding", WESTERN.name(), "The file is not UTF-8. If " + first.shown()
                + " looks wrong, name the encoding with " + LoadOption.ENCODING.shown());
        return WESTERN;
    }

    /** The text as UTF-8, in chunks; an empty one is the end. */
    Supplier<byte[]> utf8(KeptUpload file) {
        Supplier<byte[]> chunks = file.chunks(markBytes);
        return charset.equals(StandardCharsets.UTF_8) ? chunks : new Recoded(chunks, charset.newDecoder());
    }

    private static final class Recoded implements Supplier<byte[]> {
        private final Supplier<byte[]> chunks;
        private final CharsetDecoder decoder;
        /** The beginning of a character whose end is in the next chunk. */
        private ByteBuffer rest = ByteBuffer.allocate(0);
        private long line = 1;

        Recoded(Supplier<byte[]> chunks, CharsetDecoder decoder) {
            this.chunks = chunks;
            this.decoder = decoder;
        }

        @Override
        public byte[] get() {
            while (true) {
                byte[] chunk = chunks.get();
                if (chunk.length == 0 && !rest.hasRemaining()) {
                    return chunk;
                }
                rest = ByteBuffer.allocate(rest.remaining() + chunk.length).put(rest).put(chunk).flip();
                CharBuffer chars = CharBuffer.allocate((int) Math.ceil(rest.remaining() * decoder.maxCharsPerByte()));
                CoderResult result = decoder.decode(rest, chars, chunk.length == 0);
                String text = chars.flip().toString();
                line += text.chars().filter(c -> c == '\n').count();
                if (result.isError()) {
                    throw new Excerpt(line, "", text.substring(text.lastIndexOf('\n') + 1))
                            .error("is followed by bytes that are not " + decoder.charset().name()
                                    + ". Name the encoding with " + LoadOption.ENCODING.shown());
                }
                if (!text.isEmpty()) {
                    return text.getBytes(StandardCharsets.UTF_8);
                }
            }
        }
    }
}
