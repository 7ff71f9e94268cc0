package io.millrace.formats.infer;

import io.millrace.formats.avro.AvroSchemaColumns;
import io.millrace.formats.input.InputFormats;
import io.millrace.formats.layout.CustomLayout;
import io.millrace.formats.layout.EscapingRule;
import io.millrace.formats.layout.HeaderLines;
import io.millrace.formats.protobuf.ProtobufFraming;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.string.StringType;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/** How the columns of each format are found. */
final class Samplers {
    /** Looks at the start of some data, and leaves the position behind what it needed. */
    interface Sampler {
        /** @param topic of a Kafka message; else empty */
        FoundColumns sample(Sample in, FormatSettings settings, String topic);
    }

    private interface Declaring {
        List<Field> fields(Sample in, FormatSettings settings, String topic);
    }

    private interface Headered {
        FoundColumns sample(Sample in, FormatSettings settings, HeaderLines header);
    }

    private static final Map<String, Sampler> BY_NAME = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    static {
        json(JsonSampler::eachRow, "JSONEachRow", "JSONLines", "JSONL", "NDJSON", "JSONStringsEachRow");
        json(JsonSampler::documentOrEachRow, "JSON");
        json(JsonSampler::document, "JSONStrings", "JSONCompact", "JSONCompactStrings", "JSONColumnsWithMetadata");
        json(JsonSampler::objectOfRows, "JSONObjectEachRow");
        json(JsonSampler::namedColumns, "JSONColumns");
        json(JsonSampler::compactColumns, "JSONCompactColumns");
        headered(Samplers::compactJson, "JSONCompactEachRow", "JSONCompactStringsEachRow");
        headered(Samplers::csv, "CSV");
        headered((in, settings, header) -> tsv(in, settings, header, EscapingRule.ESCAPED), "TabSeparated", "TSV");
        headered((in, settings, header) -> tsv(in, settings, header, EscapingRule.RAW), "TabSeparatedRaw", "TSVRaw",
                "Raw");
        headered((in, settings, header) -> custom(in, settings, header, false), "CustomSeparated");
        headered((in, settings, header) -> custom(in, settings, header, true), "CustomSeparatedIgnoreSpaces");
        add(Samplers::values, "Values");
        add(TskvSampler::sample, "TSKV");
        add(Samplers::regexp, "Regexp");
        add((in, settings) -> new BsonSampler(in, settings).sample(), "BSONEachRow");
        add((in, settings) -> new MsgPackSampler(in, settings).sample(), "MsgPack");
        for (String format : List.of("Parquet", "ORC", "Arrow", "ArrowStream")) {
            add((in, settings) -> ColumnarSampler.sample(format, settings, in), format);
        }
        declared("Native", (in, settings, _) -> DeclaredColumns.ofNative(in, settings));
        declared("RowBinaryWithNamesAndTypes", (in, _, _) -> DeclaredColumns.ofRowBinary(in));
        declared("Avro", (in, _, _) -> AvroSchemaColumns.ofContainer(in.bytes, in.at, in.end));
        declared("AvroConfluent", DeclaredColumns::ofAvroConfluent);
        declared("CapnProto", (_, settings, _) -> DeclaredColumns.ofCapnProto(settings));
        protobuf("Protobuf", ProtobufFraming.DELIMITED);
        protobuf("ProtobufSingle", ProtobufFraming.SINGLE);
        protobuf("ProtobufList", ProtobufFraming.LIST);
        protobuf("ProtobufConfluent", ProtobufFraming.CONFLUENT);
        fixed("LineAsString", "line", StringType.STRING);
        fixed("JSONAsString", "json", StringType.STRING);
        fixed("JSONAsObject", "json", JsonType.JSON);
        fixed("RawBLOB", "raw_blob", StringType.STRING);
    }

    private Samplers() {}

