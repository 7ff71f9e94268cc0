package io.millrace.lake.iceberg;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One try of a writer to make its next commit. The names of its files tell whose they are and which commit they were for. Some stores
 * take only the usual names of Iceberg's files, so the id has the shape of a UUID, and a marker ends with {@code .avro}.
 *
 * @param writer      12 hexadecimal digits, from the ids of the table and of the writer
 * @param commitCount of the writer before it
 */
record Attempt(String writer, long commitCount, String random) {
    static final Pattern UUID_SHAPE = Pattern
            .compile("([0-9a-f]{8})-([0-9a-f]{4})-([0-9a-f]{4})-([0-9a-f]{4})-([0-9a-f]{12})");

    static String writerOf(String tableUuid, String writerId) {
        return lastGroupOf(UUID.nameUUIDFromBytes((tableUuid + "/" + writerId).getBytes(StandardCharsets.UTF_8)));
    }

    static Attempt begin(String writer, long commitCount) {
        return new Attempt(writer, commitCount, lastGroupOf(UUID.randomUUID()));
    }

    private static String lastGroupOf(UUID uuid) {
        return uuid.toString().substring(24);
    }

    /** The attempt of this writer that a file is named after. */
    static Optional<Attempt> inName(String name, String writer) {
        Matcher id = UUID_SHAPE.matcher(name);
        return id.find() && writer.equals(id.group(1) + id.group(2))
                ? Optional.of(new Attempt(writer, Long.parseLong(id.group(3) + id.group(4), 16), id.group(5)))
                : Optional.empty();
    }

    static String markersOf(String writer) {
        return "data/" + writer + "/begun/";
    }

    String id() {
        String count = HexFormat.of().toHexDigits(Math.toIntExact(commitCount));
        return String.join("-", writer.substring(0, 8), writer.substring(8), count.substring(0, 4), count.substring(4),
                random);
    }

    String marker() {
        return markersOf(writer) + id() + ".avro";
    }

    /** Of its data files. */
    String folder() {
        return "data/" + writer + "/" + id() + "/";
    }
}
