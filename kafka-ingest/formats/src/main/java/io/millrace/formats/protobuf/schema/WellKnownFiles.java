package io.millrace.formats.protobuf.schema;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Files that can be imported without being there: the 30 that Confluent's serializers register no reference for. */
final class WellKnownFiles {
    private static final String TIME = " { int64 seconds = 1; int32 nanos = 2; }";
    private static final String FIELD_TYPES = "TYPE_UNKNOWN TYPE_DOUBLE TYPE_FLOAT TYPE_INT64 TYPE_UINT64 TYPE_INT32 TYPE_FIXED64"
            + " TYPE_FIXED32 TYPE_BOOL TYPE_STRING TYPE_GROUP TYPE_MESSAGE TYPE_BYTES TYPE_UINT32 TYPE_ENUM TYPE_SFIXED32"
            + " TYPE_SFIXED64 TYPE_SINT32 TYPE_SINT64";
    private static final String TYPE = """
            import 'google/protobuf/any.proto'; import 'google/protobuf/source_context.proto';
            message Type { string name = 1; repeated Field fields = 2; repeated string oneofs = 3; repeated Option options = 4;
                SourceContext source_context = 5; Syntax syntax = 6; string edition = 7; }
            message Enum { string name = 1; repeated EnumValue enumvalue = 2; repeated Option options = 3;
                SourceContext source_context = 4; Syntax syntax = 5; string edition = 6; }
            message EnumValue { string name = 1; int32 number = 2; repeated Option options = 3; }
            message Option { string name = 1; Any value = 2; }
            enum Syntax { SYNTAX_PROTO2 = 0; SYNTAX_PROTO3 = 1; SYNTAX_EDITIONS = 2; }
            message Field { Kind kind = 1; Cardinality cardinality = 2; int32 number = 3; string name = 4; string type_url = 6;
                int32 oneof_index = 7; bool packed = 8; repeated Option options = 9; string json_name = 10; string default_value = 11;
            """ + counted("Kind", FIELD_TYPES)
            + counted("Cardinality",
                    "CARDINALITY_UNKNOWN CARDINALITY_OPTIONAL CARDINALITY_REQUIRED CARDINALITY_REPEATED")
            + "}";
    private static final String API = """
            import 'google/protobuf/source_context.proto'; import 'google/protobuf/type.proto';
            message Api { string name = 1; repeated Method methods = 2; repeated Option options = 3; string version = 4;
                SourceContext source_context = 5; repeated Mixin mixins = 6; Syntax syntax = 7; string edition = 8; }
            message Method { string name = 1; string request_type_url = 2; bool request_streaming = 3; string response_type_url = 4;
                bool response_streaming = 5; repeated Option options = 6; Syntax syntax = 7; string edition = 8; }
            message Mixin { string name = 1; string root = 2; }""";

    private WellKnownFiles() {}

    static @Nullable String text(String path) {
        String types = switch (path) {
            case "google/protobuf/timestamp.proto" -> "message Timestamp" + TIME;
            case "google/protobuf/duration.proto" -> "message Duration" + TIME;
            case "google/protobuf/empty.proto" -> "message Empty {}";
            case "google/protobuf/any.proto" -> "message Any { string type_url = 1; bytes value = 2; }";
            case "google/protobuf/field_mask.proto" -> "message FieldMask { repeated string paths = 1; }";
            case "google/protobuf/wrappers.proto" ->
                Stream.of("Double", "Float", "Int64", "UInt64", "Int32", "UInt32", "Bool", "String", "Bytes")
                        .map(type -> "message " + type + "Value { " + type.toLowerCase(Locale.ROOT) + " value = 1; }")
                        .collect(Collectors.joining());
            case "google/protobuf/struct.proto" -> """
                    message Struct { map<string, Value> fields = 1; }
                    message ListValue { repeated Value values = 1; }
                    enum NullValue { NULL_VALUE = 0; }
                    message Value { oneof kind { NullValue null_value = 1; double number_value = 2; string string_value = 3;
                        bool bool_value = 4; Struct struct_value = 5; ListValue list_value = 6; } }""";
            case "google/protobuf/source_context.proto" -> "message SourceContext { string file_name = 1; }";
            case "google/protobuf/type.proto" -> TYPE;
            case "google/protobuf/api.proto" -> API;
            case "google/protobuf/descriptor.proto" -> descriptor();
            // They hold only features that steer code generators.
            case "google/protobuf/cpp_features.proto", "google/protobuf/go_features.proto",
                    "google/protobuf/java_features.proto" ->
                "";
            default -> null;
        };
        return types != null ? file("google.protobuf", types) : ofRegistry(path);
    }

