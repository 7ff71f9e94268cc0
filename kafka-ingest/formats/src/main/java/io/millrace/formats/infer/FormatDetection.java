package io.millrace.formats.infer;

import io.millrace.formats.input.InputFormats;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ExternalSchemas;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.SchemaId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the format of a file by its name or its content, and that of Kafka messages. Stateless. */
public final class FormatDetection {
    /** Other extensions are the names of formats, such as {@code csv} and {@code parquet}. */
    private static final Map<String, String> BY_EXTENSION = Map.of("ndjson", "JSONEachRow", "jsonl", "JSONEachRow",
            "jsonlines", "JSONEachRow", "bson", "BSONEachRow", "msgpk", "MsgPack", "bin", "RowBinary", "pb", "Protobuf",
            "capnp", "CapnProto", "feather", "Arrow", "arrows", "ArrowStream");
    private static final Set<String> COMPRESSIONS = Set.of("gz", "gzip", "deflate", "br", "xz", "lzma", "zst", "zstd",
            "lz4",
            "bz2", "snappy");
    /** In ClickHouse's order: each can be mistaken for a later one. */
    private static final List<String> STRICT = List.of("Native", "BSONEachRow", "JSONCompact", "Values", "TSKV",
            "JSONObjectEachRow", "JSONColumns", "JSONCompactColumns", "JSONEachRow", "JSONCompactEachRow");
    private static final Set<String> DOCUMENTS = Set.of("JSONObjectEachRow", "JSONColumns", "JSONCompactColumns");
    private static final int MAX_VOTES = 200;
    /** A vote for plain text. Whether such messages have fields is decided later, by comparing them. */
    private static final Vote TEXT = new Vote("LineAsString");

    private FormatDetection() {}

    /** By the extension, before that of a compression. */
    public static Optional<String> ofFileName(String name) {
        List<String> parts = new ArrayList<>(
                List.of(name.substring(name.lastIndexOf('/') + 1).toLowerCase(Locale.ROOT).split("\\.", -1)));
        if (parts.size() > 1 && COMPRESSIONS.contains(parts.getLast())) {
            parts.removeLast();
        }
        return parts.size() < 2 ? Optional.empty()
                : Optional.ofNullable(BY_EXTENSION.get(parts.getLast()))
                        .or(() -> InputFormats.names().stream().filter(parts.getLast()::equalsIgnoreCase).findAny());
    }

    /** By the name, or else by the content. */
    public static String ofFile(String name, FormatSettings settings, byte[] head, boolean isWhole) {
        return ofFileName(name).orElseGet(() -> ofContent(settings, head, isWhole));
    }

    /**
     * @param head    the first bytes, not compressed
     * @param isWhole whether no more bytes follow
     * @throws UserException CANNOT_DETECT_FORMAT (715)
     */
    public static String ofContent(FormatSettings settings, byte[] head, boolean isWhole) {
        FoundColumns.hints(settings); // bad hints are not the fault of the data
        return byMagic(head).or(() -> byTrial(settings, head, isWhole))
                .orElseThrow(() -> new UserException(ErrorCode.CANNOT_DETECT_FORMAT,
                        "The format cannot be detected: "
                                + (head.length == 0 ? "there are no data" : "none reads these data")
                                + ". Name the format, such as CSV or JSONEachRow, to see what is wrong"));
    }

    private static Optional<String> byMagic(byte[] head) {
        String start = new String(head, 0, Math.min(head.length, 8), StandardCharsets.ISO_8859_1);
        if (start.startsWith("PAR1") && !isText(head)) {
            return Optional.of("Parquet");
        }
        if (start.startsWith("ORC") && !isText(head)) {
            return Optional.of("ORC");
        }
        return Optional.ofNullable(start.startsWith("ARROW1\0") ? "Arrow"
                : start.startsWith("\377\377\377\377") ? "ArrowStream" : start.startsWith("Obj\1") ? "Avro" : null);
    }

    private static Optional<String> byTrial(FormatSettings settings, byte[] head, boolean isWhole) {
        for (String format : STRICT) {
            int least = format.equals("TSKV") ? 2 : 1;
            if (columnCount(format, settings, head, isWhole) >= least) {
                return Optional.of(format.equals("JSONCompact") ? document(settings, head) : format);
            }
        }
        int tsv = isText(head) ? columnCount("TSV", settings, head, isWhole) : 0;
        int csv = isText(head) ? columnCount("CSV", settings, head, isWhole) : 0;
        return Math.max(tsv, csv) == 0 ? Optional.empty() : Optional.of(csv > tsv ? "CSV" : "TSV");
    }

    /** The three documents with "meta" differ in how their "data" begin. */
    private static String document(FormatSettings settings, byte[] head) {
        Sample in = new Sample(head, 0, head.length);
        new JsonSampler(in, settings).document();
        return in.sees('{') ? "JSONColumnsWithMetadata" : in.skipToken('[') && in.sees('[') ? "JSONCompact" : "JSON";
    }

    /** 0 if the format does not read the data. The memory of one trial does not count for the next. */
    private static int columnCount(String format, FormatSettings settings, byte[] head, boolean isWhole) {
        return Allowance.leaving(_ -> 0, () -> trial(format, settings, new Sample(head, 0, head.length), isWhole));
    }

