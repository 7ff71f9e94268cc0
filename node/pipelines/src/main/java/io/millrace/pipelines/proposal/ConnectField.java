package io.millrace.pipelines.proposal;

import io.millrace.ingest.block.KeptMessage;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

/**
 * A field as the {@code schema} beside a message of Kafka Connect's JSON converter declares it.
 *
 * @param type        {@code int32}, {@code bytes}, …
 * @param logicalName such as {@code io.debezium.time.Date}, or empty
 * @param scale       of a decimal, as text
 */
record ConnectField(String type, String logicalName, boolean isOptional, String scale) {
    private static final String MEMBERS = "field String, type String, name String, optional Bool, parameters Tuple(scale String)";
    private static final Schema SCHEMA = new Schema(List.of(new Field("schema",
            DataTypes.parse("Tuple(fields Array(Tuple(" + MEMBERS + ", fields Array(Tuple(" + MEMBERS + ")))))"))));
    private static final int DECIMAL_DIGITS = 38;
    private static final int VARIABLE_SCALE = 30;

    /**
     * By name. Of several declarations of a field the first counts, which is the newest.
     *
     * @param isChange whether the row is in {@code after}, and not the payload itself
     */
    static Map<String, ConnectField> declaredIn(List<KeptMessage> messages, SampleParser parser, boolean isChange) {
        FieldSample fields = fieldsOf(FieldSample.of(SCHEMA, parser.parse(messages, SCHEMA, "").rows()).getFirst());
        if (isChange) {
            IntFunction<Optional<String>> names = member(fields, "field").textByRow();
            fields = fieldsOf(fields.where(row -> names.apply(row).equals(Optional.of("after"))));
        }
        List<String> names = member(fields, "field").texts();
        List<String> types = member(fields, "type").texts();
        List<String> logicalNames = member(fields, "name").texts();
        List<String> optional = member(fields, "optional").texts();
        List<String> scales = member(member(fields, "parameters"), "scale").texts();
        Map<String, ConnectField> declared = new HashMap<>();
        for (int i = 0; i < names.size(); i++) {
            declared.putIfAbsent(names.get(i),
                    new ConnectField(types.get(i), logicalNames.get(i), optional.get(i).equals("true"), scales.get(i)));
        }
        return declared;
    }

    private static FieldSample fieldsOf(FieldSample struct) {
        return member(struct, "fields").elements().orElseThrow();
    }

    private static FieldSample member(FieldSample struct, String name) {
        return FieldSample.find(struct.members(), name).orElseThrow();
    }

    /** The column that the logical name asks for; empty for a name that changes nothing. */
    Optional<ColumnChoice> logicalColumn(FieldSample field) {
        String name = logicalName.replaceFirst("^(io\\.debezium\\.time|org\\.apache\\.kafka\\.connect\\.data)\\.", "");
        return switch (name) {
            case "Date" -> time(field, EpochUnit.DAYS);
            case "Timestamp" -> time(field, EpochUnit.MILLIS);
            case "MicroTimestamp" -> time(field, EpochUnit.MICROS);
            case "NanoTimestamp" -> time(field, EpochUnit.NANOS);
            case "ZonedTimestamp" ->
                Optional.of(ColumnChoice.plain(field.name(), EpochUnit.MICROS.type(false), "A time in the schema")
                        .around(TimeFields.usualDay(field)));
            case "Decimal" -> decimal(field);
            case "io.debezium.data.VariableScaleDecimal" -> Optional.of(variableDecimal(field));
            case "io.debezium.data.Uuid" ->
                Optional.of(ColumnChoice.plain(field.name(), DataTypes.parse("UUID"), "A UUID in the schema"));
            default -> Optional.empty();
        };
    }

    private static Optional<ColumnChoice> time(FieldSample field, EpochUnit unit) {
        return Optional.of(TimeFields.counting(field, unit, false, false));
    }

    private Optional<ColumnChoice> decimal(FieldSample field) {
        if (!scale.matches("\\d{1,2}") || Integer.parseInt(scale) > DECIMAL_DIGITS) {
            return Optional.empty();
        }
        DataType decimal = new DecimalType(DECIMAL_DIGITS, Integer.parseInt(scale));
        if (field.plainType() != StringType.STRING) {
            return Optional.of(ColumnChoice.plain(field.name(), decimal, "A decimal in the schema"));
        }
        UnaryOperator<String> decode = text -> "reinterpret(" + digits(text, 16) + ", '" + decimal.text() + "')";
        return Optional.of(new ColumnChoice(field.name(), decimal, StringType.STRING, decode,
                "A decimal in the schema, which is sent as Base64 of its digits", Optional.empty()));
    }

    /** A value with more digits than the column has makes the view fail, and is not cut. */
    private static ColumnChoice variableDecimal(FieldSample field) {
        UnaryOperator<String> decode = json -> {
            String scale = "JSONExtractInt(" + json + ", 'scale')";
            String base64 = "JSONExtractString(" + json + ", 'value')";
            return "toDecimal256(concat(toString(" + digits(base64, 32) + "), 'e', toString(throwIf(" + scale + " > "
                    + VARIABLE_SCALE + " OR length(" + base64
                    + ") > 40, 'The decimal has too many digits') - " + scale + ")), " + VARIABLE_SCALE + ")";
        };
        return new ColumnChoice(field.name(), new DecimalType(76, VARIABLE_SCALE), StringType.STRING, decode,
                "A decimal in the schema, which is sent with its scale and the Base64 of its digits", Optional.empty());
    }

    /** The digits are big-endian and as short as they can be, so the sign must be extended. */
    private static String digits(String base64, int bytes) {
        return "reinterpretAsInt" + Byte.SIZE * bytes + "(concat(reverse(base64Decode(" + base64
                + ")), repeat(unhex(if(hex(base64Decode(" + base64 + ")) >= '8', 'FF', '00')), " + bytes + ")))";
    }

    /** Empty for texts, bytes and composite types, whose values tell as much. */
    Optional<DataType> numberType() {
        return Optional.ofNullable(switch (type) {
            case "int8", "int16", "int32", "int64" -> DataTypes.parse("I" + type.substring(1));
            case "float", "float32", "double", "float64" -> NumberType.FLOAT64;
            case "boolean" -> BoolType.BOOL;
            default -> null;
        });
    }
}
