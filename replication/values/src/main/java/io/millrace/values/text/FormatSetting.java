package io.millrace.values.text;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The format settings that are understood, with ClickHouse's names and defaults. This is their only declaration: queries, Kafka
 * tables and {@code system.settings} all know them from here.
 */
public enum FormatSetting {
    INPUT_FORMAT_SKIP_UNKNOWN_FIELDS(Type.BOOL, "1", "Fields that the table does not have are skipped."),
    INPUT_FORMAT_NULL_AS_DEFAULT(Type.BOOL, "1", "NULL for a column that is not Nullable becomes its default."),
    INPUT_FORMAT_DEFAULTS_FOR_OMITTED_FIELDS(Type.BOOL, "1", "Omitted fields take the column's DEFAULT."),
    INPUT_FORMAT_FORCE_NULL_FOR_OMITTED_FIELDS(Type.BOOL, "0",
            "A row of text or BSON may leave out only Nullable columns."),
    INPUT_FORMAT_ALLOW_ERRORS_NUM(Type.UINT64, "0", "Rows of an INSERT that may be malformed and are skipped."),
    INPUT_FORMAT_ALLOW_ERRORS_RATIO(Type.FLOAT, "0",
            "Share of rows of an INSERT that may be malformed and are skipped."),
    INPUT_FORMAT_IMPORT_NESTED_JSON(Type.BOOL, "0", "Read nested JSON objects into nested columns."),
    INPUT_FORMAT_COLUMN_NAME_MATCHING_MODE(
            Type.word("InputFormatColumnMatchingCaseSensitivity", "auto", "match_case", "ignore_case"), "auto",
            Text.GENERAL),
    /** Millrace's own. */
    INPUT_FORMAT_INTEGER_OVERFLOW(Type.oneOf("error", "wrap"), "error",
            "Whether an out-of-range number is rejected, or wraps as in ClickHouse."),
    /** Millrace's own. */
    INPUT_FORMAT_EXACT_VALUES(Type.BOOL, "0",
            "Text that a number, date or time column would change or guess at is rejected, such as 007 or 03/04/2026."),
    INPUT_FORMAT_IPV4_DEFAULT_ON_CONVERSION_ERROR(Type.BOOL, "0",
            "Input that is not an IPv4 address becomes the zero address."),
    INPUT_FORMAT_IPV6_DEFAULT_ON_CONVERSION_ERROR(Type.BOOL, "0",
            "Input that is not an IPv6 address becomes the zero address."),
    INPUT_FORMAT_WITH_NAMES_USE_HEADER(Type.BOOL, "1", Text.GENERAL),
    INPUT_FORMAT_WITH_TYPES_USE_HEADER(Type.BOOL, "1", Text.GENERAL),
    INPUT_FORMAT_JSON_READ_BOOLS_AS_NUMBERS(Type.BOOL, "1", Text.GENERAL),
    INPUT_FORMAT_JSON_READ_BOOLS_AS_STRINGS(Type.BOOL, "1", Text.GENERAL),
    INPUT_FORMAT_JSON_READ_NUMBERS_AS_STRINGS(Type.BOOL, "1", "JSON numbers may be read into String columns."),
    INPUT_FORMAT_JSON_READ_ARRAYS_AS_STRINGS(Type.BOOL, "1", Text.GENERAL),
    INPUT_FORMAT_JSON_READ_OBJECTS_AS_STRINGS(Type.BOOL, "1", Text.GENERAL),
    INPUT_FORMAT_JSON_THROW_ON_BAD_ESCAPE_SEQUENCE(Type.BOOL, "1", Text.GENERAL),
    INPUT_FORMAT_JSON_EMPTY_AS_DEFAULT(Type.BOOL, "0", Text.GENERAL),
    INPUT_FORMAT_JSON_MAX_DEPTH(Type.UINT64, "1000", Text.GENERAL),
    INPUT_FORMAT_JSON_COMPACT_ALLOW_VARIABLE_NUMBER_OF_COLUMNS(Type.BOOL, "0", Text.GENERAL),
    INPUT_FORMAT_JSON_NAMED_TUPLES_AS_OBJECTS(Type.BOOL, "1", "Read a named tuple from a JSON object."),
    INPUT_FORMAT_JSON_IGNORE_UNKNOWN_KEYS_IN_NAMED_TUPLE(Type.BOOL, "1", "Skip keys that a named tuple does not have."),
    INPUT_FORMAT_JSON_DEFAULTS_FOR_MISSING_ELEMENTS_IN_NAMED_TUPLE(Type.BOOL, "1",
            "Missing elements of a named tuple get their default."),
    INPUT_FORMAT_JSON_MAP_AS_ARRAY_OF_TUPLES(Type.BOOL, "0", "Read a map from a JSON array of keys with values."),
    INPUT_FORMAT_BINARY_READ_JSON_AS_STRING(Type.BOOL, "0", Text.GENERAL),
    OUTPUT_FORMAT_BINARY_WRITE_JSON_AS_STRING(Type.BOOL, "0", Text.GENERAL),
    OUTPUT_FORMAT_NATIVE_WRITE_JSON_AS_STRING(Type.BOOL, "0", Text.GENERAL),
    OUTPUT_FORMAT_NATIVE_USE_FLATTENED_DYNAMIC_AND_JSON_SERIALIZATION(Type.BOOL, "0", Text.GENERAL),
    INPUT_FORMAT_TRY_INFER_DATES(Type.BOOL, "1", Text.GENERAL),
    INPUT_FORMAT_TRY_INFER_DATETIMES(Type.BOOL, "1", Text.GENERAL),
    INPUT_FORMAT_TRY_INFER_DATETIMES_ONLY_DATETIME64(Type.BOOL, "0", Text.GENERAL),
    COLUMN_NAMES_FOR_SCHEMA_INFERENCE(Type.STRING, "",
            "Names for inferred columns, in place of c1, c2 and so on."),
    SCHEMA_INFERENCE_HINTS(Type.STRING, "",
            "Types for some of the inferred columns: 'a UInt8, b String'."),
    SCHEMA_INFERENCE_MAKE_COLUMNS_NULLABLE(Type.word("UInt64Auto", "auto", "0", "1", "2", "3", "true", "false"), "3",
            "Inferred types are Nullable: 0 never, 1 always, 2 or auto where NULL was seen, 3 unless a schema forbids it."),
    SCHEMA_INFERENCE_MODE(Type.word("SchemaInferenceMode", "default", "union"), "default",
            "Columns are inferred from the first file that a path matches, or with union from all."),
    INPUT_FORMAT_MAX_ROWS_TO_READ_FOR_SCHEMA_INFERENCE(Type.UINT64, "25000", Text.INFERENCE),
    INPUT_FORMAT_MAX_BYTES_TO_READ_FOR_SCHEMA_INFERENCE(Type.UINT64, "33554432", Text.INFERENCE),
    INPUT_FORMAT_TRY_INFER_INTEGERS(Type.BOOL, "1", Text.INFERENCE),
    INPUT_FORMAT_TRY_INFER_EXPONENT_FLOATS(Type.BOOL, "0", Text.INFERENCE),
    INPUT_FORMAT_TRY_INFER_VARIANTS(Type.BOOL, "0", Text.INFERENCE),
    INPUT_FORMAT_CSV_USE_BEST_EFFORT_IN_SCHEMA_INFERENCE(Type.BOOL, "1", Text.INFERENCE),
    INPUT_FORMAT_CSV_TRY_INFER_NUMBERS_FROM_STRINGS(Type.BOOL, "0", Text.INFERENCE),
    INPUT_FORMAT_CSV_TRY_INFER_STRINGS_FROM_QUOTED_TUPLES(Type.BOOL, "1", Text.INFERENCE),
    INPUT_FORMAT_TSV_USE_BEST_EFFORT_IN_SCHEMA_INFERENCE(Type.BOOL, "1", Text.INFERENCE),
    INPUT_FORMAT_JSON_INFER_ARRAY_OF_DYNAMIC_FROM_ARRAY_OF_DIFFERENT_TYPES(Type.BOOL, "1", Text.INFERENCE),
    INPUT_FORMAT_JSON_INFER_INCOMPLETE_TYPES_AS_STRINGS(Type.BOOL, "1", Text.INFERENCE),
    INPUT_FORMAT_JSON_TRY_INFER_NAMED_TUPLES_FROM_OBJECTS(Type.BOOL, "1", Text.INFERENCE),
    INPUT_FORMAT_JSON_TRY_INFER_NUMBERS_FROM_STRINGS(Type.BOOL, "0", Text.INFERENCE),
    INPUT_FORMAT_JSON_USE_STRING_TYPE_FOR_AMBIGUOUS_PATHS_IN_NAMED_TUPLES_INFERENCE_FROM_OBJECTS(Type.BOOL, "0",
            Text.INFERENCE),
    CAST_STRING_TO_DYNAMIC_USE_INFERENCE(Type.BOOL, "0",
            "A cast to Dynamic infers the type of a string from its text."),
    CAST_STRING_TO_VARIANT_USE_INFERENCE(Type.BOOL, "1", "A cast to Variant chooses the type of a string by its text."),
    JSON_TYPE_ESCAPE_DOTS_IN_KEYS(Type.BOOL, "0",
            "The type JSON keeps a key with dots as one key. Its path has %2E for each dot."),
    TYPE_JSON_SKIP_DUPLICATED_PATHS(Type.BOOL, "0", Text.GENERAL),
    TYPE_JSON_SKIP_INVALID_TYPED_PATHS(Type.BOOL, "0", Text.GENERAL),
    INPUT_FORMAT_CSV_DESERIALIZE_SEPARATE_COLUMNS_INTO_TUPLE(Type.BOOL, "1",
            "Read each element of a tuple from its own CSV field."),
    INPUT_FORMAT_CSV_EMPTY_AS_DEFAULT(Type.BOOL, "1", Text.GENERAL),
    INPUT_FORMAT_CSV_USE_DEFAULT_ON_BAD_VALUES(Type.BOOL, "0", Text.GENERAL),
    INPUT_FORMAT_CSV_TRIM_WHITESPACES(Type.BOOL, "1", Text.GENERAL),
    INPUT_FORMAT_CSV_SKIP_FIRST_LINES(Type.UINT64, "0", Text.GENERAL),
    INPUT_FORMAT_CSV_DETECT_HEADER(Type.BOOL, "1", Text.GENERAL),
    INPUT_FORMAT_CSV_ALLOW_VARIABLE_NUMBER_OF_COLUMNS(Type.BOOL, "0", Text.GENERAL),
    INPUT_FORMAT_CSV_ENUM_AS_NUMBER(Type.BOOL, "0", Text.GENERAL),
    INPUT_FORMAT_CSV_ALLOW_CR_END_OF_LINE(Type.BOOL, "0", "A carriage return alone ends a line of CSV."),
    INPUT_FORMAT_CSV_ALLOW_WHITESPACE_OR_TAB_AS_DELIMITER(Type.BOOL, "0",
            "Blanks at the start of a CSV string are kept. Such delimiters work without it too."),
    INPUT_FORMAT_CSV_ARRAYS_AS_NESTED_CSV(Type.BOOL, "0", "The elements of an array in CSV are CSV fields themselves."),
    INPUT_FORMAT_CSV_MISSING_NULLABLE_AS_EMPTY_STRING(Type.BOOL, "0",
            "An empty CSV field is an empty string in a Nullable(String) column, not NULL."),
    INPUT_FORMAT_CSV_SKIP_TRAILING_EMPTY_LINES(Type.BOOL, "0", "Empty lines at the end of CSV are no rows."),
    INPUT_FORMAT_TSV_SKIP_TRAILING_EMPTY_LINES(Type.BOOL, "0", "Empty lines at the end of TSV are no rows."),
    INPUT_FORMAT_TSV_EMPTY_AS_DEFAULT(Type.BOOL, "0", Text.GENERAL),
    INPUT_FORMAT_TSV_SKIP_FIRST_LINES(Type.UINT64, "0", Text.GENERAL),
    INPUT_FORMAT_TSV_DETECT_HEADER(Type.BOOL, "1", Text.GENERAL),
    INPUT_FORMAT_TSV_ALLOW_VARIABLE_NUMBER_OF_COLUMNS(Type.BOOL, "0", Text.GENERAL),
    INPUT_FORMAT_TSV_ENUM_AS_NUMBER(Type.BOOL, "0", Text.GENERAL),
    INPUT_FORMAT_TSV_CRLF_END_OF_LINE(Type.BOOL, "0", Text.GENERAL),
    INPUT_FORMAT_VALUES_INTERPRET_EXPRESSIONS(Type.BOOL, "1", "VALUES may hold expressions."),
    INPUT_FORMAT_PARQUET_ALLOW_MISSING_COLUMNS(Type.BOOL, "1", Text.PARQUET),
    INPUT_FORMAT_PARQUET_CASE_INSENSITIVE_COLUMN_MATCHING(Type.BOOL, "0", Text.PARQUET),
    INPUT_FORMAT_PARQUET_VERIFY_CHECKSUMS(Type.BOOL, "1", Text.PARQUET),
    OUTPUT_FORMAT_PARQUET_COMPRESSION_METHOD(Type.word("ParquetCompression"), "zstd", Text.PARQUET),
    OUTPUT_FORMAT_PARQUET_DATA_PAGE_SIZE(Type.UINT64, "1048576", Text.PARQUET),
    OUTPUT_FORMAT_PARQUET_DATE_AS_UINT16(Type.BOOL, "0", Text.PARQUET),
    OUTPUT_FORMAT_PARQUET_DATETIME_AS_UINT32(Type.BOOL, "0", Text.PARQUET),
    OUTPUT_FORMAT_PARQUET_ENUM_AS_BYTE_ARRAY(Type.BOOL, "1", Text.PARQUET),
    OUTPUT_FORMAT_PARQUET_FIXED_STRING_AS_FIXED_BYTE_ARRAY(Type.BOOL, "1", Text.PARQUET),
    OUTPUT_FORMAT_PARQUET_ROW_GROUP_SIZE(Type.UINT64, "1000000", Text.PARQUET),
    OUTPUT_FORMAT_PARQUET_ROW_GROUP_SIZE_BYTES(Type.UINT64, "536870912", Text.PARQUET),
    OUTPUT_FORMAT_PARQUET_STRING_AS_STRING(Type.BOOL, "1", Text.PARQUET),
    OUTPUT_FORMAT_PARQUET_WRITE_CHECKSUMS(Type.BOOL, "1", Text.PARQUET),
    INPUT_FORMAT_ARROW_ALLOW_MISSING_COLUMNS(Type.BOOL, "1", Text.ARROW),
    INPUT_FORMAT_ARROW_CASE_INSENSITIVE_COLUMN_MATCHING(Type.BOOL, "0", Text.ARROW),
    OUTPUT_FORMAT_ARROW_COMPRESSION_METHOD(Type.word("ArrowCompression"), "lz4_frame", Text.ARROW),
    OUTPUT_FORMAT_ARROW_DATE_AS_UINT16(Type.BOOL, "0", Text.ARROW),
    OUTPUT_FORMAT_ARROW_FIXED_STRING_AS_FIXED_BYTE_ARRAY(Type.BOOL, "1", Text.ARROW),
    OUTPUT_FORMAT_ARROW_STRING_AS_STRING(Type.BOOL, "1", Text.ARROW),
    INPUT_FORMAT_ORC_ALLOW_MISSING_COLUMNS(Type.BOOL, "1", Text.ORC),
    INPUT_FORMAT_ORC_CASE_INSENSITIVE_COLUMN_MATCHING(Type.BOOL, "0", Text.ORC),
    INPUT_FORMAT_ORC_READER_TIME_ZONE_NAME(Type.STRING, "GMT", Text.ORC),
    OUTPUT_FORMAT_ORC_COMPRESSION_BLOCK_SIZE(Type.UINT64, "262144", Text.ORC),
    OUTPUT_FORMAT_ORC_COMPRESSION_METHOD(Type.word("ORCCompression"), "zstd", Text.ORC),
    OUTPUT_FORMAT_ORC_STRING_AS_STRING(Type.BOOL, "1", Text.ORC),
    OUTPUT_FORMAT_ORC_WRITER_TIME_ZONE_NAME(Type.STRING, "GMT", Text.ORC),
    FORMAT_CAPN_PROTO_ENUM_COMPARISING_MODE(Type.word("CapnProtoEnumComparingMode"), "by_values", Text.CAPN_PROTO),
    FORMAT_CAPN_PROTO_MAX_MESSAGE_SIZE(Type.UINT64, "1073741824", Text.CAPN_PROTO),
    FORMAT_CAPN_PROTO_USE_AUTOGENERATED_SCHEMA(Type.BOOL, "1", Text.CAPN_PROTO),
    INPUT_FORMAT_AVRO_ALLOW_MISSING_FIELDS(Type.BOOL, "0", Text.AVRO),
    INPUT_FORMAT_AVRO_NULL_AS_DEFAULT(Type.BOOL, "0", Text.AVRO),
    FORMAT_AVRO_SCHEMA_REGISTRY_URL(Type.word("URI"), "", Text.AVRO),
    FORMAT_AVRO_SCHEMA_REGISTRY_CONNECTION_TIMEOUT(Type.UINT64, "1", Text.AVRO),
    FORMAT_AVRO_SCHEMA_REGISTRY_SEND_TIMEOUT(Type.UINT64, "1", Text.AVRO),
    FORMAT_AVRO_SCHEMA_REGISTRY_RECEIVE_TIMEOUT(Type.UINT64, "1", Text.AVRO),
    FORMAT_AVRO_SCHEMA_REGISTRY_MAX_RETRIES(Type.UINT64, "5", Text.AVRO),
    FORMAT_AVRO_SCHEMA_REGISTRY_RETRY_INITIAL_BACKOFF_MS(Type.UINT64, "100", Text.AVRO),
    OUTPUT_FORMAT_AVRO_CODEC(Type.STRING, "", Text.AVRO),
    OUTPUT_FORMAT_AVRO_CONFLUENT_SUBJECT(Type.STRING, "", Text.AVRO),
    OUTPUT_FORMAT_AVRO_ROWS_IN_FILE(Type.UINT64, "1", Text.AVRO),
    OUTPUT_FORMAT_AVRO_STRING_COLUMN_PATTERN(Type.STRING, "", Text.AVRO),
    OUTPUT_FORMAT_AVRO_SYNC_INTERVAL(Type.UINT64, "16384", Text.AVRO),
    DATE_TIME_INPUT_FORMAT(Type.oneOf("best_effort", "basic", "best_effort_us"), "best_effort",
            "How dates and times in input text are read."),
    DATE_TIME_OUTPUT_FORMAT(Type.oneOf("simple", "iso", "unix_timestamp"), "simple",
            "How dates and times are printed."),
    /** ClickHouse has no {@code auto}; its default is {@code ignore}. */
    DATE_TIME_OVERFLOW_BEHAVIOR(Type.oneOf("auto", "throw", "saturate", "ignore"), "auto",
            "For a date or time that does not fit. With auto, input data is rejected; with throw, conversions fail too."),
    FORMAT_SCHEMA(Type.STRING, "", "The Protobuf or Cap'n Proto schema: 'file:Message', or its text."),
    FORMAT_SCHEMA_SOURCE(Type.STRING, "file", "Whether format_schema is a file or a string."),
    FORMAT_SCHEMA_MESSAGE_NAME(Type.STRING, "", "The message type, if format_schema does not name it."),
    FORMAT_PROTOBUF_USE_AUTOGENERATED_SCHEMA(Type.BOOL, "1",
            "Without format_schema, a schema is made from the columns."),
    INPUT_FORMAT_PROTOBUF_FLATTEN_GOOGLE_WRAPPERS(Type.BOOL, "0", "Read wrappers such as StringValue as their value."),
    INPUT_FORMAT_PROTOBUF_ONEOF_PRESENCE(Type.BOOL, "0",
            "An Enum column named after a oneof gets the number of its field."),
    OUTPUT_FORMAT_PROTOBUF_NULLABLES_WITH_GOOGLE_WRAPPERS(Type.BOOL, "0",
            "Write values into wrappers such as StringValue."),
    INPUT_FORMAT_MSGPACK_NUMBER_OF_COLUMNS(Type.UINT64, "0", "The values in a row of MsgPack, for schema inference."),
    OUTPUT_FORMAT_MSGPACK_UUID_REPRESENTATION(Type.word("MsgPackUUIDRepresentation"), "ext",
            "A UUID in MsgPack: ext, str or bin."),
    OUTPUT_FORMAT_BSON_STRING_AS_STRING(Type.BOOL, "0", "Write String as a BSON string, not as binary."),
    FORMAT_CSV_DELIMITER(Type.CHAR, ",", "Delimiter of CSV."),
    FORMAT_CSV_ALLOW_SINGLE_QUOTES(Type.BOOL, "0", Text.GENERAL),
    FORMAT_CSV_ALLOW_DOUBLE_QUOTES(Type.BOOL, "1", Text.GENERAL),
    FORMAT_CSV_NULL_REPRESENTATION(Type.STRING, "\\N", Text.GENERAL),
    FORMAT_TSV_NULL_REPRESENTATION(Type.STRING, "\\N", Text.GENERAL),
    FORMAT_CUSTOM_ESCAPING_RULE(Type.word("EscapingRule"), "Escaped", Text.GENERAL),
    FORMAT_CUSTOM_FIELD_DELIMITER(Type.STRING, "\t", Text.GENERAL),
    FORMAT_CUSTOM_RESULT_AFTER_DELIMITER(Type.STRING, "", Text.GENERAL),
    FORMAT_CUSTOM_RESULT_BEFORE_DELIMITER(Type.STRING, "", Text.GENERAL),
    FORMAT_CUSTOM_ROW_AFTER_DELIMITER(Type.STRING, "\n", Text.GENERAL),
    FORMAT_CUSTOM_ROW_BEFORE_DELIMITER(Type.STRING, "", Text.GENERAL),
    FORMAT_CUSTOM_ROW_BETWEEN_DELIMITER(Type.STRING, "", Text.GENERAL),
    FORMAT_JSON_OBJECT_EACH_ROW_COLUMN_FOR_OBJECT_NAME(Type.STRING, "", Text.GENERAL),
    FORMAT_TEMPLATE_RESULTSET(Type.STRING, "", Text.GENERAL),
    FORMAT_TEMPLATE_RESULTSET_FORMAT(Type.STRING, "", Text.GENERAL),
    FORMAT_TEMPLATE_ROW(Type.STRING, "", Text.GENERAL),
    FORMAT_TEMPLATE_ROW_FORMAT(Type.STRING, "", Text.GENERAL),
    FORMAT_TEMPLATE_ROWS_BETWEEN_DELIMITER(Type.STRING, "\n", Text.GENERAL),
    FORMAT_REGEXP(Type.STRING, "", Text.GENERAL),
    FORMAT_REGEXP_ESCAPING_RULE(Type.word("EscapingRule"), "Raw", Text.GENERAL),
    FORMAT_REGEXP_SKIP_UNMATCHED(Type.BOOL, "0", Text.GENERAL),
    INPUT_FORMAT_CUSTOM_ALLOW_VARIABLE_NUMBER_OF_COLUMNS(Type.BOOL, "0", Text.GENERAL),
    INPUT_FORMAT_CUSTOM_DETECT_HEADER(Type.BOOL, "1", Text.GENERAL),
    INPUT_FORMAT_CUSTOM_SKIP_TRAILING_EMPTY_LINES(Type.BOOL, "0", Text.GENERAL),
    INPUT_FORMAT_JSON_VALIDATE_TYPES_FROM_METADATA(Type.BOOL, "1", Text.GENERAL),
    FORMAT_BINARY_MAX_STRING_SIZE(Type.UINT64, "1073741824", Text.GENERAL),
    FORMAT_BINARY_MAX_ARRAY_SIZE(Type.UINT64, "1073741824", Text.GENERAL),
    OUTPUT_FORMAT_JSON_QUOTE_64BIT_INTEGERS(Type.BOOL, "0", "Print 64-bit integers in quotes in JSON."),
    OUTPUT_FORMAT_JSON_QUOTE_64BIT_FLOATS(Type.BOOL, "0", Text.GENERAL),
    OUTPUT_FORMAT_JSON_QUOTE_DECIMALS(Type.BOOL, "0", Text.GENERAL),
    OUTPUT_FORMAT_JSON_QUOTE_DENORMALS(Type.BOOL, "0", Text.GENERAL),
    OUTPUT_FORMAT_JSON_ESCAPE_FORWARD_SLASHES(Type.BOOL, "1", Text.GENERAL),
    OUTPUT_FORMAT_JSON_ARRAY_OF_ROWS(Type.BOOL, "0", Text.GENERAL),
    OUTPUT_FORMAT_JSON_VALIDATE_UTF8(Type.BOOL, "0", Text.GENERAL),
    OUTPUT_FORMAT_JSON_NAMED_TUPLES_AS_OBJECTS(Type.BOOL, "1", "Write a named tuple as a JSON object."),
    OUTPUT_FORMAT_JSON_SKIP_NULL_VALUE_IN_NAMED_TUPLES(Type.BOOL, "0", "Leave out NULL elements of a named tuple."),
    OUTPUT_FORMAT_JSON_MAP_AS_ARRAY_OF_TUPLES(Type.BOOL, "0", "Write a map as a JSON array of keys with values."),
    OUTPUT_FORMAT_CSV_SERIALIZE_TUPLE_INTO_SEPARATE_COLUMNS(Type.BOOL, "1",
            "Write each element of a tuple as its own CSV field."),
    OUTPUT_FORMAT_CSV_HEADER_SERIALIZE_TUPLE_INTO_SEPARATE_COLUMNS(Type.BOOL, "1",
            "Name each element of a tuple in the CSV header."),
    OUTPUT_FORMAT_PRETTY_NAMED_TUPLES_AS_JSON(Type.BOOL, "1", "Show a named tuple as JSON in the Pretty formats."),
    OUTPUT_FORMAT_WRITE_STATISTICS(Type.BOOL, "1", Text.GENERAL),
    OUTPUT_FORMAT_CSV_CRLF_END_OF_LINE(Type.BOOL, "0", Text.GENERAL),
    OUTPUT_FORMAT_TSV_CRLF_END_OF_LINE(Type.BOOL, "0", Text.GENERAL),
    OUTPUT_FORMAT_DECIMAL_TRAILING_ZEROS(Type.BOOL, "0", Text.GENERAL),
    OUTPUT_FORMAT_VALUES_ESCAPE_QUOTE_WITH_QUOTE(Type.BOOL, "0", "It affects the output format."),
    OUTPUT_FORMAT_PRETTY_MAX_ROWS(Type.UINT64, "1000", "Rows that Pretty formats print."),
    OUTPUT_FORMAT_PRETTY_MAX_COLUMN_PAD_WIDTH(Type.UINT64, "250", Text.GENERAL),
    OUTPUT_FORMAT_PRETTY_MAX_VALUE_WIDTH(Type.UINT64, "10000", Text.GENERAL),
    OUTPUT_FORMAT_PRETTY_MAX_VALUE_WIDTH_APPLY_FOR_SINGLE_VALUE(Type.BOOL_AS_NUMBER, "0", Text.GENERAL),
    OUTPUT_FORMAT_PRETTY_COLOR(Type.word("UInt64Auto", "auto", "0", "1", "true", "false"), "auto",
            "With 1, Pretty formats are printed in colour."),
    OUTPUT_FORMAT_PRETTY_GRID_CHARSET(Type.word("String", "UTF-8", "ASCII"), "UTF-8", Text.GENERAL),
    OUTPUT_FORMAT_PRETTY_ROW_NUMBERS(Type.BOOL, "1", "Row numbers in Pretty formats."),
    OUTPUT_FORMAT_PRETTY_HIGHLIGHT_DIGIT_GROUPS(Type.BOOL, "1", Text.GENERAL),
    OUTPUT_FORMAT_PRETTY_MULTILINE_FIELDS(Type.BOOL, "1", Text.GENERAL),
    OUTPUT_FORMAT_PRETTY_SINGLE_LARGE_NUMBER_TIP_THRESHOLD(Type.UINT64, "1000000", Text.GENERAL),
    OUTPUT_FORMAT_PRETTY_DISPLAY_FOOTER_COLUMN_NAMES(Type.BOOL_AS_NUMBER, "1", Text.GENERAL),
    OUTPUT_FORMAT_PRETTY_DISPLAY_FOOTER_COLUMN_NAMES_MIN_ROWS(Type.UINT64, "50", Text.GENERAL),
    OUTPUT_FORMAT_PRETTY_FALLBACK_TO_VERTICAL(Type.BOOL, "1", Text.GENERAL),
    OUTPUT_FORMAT_PRETTY_FALLBACK_TO_VERTICAL_MAX_ROWS_PER_CHUNK(Type.UINT64, "10", Text.GENERAL),
    OUTPUT_FORMAT_PRETTY_FALLBACK_TO_VERTICAL_MIN_COLUMNS(Type.UINT64, "5", Text.GENERAL),
    OUTPUT_FORMAT_PRETTY_FALLBACK_TO_VERTICAL_MIN_TABLE_WIDTH(Type.UINT64, "250", Text.GENERAL),
    LOW_CARDINALITY_ALLOW_IN_NATIVE_FORMAT(Type.BOOL, "1", Text.GENERAL),
    SESSION_TIMEZONE(Type.ZONE, "", "Zone of the query instead of the server's.");

