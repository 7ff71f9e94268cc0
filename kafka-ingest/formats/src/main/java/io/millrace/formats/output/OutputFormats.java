package io.millrace.formats.output;

import io.millrace.formats.arrow.ArrowWriter;
import io.millrace.formats.avro.AvroContainerWriter;
import io.millrace.formats.capnproto.CapnRowOutput;
import io.millrace.formats.layout.BlockEncoder;
import io.millrace.formats.layout.HeaderLines;
import io.millrace.formats.layout.JsonColumnsKind;
import io.millrace.formats.layout.SchemalessLayout;
import io.millrace.formats.orc.OrcWriter;
import io.millrace.formats.output.DelimitedEncoder.Notation;
import io.millrace.formats.parquet.ParquetWriter;
import io.millrace.formats.protobuf.ProtobufFraming;
import io.millrace.formats.tagged.BsonOutput;
import io.millrace.formats.tagged.MsgPackOutput;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.string.StringType;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;

/** Output formats by name. */
public final class OutputFormats {
    /** The formats that can only be written. The names of the others are those of the input formats. */
    public static final List<String> WITHOUT_READER = List.of("Null", "XML", "Markdown", "MD", "Vertical",
            "JSONEachRowWithProgress", "JSONStringsEachRowWithProgress", "JSONCompactEachRowWithProgress",
            "JSONCompactStringsEachRowWithProgress", "PrettyJSONEachRow", "PrettyJSONLines", "PrettyNDJSON", "Pretty",
            "PrettyMonoBlock", "PrettyNoEscapes", "PrettyNoEscapesMonoBlock", "PrettyCompact", "PrettyCompactMonoBlock",
            "PrettyCompactNoEscapes", "PrettyCompactNoEscapesMonoBlock", "PrettySpace", "PrettySpaceMonoBlock",
            "PrettySpaceNoEscapes", "PrettySpaceNoEscapesMonoBlock");

    private static final Schema PROBE = new Schema(List.of(new Field("x", StringType.STRING)));
    private static final FormatSettings PROBE_SETTINGS = FormatSettings.defaults(ZoneOffset.UTC);

    private OutputFormats() {}

    public static boolean isKnown(String name) {
        try {
            encoder(name, PROBE, PROBE_SETTINGS);
            return true;
        } catch (UserException e) {
            return e.code() != ErrorCode.UNKNOWN_FORMAT;
        }
    }

    /** Whether rows stand for themselves, so that a message may hold any number of them; else a block makes one message. */
    public static boolean isRowBased(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return (!lower.startsWith("pretty") || lower.contains("json")) && !lower.contains("columns")
                && !lower.equals("native")
                && !lower.equals("parquet") && !lower.equals("orc") && !lower.startsWith("arrow");
    }

    /** Whether the format can print {@link OutputStatistics#rowsBeforeLimit}. */
    public static boolean showsRowsBeforeLimit(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return lower.endsWith("withprogress") || List
                .of("json", "jsonstrings", "jsoncompact", "jsoncompactstrings", "jsoncolumnswithmetadata", "template",
                        "xml")
                .contains(lower);
    }

    /**
     * An encoder for blocks of {@code schema}.
     *
     * @throws UserException UNKNOWN_FORMAT (73)
     */
    public static BlockEncoder encoder(String name, Schema schema, FormatSettings settings) {
        SchemalessLayout.checkFormat(name, schema, false);
        String lower = name.toLowerCase(Locale.ROOT);
        HeaderLines header = lower.endsWith("withnamesandtypes")
                ? HeaderLines.NAMES_AND_TYPES
                : lower.endsWith("withnames") ? HeaderLines.NAMES : HeaderLines.NONE;
        return switch (lower.substring(0, lower.length() - header.suffix().length())) {
            case "tabseparated", "tsv" -> new DelimitedEncoder(schema, settings, Notation.TSV, header);
            case "tabseparatedraw", "tsvraw", "raw" ->
                new DelimitedEncoder(schema, settings, Notation.TSV_RAW, header);
            case "customseparated" -> new CustomEncoder(schema, settings, header);
            case "csv" -> new DelimitedEncoder(schema, settings, Notation.CSV, header);
            case "jsoncompacteachrow" -> new JsonEachRowEncoder(schema, settings, true, false, header);
            case "jsoncompactstringseachrow" -> new JsonEachRowEncoder(schema, settings, true, true, header);
            case "rowbinary" -> new RowBinaryEncoder(schema, settings, header);
            default -> plain(name, lower, schema, settings);
        };
    }

