package io.millrace.formats.input;

import io.millrace.formats.layout.HeaderLines;
import io.millrace.formats.layout.JsonColumnsKind;
import io.millrace.formats.layout.SchemalessLayout;
import io.millrace.formats.protobuf.ProtobufFraming;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Input formats by name. */
public final class InputFormats {
    private interface Format {
        RowReader open(Schema schema, FormatSettings settings, @Nullable ValuesExpressionFallback fallback);
    }

    private interface FormatWithHeader {
        RowReader open(Schema schema, FormatSettings settings, HeaderLines header);
    }

    private static final Map<String, Format> BY_NAME = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    static {
        add(JsonEachRowReader::new, "JSONEachRow", "JSONLines", "JSONL", "NDJSON");
        add((schema, settings) -> new JsonEachRowReader(schema, settings, true), "JSONStringsEachRow");
        addWithHeaders((schema, settings, header) -> new JsonCompactReader(schema, settings, header, false),
                "JSONCompactEachRow");
        addWithHeaders((schema, settings, header) -> new JsonCompactReader(schema, settings, header, true),
                "JSONCompactStringsEachRow");
        add((schema, settings) -> new JsonDocumentReader(schema, settings, false, false), "JSON");
        add((schema, settings) -> new JsonDocumentReader(schema, settings, false, true), "JSONStrings");
        add((schema, settings) -> new JsonDocumentReader(schema, settings, true, false), "JSONCompact");
        add((schema, settings) -> new JsonDocumentReader(schema, settings, true, true), "JSONCompactStrings");
        add((schema, settings) -> new JsonColumnsReader(schema, settings, JsonColumnsKind.NAMED), "JSONColumns");
        add((schema, settings) -> new JsonColumnsReader(schema, settings, JsonColumnsKind.COMPACT),
                "JSONCompactColumns");
        add((schema, settings) -> new JsonColumnsReader(schema, settings, JsonColumnsKind.WITH_METADATA),
                "JSONColumnsWithMetadata");
        add(JsonObjectsReader::new, "JSONObjectEachRow");
        addWithHeaders((schema, settings, header) -> new CustomReader(schema, settings, false, header),
                "CustomSeparated");
        addWithHeaders((schema, settings, header) -> new CustomReader(schema, settings, true, header),
                "CustomSeparatedIgnoreSpaces");
        add((schema, settings) -> new TemplateReader(schema, settings, false), "Template");
        add((schema, settings) -> new TemplateReader(schema, settings, true), "TemplateIgnoreSpaces");
        add(RegexpReader::new, "Regexp");
        addWithHeaders(CsvReader::new, "CSV");
        addWithHeaders((schema, settings, header) -> new TsvReader(schema, settings, false, header),
                "TabSeparated", "TSV");
        addWithHeaders((schema, settings, header) -> new TsvReader(schema, settings, true, header),
                "TabSeparatedRaw", "TSVRaw", "Raw");
        addWithHeaders((schema, settings, header) -> new RowBinaryReader(schema, settings, header, false),
                "RowBinary");
        add((schema, settings) -> new RowBinaryReader(schema, settings, HeaderLines.NONE, true),
                "RowBinaryWithDefaults");
        add(TskvReader::new, "TSKV");
        add((schema, settings) -> new ProtobufReader(schema, settings, ProtobufFraming.DELIMITED), "Protobuf");
        add((schema, settings) -> new ProtobufReader(schema, settings, ProtobufFraming.SINGLE), "ProtobufSingle");
        add((schema, settings) -> new ProtobufReader(schema, settings, ProtobufFraming.LIST), "ProtobufList");
        add((schema, settings) -> new ProtobufReader(schema, settings, ProtobufFraming.CONFLUENT), "ProtobufConfluent");
        add(CapnProtoReader::new, "CapnProto");
        add(TaggedReader::msgPack, "MsgPack");
        add(TaggedReader::bson, "BSONEachRow");
        add((schema, settings) -> new WholeTextReader(schema, settings, WholeTextReader.Unit.JSON_OBJECT),
                "JSONAsString");
        add((schema, settings) -> new WholeTextReader(schema, settings, WholeTextReader.Unit.LINE), "LineAsString");
        add((schema, settings) -> new WholeTextReader(schema, settings, WholeTextReader.Unit.MESSAGE), "RawBLOB");
        add(WholeTextReader::objects, "JSONAsObject");
        add(NativeReader::new, "Native");
        add(AvroReader::container, "Avro");
        add(AvroReader::confluent, "AvroConfluent");
        add(ColumnarReader::parquet, "Parquet");
        add(ColumnarReader::orc, "ORC");
        add((schema, settings) -> ColumnarReader.arrow(schema, settings, false), "Arrow");
        add((schema, settings) -> ColumnarReader.arrow(schema, settings, true), "ArrowStream");
        BY_NAME.put("Values", ValuesReader::new);
    }

    private InputFormats() {}

    private static void add(BiFunction<Schema, FormatSettings, RowReader> format, String... names) {
        for (String name : names) {
            BY_NAME.put(name, (schema, settings, _) -> format.apply(schema, settings));
        }
    }

    private static void addWithHeaders(FormatWithHeader format, String... names) {
        for (String name : names) {
            for (HeaderLines header : HeaderLines.values()) {
                add((schema, settings) -> format.open(schema, settings, header), name + header.suffix());
            }
        }
    }

    public static List<String> names() {
        return List.copyOf(BY_NAME.keySet());
    }

    public static boolean isKnown(String name) {
        return BY_NAME.containsKey(name);
    }

    /** Whether the format puts the whole of a row into one column. */
    public static boolean hasOneColumn(String name) {
        return Stream.of("RawBLOB", "LineAsString", "JSONAsString", "JSONAsObject").anyMatch(name::equalsIgnoreCase);
    }

    /**
     * A decoder for messages of a format; its rows are {@code schema}'s.
     *
     * @throws UserException UNKNOWN_FORMAT (73), or the format cannot fill such a schema
     */
    public static RowDecoder decoder(String name, Schema schema, FormatSettings settings) {
        return decoder(name, schema, settings, null);
    }

    /** As above; {@code fallback} evaluates the expressions of the Values format, which otherwise takes literals only. */
    public static RowDecoder decoder(String name, Schema schema, FormatSettings settings,
            @Nullable ValuesExpressionFallback fallback) {
        return new MessageDecoder(reader(name, schema, settings, fallback), schema, settings);
    }

    static RowReader reader(String name, Schema schema, FormatSettings settings,
            @Nullable ValuesExpressionFallback fallback) {
        Format format = BY_NAME.get(name);
        if (format == null) {
            throw new UserException(ErrorCode.UNKNOWN_FORMAT, "Unknown format " + name
                    + (name.equalsIgnoreCase("Debezium") ? ": only Kafka tables have it" : ""));
        }
        SchemalessLayout.checkFormat(name, schema, true);
        return format.open(schema, settings, fallback);
    }
}