    /** How a value is read. */
    enum Kind {
        BOOL, NUMBER, TEXT
    }

    /** What a setting takes. Immutable. */
    public static final class Type {
        private static final Type BOOL = new Type(Kind.BOOL, "Bool");
        /** A switch that ClickHouse declares as a number. */
        private static final Type BOOL_AS_NUMBER = new Type(Kind.BOOL, "UInt64");
        private static final Type UINT64 = new Type(Kind.NUMBER, "UInt64");
        private static final Type FLOAT = new Type(Kind.NUMBER, "Float");
        private static final Type STRING = word("String");
        private static final Type CHAR = word("Char");
        private static final Type ZONE = word("Timezone");

        private final Kind kind;
        private final String name;
        private final List<String> words;

        private Type(Kind kind, String name, String... words) {
            this.kind = kind;
            this.name = name;
            this.words = List.of(words);
        }

        /** A statement that sets another word is refused. */
        private static Type oneOf(String... words) {
            return word("Enum", words);
        }

        /** A text that is checked when a format uses it. */
        private static Type word(String name, String... words) {
            return new Type(Kind.TEXT, name, words);
        }

        /** As {@code system.settings} prints it. */
        public String name() {
            return name;
        }

        /** The possible values; empty when anything goes. */
        public List<String> words() {
            return words;
        }
    }