    private static int trial(String format, FormatSettings settings, Sample in, boolean isWhole) {
        try {
            int count = Samplers.of(format).sample(in, settings, "").schema().size();
            return DOCUMENTS.contains(format) && !in.isAtEnd() && in.hasRoom(settings) ? 0 : count;
        } catch (ParseFailure | UserException e) {
            if (e instanceof UserException user && user.isOfStatement()) {
                throw e;
            }
            if (isWhole || in.rowCount == 0) {
                return 0;
            }
            boolean isCutOff = in.isAtEnd() || (e instanceof ParseFailure failure
                    && (failure.isCutOff() || in.end - failure.position() < "false".length()));
            return isCutOff
                    ? columnCount(format,
                            settings.with(FormatSetting.INPUT_FORMAT_MAX_ROWS_TO_READ_FOR_SCHEMA_INFERENCE,
                                    String.valueOf(in.rowCount)),
                            in.bytes, true)
                    : 0;
        }
    }

    private static boolean isText(byte[] bytes) {
        for (byte c : bytes) {
            if (c >= 0 && c < '\b') {
                return false;
            }
        }
        return true;
    }

    /**
     * The format that most messages have. Text without fields is LineAsString, and other bytes are RawBLOB.
     *
     * @param messages null stands for a tombstone
     * @throws UserException               CANNOT_DETECT_FORMAT (715) if no message has a value, or the registry is needed and not set
     * @throws DecoderUnavailableException the schema registry is unreachable
     */
    public static DetectedFormat ofMessages(FormatSettings settings, String topic,
            List<? extends byte @Nullable []> messages) {
        FoundColumns.hints(settings); // bad hints are not the fault of the data
        Map<Vote, List<byte[]>> votes = new LinkedHashMap<>();
        for (int i = 0; i < messages.size(); i += Math.ceilDiv(messages.size(), MAX_VOTES)) {
            byte[] message = firstWithValue(messages, i, Math.ceilDiv(messages.size(), MAX_VOTES));
            if (message != null) {
                votes.computeIfAbsent(vote(settings, topic, message), _ -> new ArrayList<>()).add(message);
            }
        }
        Map.Entry<Vote, List<byte[]>> most = votes.entrySet()
                .stream()
                .max(Comparator.<Map.Entry<Vote, List<byte[]>>> comparingInt(vote -> vote.getValue().size())
                        .thenComparing(vote -> vote.getKey().isJson()))
                .orElseThrow(() -> new UserException(ErrorCode.CANNOT_DETECT_FORMAT,
                        "The format cannot be detected: none of the "
                                + messages.size()
                                + " messages has a value. Look at other messages, or name the format and the structure"));
        if (most.getKey().equals(TEXT)) {
            return SeparatedMessages.formatOf(settings, most.getValue());
        }
        if (most.getKey().name().isEmpty()) {
            throw new UserException(ErrorCode.CANNOT_DETECT_FORMAT,
                    "The messages begin with the id of a schema in a registry. "
                            + "Set format_avro_schema_registry_url to its address, or name the format");
        }
        return new DetectedFormat(most.getKey().name(), most.getKey().skipBytes());
    }

    private static byte @Nullable [] firstWithValue(List<? extends byte @Nullable []> messages, int from, int count) {
        for (byte[] message : messages.subList(from, Math.min(messages.size(), from + count))) {
            if (message != null && message.length > 0) {
                return message;
            }
        }
        return null;
    }

    /** @param name empty if only a registry could tell */
    private record Vote(String name, int skipBytes) {
        Vote(String name) {
            this(name, 0);
        }

        boolean isJson() {
            return name.startsWith("JSON");
        }
    }

    private static Vote vote(FormatSettings settings, String topic, byte[] message) {
        int idBytes = SchemaId.sizeBytes(message[0]);
        Optional<String> binary = byMagic(message);
        if (binary.isPresent()) {
            return new Vote(binary.get());
        }
        if (!isText(message) && columnCount("BSONEachRow", settings, message, true) > 0) {
            return new Vote("BSONEachRow");
        }
        if (idBytes > 0 && message.length >= idBytes) {
            return framed(settings, SchemaId.read(message, 0, topic),
                    Arrays.copyOfRange(message, idBytes, message.length), idBytes);
        }
        if (!isText(message)) {
            return new Vote("RawBLOB");
        }
        for (String format : List.of("JSONEachRow", "JSONCompactEachRow", "TSKV")) {
            if (fieldCount(format, settings, message) >= (format.equals("TSKV") ? 2 : 1)) {
                return new Vote(format);
            }
        }
        return TEXT;
    }

    private static int fieldCount(String format, FormatSettings settings, byte[] message) {
        return Allowance.leaving(_ -> 0, () -> trial(format, settings, Sample.ofMessage(message), true));
    }

    private static Vote framed(FormatSettings settings, SchemaId id, byte[] body, int idBytes) {
        if (fieldCount("JSONEachRow", settings, body) > 0) {
            return new Vote("JSONEachRow", idBytes);
        }
        if (settings.text(FormatSetting.FORMAT_AVRO_SCHEMA_REGISTRY_URL).isEmpty()) {
            return new Vote("");
        }
        ExternalSchemas.Registry registry = settings.schemas().registry(settings);
        try {
            return switch (registry.fetch(id).type()) {
                case "AVRO" -> new Vote("AvroConfluent");
                case "PROTOBUF" -> new Vote("ProtobufConfluent");
                default -> new Vote("JSONEachRow", idBytes);
            };
        } catch (UserException e) {
            if (e.isOfStatement()) {
                throw e;
            }
            return new Vote("RawBLOB"); // the registry has no such schema, so these bytes are no id
        }
    }
}