    /** @throws UserException UNKNOWN_FORMAT (73), or BAD_ARGUMENTS (36) if the format does not tell its columns */
    static Sampler of(String format) {
        Sampler sampler = BY_NAME.get(format);
        if (sampler != null) {
            return sampler;
        }
        throw InputFormats.isKnown(format)
                ? new UserException(ErrorCode.BAD_ARGUMENTS, "The columns of the format " + format
                        + " cannot be inferred. Give the structure, such as 'a UInt8, b String'")
                : new UserException(ErrorCode.UNKNOWN_FORMAT, "Unknown format " + format);
    }

    private static void add(BiFunction<Sample, FormatSettings, FoundColumns> sampler, String... names) {
        for (String name : names) {
            BY_NAME.put(name, (in, settings, _) -> sampler.apply(in, settings));
        }
    }

    private static void json(Function<JsonSampler, FoundColumns> layout, String... names) {
        add((in, settings) -> layout.apply(new JsonSampler(in, settings)), names);
    }

    private static void declared(String format, Declaring schema) {
        BY_NAME.put(format,
                (in, settings, topic) -> FoundColumns.declared(settings, schema.fields(in, settings, topic)));
    }

    private static void protobuf(String format, ProtobufFraming framing) {
        declared(format, (in, settings, topic) -> DeclaredColumns.ofProtobuf(in, settings, topic, framing));
    }

    private static void fixed(String format, String column, DataType type) {
        declared(format, (_, _, _) -> List.of(new Field(column, type)));
    }

    private static void headered(Headered sampler, String... names) {
        for (String name : names) {
            for (HeaderLines header : HeaderLines.values()) {
                add((in, settings) -> sampler.sample(in, settings, header), name + header.suffix());
            }
        }
    }

    private static FoundColumns csv(Sample in, FormatSettings settings, HeaderLines header) {
        return new PositionalSampler(in, settings, new CsvAndTsvRows(in, settings, EscapingRule.CSV), EscapingRule.CSV,
                settings.isOn(FormatSetting.INPUT_FORMAT_CSV_ALLOW_VARIABLE_NUMBER_OF_COLUMNS))
                .sample(header, settings.isOn(FormatSetting.INPUT_FORMAT_CSV_DETECT_HEADER));
    }

    private static FoundColumns tsv(Sample in, FormatSettings settings, HeaderLines header, EscapingRule rule) {
        return new PositionalSampler(in, settings, new CsvAndTsvRows(in, settings, rule), rule,
                settings.isOn(FormatSetting.INPUT_FORMAT_TSV_ALLOW_VARIABLE_NUMBER_OF_COLUMNS))
                .sample(header, settings.isOn(FormatSetting.INPUT_FORMAT_TSV_DETECT_HEADER));
    }

    private static FoundColumns custom(Sample in, FormatSettings settings, HeaderLines header, boolean ignoresSpaces) {
        CustomLayout layout = CustomLayout.of(settings, ignoresSpaces);
        return new PositionalSampler(in, settings, new CustomRows(in, settings, layout), layout.rule(),
                settings.isOn(FormatSetting.INPUT_FORMAT_CUSTOM_ALLOW_VARIABLE_NUMBER_OF_COLUMNS))
                .sample(header, settings.isOn(FormatSetting.INPUT_FORMAT_CUSTOM_DETECT_HEADER));
    }

    private static FoundColumns compactJson(Sample in, FormatSettings settings, HeaderLines header) {
        return new PositionalSampler(in, settings, new BracketedRows(in, settings, EscapingRule.JSON),
                EscapingRule.JSON,
                settings.isOn(FormatSetting.INPUT_FORMAT_JSON_COMPACT_ALLOW_VARIABLE_NUMBER_OF_COLUMNS))
                .sample(header, false);
    }

    private static FoundColumns values(Sample in, FormatSettings settings) {
        return new PositionalSampler(in, settings, new BracketedRows(in, settings, EscapingRule.QUOTED),
                EscapingRule.QUOTED, false).sample(HeaderLines.NONE, false);
    }

    private static FoundColumns regexp(Sample in, FormatSettings settings) {
        EscapingRule rule = EscapingRule.named(settings.text(FormatSetting.FORMAT_REGEXP_ESCAPING_RULE));
        return new PositionalSampler(in, settings, new RegexpRows(in, settings, rule), rule, false)
                .sample(HeaderLines.NONE, false);
    }
}
