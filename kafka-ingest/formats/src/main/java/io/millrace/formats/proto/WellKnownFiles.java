package io.millrace.formats.proto;

import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Files that can be imported without being there. */
final class WellKnownFiles {
    private static final String TIME = " { int64 seconds = 1; int32 nanos = 2; }";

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
            // Imported for options, which are skipped.
            case "google/protobuf/descriptor.proto", "confluent/meta.proto" -> "";
            default -> null;
        };
        return types != null ? file("google.protobuf", types) : ofRegistry(path);
    }

    /** Registries have these built in, and list no reference for them. */
    private static @Nullable String ofRegistry(String path) {
        return switch (path) {
            case "google/type/date.proto" ->
                file("google.type", "message Date { int32 year = 1; int32 month = 2; int32 day = 3; }");
            case "google/type/timeofday.proto" -> file("google.type",
                    "message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }");
            case "google/type/money.proto" ->
                file("google.type", "message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }");
            case "google/type/latlng.proto" ->
                file("google.type", "message LatLng { double latitude = 1; double longitude = 2; }");
            case "confluent/type/decimal.proto" ->
                file("confluent.type", "message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }");
            default -> null;
        };
    }

    private static String file(String packageName, String types) {
        return "syntax = 'proto3'; package " + packageName + "; " + types;
    }
}