    /** Descriptions that many settings share. */
    private static final class Text {
        static final String GENERAL = "Controls input and output formats, as in ClickHouse.";
        static final String INFERENCE = "For schema inference, as in ClickHouse.";
        static final String AVRO = "For the Avro formats and the schema registry.";
        static final String PARQUET = "For the Parquet format.";
        static final String ORC = "For the ORC format.";
        static final String CAPN_PROTO = "For the CapnProto format.";
        static final String ARROW = "For the Arrow format.";
    }

    private static final Map<String, FormatSetting> BY_NAME = Stream.of(values())
            .collect(Collectors.toUnmodifiableMap(FormatSetting::settingName, s -> s));

    private final String settingName = name().toLowerCase(Locale.ROOT);
    @SuppressWarnings("ImmutableEnumChecker") // its list is a copy
    private final Type type;
    private final String defaultText;
    private final String description;

    FormatSetting(Type type, String defaultText, String description) {
        this.type = type;
        this.defaultText = defaultText;
        this.description = description;
    }

    public static @Nullable FormatSetting byName(String name) {
        return BY_NAME.get(name);
    }

    /** As ClickHouse spells it. */
    public String settingName() {
        return settingName;
    }

    public Type type() {
        return type;
    }

    public String defaultText() {
        return defaultText;
    }

    public String description() {
        return description;
    }

    Kind kind() {
        return type.kind;
    }

    boolean allows(String text) {
        return type.words.isEmpty() || type.words.contains(text);
    }
}