    private static BlockEncoder plain(String name, String lower, Schema schema, FormatSettings settings) {
        return switch (lower) {
            case "null" -> new NullEncoder();
            case "tskv" -> new DelimitedEncoder(schema, settings, Notation.TSKV, HeaderLines.NONE);
            case "rawblob" -> new DelimitedEncoder(schema, settings, Notation.RAW_BYTES, HeaderLines.NONE);
            case "lineasstring" -> new DelimitedEncoder(schema, settings, Notation.TSV_RAW, HeaderLines.NONE);
            case "values" -> new ValuesEncoder(schema, settings);
            case "json", "jsonstrings", "jsoncompact", "jsoncompactstrings" ->
                new JsonEncoder(schema, settings, lower.contains("compact"), lower.contains("strings"));
            case "jsoneachrow", "jsonlines", "jsonl", "ndjson" ->
                new JsonEachRowEncoder(schema, settings, false, false, HeaderLines.NONE);
            case "jsonstringseachrow" -> new JsonEachRowEncoder(schema, settings, false, true, HeaderLines.NONE);
            case "jsoneachrowwithprogress", "jsonstringseachrowwithprogress", "jsoncompacteachrowwithprogress",
                    "jsoncompactstringseachrowwithprogress" ->
                new JsonProgressEncoder(schema, settings, lower.contains("compact"), lower.contains("strings"));
            case "prettyjsoneachrow", "prettyjsonlines", "prettyndjson" -> new PrettyJsonEncoder(schema, settings);
            case "protobuf" -> new ProtobufEncoder(schema, settings, ProtobufFraming.DELIMITED);
            case "protobufsingle" -> new ProtobufEncoder(schema, settings, ProtobufFraming.SINGLE);
            case "protobuflist" -> new ProtobufEncoder(schema, settings, ProtobufFraming.LIST);
            case "protobufconfluent" -> new ProtobufEncoder(schema, settings, ProtobufFraming.CONFLUENT);
            case "capnproto" -> new CapnRowOutput(schema, settings);
            case "msgpack" -> new MsgPackOutput(schema, settings);
            case "bsoneachrow" -> new BsonOutput(schema, settings);
            case "jsoncolumns" -> new JsonColumnsEncoder(schema, settings, JsonColumnsKind.NAMED);
            case "jsoncompactcolumns" -> new JsonColumnsEncoder(schema, settings, JsonColumnsKind.COMPACT);
            case "jsoncolumnswithmetadata" -> new JsonColumnsEncoder(schema, settings, JsonColumnsKind.WITH_METADATA);
            case "jsonobjecteachrow" -> new JsonObjectsEncoder(schema, settings);
            case "template" -> new TemplateEncoder(schema, settings);
            case "xml" -> new XmlEncoder(schema, settings);
            case "markdown", "md" -> new MarkdownEncoder(schema, settings);
            case "vertical" -> new VerticalEncoder(schema, settings);
            case "pretty", "prettymonoblock", "prettynoescapes", "prettynoescapesmonoblock" ->
                new PrettyEncoder(schema, settings, PrettyGrid.Style.FULL, !lower.contains("noescapes"));
            case "prettycompact", "prettycompactmonoblock", "prettycompactnoescapes",
                    "prettycompactnoescapesmonoblock" ->
                new PrettyEncoder(schema, settings, PrettyGrid.Style.COMPACT, !lower.contains("noescapes"));
            case "prettyspace", "prettyspacemonoblock", "prettyspacenoescapes", "prettyspacenoescapesmonoblock" ->
                new PrettyEncoder(schema, settings, PrettyGrid.Style.SPACE, !lower.contains("noescapes"));
            case "avro" -> new AvroContainerWriter(schema, settings);
            case "avroconfluent" -> new AvroConfluentEncoder(schema, settings);
            case "orc" -> new OrcWriter(schema, settings);
            case "parquet" -> new ParquetWriter(schema, settings);
            case "arrow" -> new ArrowWriter(schema.fields(), settings, false);
            case "arrowstream" -> new ArrowWriter(schema.fields(), settings, true);
            case "native" -> new NativeEncoder(schema, settings, 0);
            default -> throw new UserException(ErrorCode.UNKNOWN_FORMAT, "Unknown format " + name);
        };
    }
}