    /** It is imported for options, which are skipped. Its messages have no fields here, so a field of such a type can only be left out. */
    private static String descriptor() {
        return Stream.of("FileDescriptorSet", "FileDescriptorProto", "DescriptorProto", "OneofDescriptorProto",
                "EnumDescriptorProto", "EnumValueDescriptorProto", "ServiceDescriptorProto", "MethodDescriptorProto",
                "FileOptions", "MessageOptions", "FieldOptions", "OneofOptions", "EnumOptions", "EnumValueOptions",
                "ServiceOptions", "MethodOptions", "ExtensionRangeOptions", "UninterpretedOption", "FeatureSet",
                "FeatureSetDefaults", "SourceCodeInfo", "GeneratedCodeInfo")
                .map(name -> "message " + name + " {} ")
                .collect(Collectors.joining())
                + "message FieldDescriptorProto { " + counted("Type", FIELD_TYPES)
                + counted("Label", "LABEL_UNKNOWN LABEL_OPTIONAL LABEL_REQUIRED LABEL_REPEATED") + "}";
    }

    /** Registries have these built in, and list no reference for them. */
    private static @Nullable String ofRegistry(String path) {
        return switch (path) {
            case "confluent/meta.proto" -> file("confluent", """
                    message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; repeated Rule rules = 4; }
                    message Rule { string name = 1; string doc = 2; string expr = 3; string sql = 4; }""");
            case "confluent/type/decimal.proto" ->
                file("confluent.type", "message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }");
            case "confluent/type/variant.proto" ->
                file("confluent.type", "message Variant { bytes metadata = 1; bytes value = 2; }");
            default -> {
                String types = commonTypes(path);
                yield types == null ? null : file("google.type", types);
            }
        };
    }

    private static @Nullable String commonTypes(String path) {
        return switch (path) {
            case "google/type/calendar_period.proto" ->
                counted("CalendarPeriod", "CALENDAR_PERIOD_UNSPECIFIED DAY WEEK FORTNIGHT MONTH QUARTER HALF YEAR");
            case "google/type/color.proto" ->
                """
                    import 'google/protobuf/wrappers.proto';
                    message Color { float red = 1; float green = 2; float blue = 3; google.protobuf.FloatValue alpha = 4; }""";
            case "google/type/date.proto" -> "message Date { int32 year = 1; int32 month = 2; int32 day = 3; }";
            case "google/type/datetime.proto" -> """
                    import 'google/protobuf/duration.proto';
                    message DateTime { int32 year = 1; int32 month = 2; int32 day = 3; int32 hours = 4; int32 minutes = 5;
                        int32 seconds = 6; int32 nanos = 7;
                        oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; } }
                    message TimeZone { string id = 1; string version = 2; }""";
            case "google/type/dayofweek.proto" ->
                counted("DayOfWeek",
                        "DAY_OF_WEEK_UNSPECIFIED MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY SUNDAY");
            case "google/type/decimal.proto" -> "message Decimal { string value = 1; }";
            case "google/type/expr.proto" ->
                "message Expr { string expression = 1; string title = 2; string description = 3; string location = 4; }";
            case "google/type/fraction.proto" -> "message Fraction { int64 numerator = 1; int64 denominator = 2; }";
            case "google/type/interval.proto" ->
                """
                    import 'google/protobuf/timestamp.proto';
                    message Interval { google.protobuf.Timestamp start_time = 1; google.protobuf.Timestamp end_time = 2; }""";
            case "google/type/latlng.proto" -> "message LatLng { double latitude = 1; double longitude = 2; }";
            case "google/type/money.proto" ->
                "message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }";
            case "google/type/month.proto" -> counted("Month",
                    "MONTH_UNSPECIFIED JANUARY FEBRUARY MARCH APRIL MAY JUNE JULY AUGUST SEPTEMBER OCTOBER NOVEMBER DECEMBER");
            case "google/type/phone_number.proto" -> """
                    message PhoneNumber { message ShortCode { string region_code = 1; string number = 2; }
                        oneof kind { string e164_number = 1; ShortCode short_code = 2; } string extension = 3; }""";
            case "google/type/postal_address.proto" -> """
                    message PostalAddress { int32 revision = 1; string region_code = 2; string language_code = 3;
                        string postal_code = 4; string sorting_code = 5; string administrative_area = 6; string locality = 7;
                        string sublocality = 8; repeated string address_lines = 9; repeated string recipients = 10;
                        string organization = 11; }""";
            case "google/type/quaternion.proto" ->
                "message Quaternion { double x = 1; double y = 2; double z = 3; double w = 4; }";
            case "google/type/timeofday.proto" ->
                "message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }";
            default -> null;
        };
    }

    /** An enum whose values count from 0. */
    private static String counted(String name, String values) {
        String[] names = values.split(" ", -1);
        return IntStream.range(0, names.length)
                .mapToObj(i -> names[i] + " = " + i + "; ")
                .collect(Collectors.joining("", "enum " + name + " { ", "} "));
    }

    private static String file(String packageName, String types) {
        return "syntax = 'proto3'; package " + packageName + "; " + types;
    }
}
