package io.millrace.pipelines.proposal;

import io.millrace.formats.infer.ColumnRules;
import io.millrace.formats.infer.LosslessGuess;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.LowCardinalityType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.TimeType;
import io.millrace.values.type.tuple.TupleType;
import io.millrace.values.type.uuid.UuidType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Gives a field its type. A sample is small, so a type is narrow only where a schema promises that it is enough. Pure.
 *
 * @param hasSchema whether the inferred types come from a schema
 * @param isJson    whether an object can be read into a JSON column
 * @param isCopy    whether the rows copy those of a database, where NULL differs from an empty text
 * @param keepsText whether objects stay the texts that they were sent as, since only a lake gets them
 * @param declared  what Kafka Connect says of the fields
 */
record ColumnChooser(boolean hasSchema, boolean isJson, boolean isCopy, boolean keepsText,
        Map<String, ConnectField> declared) {
    private static final Pattern UUID_TEXT = Pattern.compile("[\\da-f]{8}(-[\\da-f]{4}){3}-[\\da-f]{12}");
    private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z_]\\w*");
    /** With fewer values the sample is too small to show their kind. */
    private static final int TELLING_VALUES = 10;
    private static final ColumnRules.Repetition REPETITION = new ColumnRules.Repetition(TELLING_VALUES, 5);
    private static final int MAX_TYPED_PATHS = 16;
    private static final int WIDEST_DECIMAL = 76;

    /** @param isKey a column of the sorting key, which is never NULL */
    ColumnChoice choose(FieldSample field, boolean isKey) {
        Optional<ConnectField> connect = Optional.ofNullable(declared.get(field.name()));
        ColumnChoice choice = connect.flatMap(known -> known.logicalColumn(field))
                .or(() -> connect.flatMap(ConnectField::numberType).map(type -> ofSchema(field, type)))
                .or(() -> isKey && !(field.plainType() instanceof TimeType) ? Optional.empty()
                        : TimeFields.recognise(field))
                .orElseGet(() -> ofValues(field));
        if (isKey || !ColumnRules.mayBeNullable(choice.type())) {
            return choice;
        }
        int nullCount = field.nullCount();
        if (connect.isPresent() || hasSchema) {
            boolean isOptional = connect.map(ConnectField::isOptional)
                    .orElseGet(() -> TypeTraits.withoutLowCardinality(field.type()).isNullable());
            return isOptional ? choice.nullable("The schema allows NULL") : choice;
        }
        if (isCopy) {
            return choice.nullable("No schema says that the source has no NULL here");
        }
        return nullCount == 0 || !ColumnRules.needsNullForMissing(choice.type()) ? choice
                : choice.nullable("Missing in " + nullCount + " of " + field.values().rowCount() + " rows");
    }

    /** The column with a type that the user has asked for. */
    ColumnChoice retyped(FieldSample field, ColumnChoice proposed, DataType wanted) {
        if (wanted.equals(proposed.type())) {
            return proposed;
        }
        DataType plain = TypeTraits.plain(wanted);
        if (plain instanceof TimeType) {
            Optional<ColumnChoice> time = TypeTraits.plain(proposed.type()) instanceof TimeType ? Optional.of(proposed)
                    : TimeFields.ofNumbers(field);
            return time.filter(ColumnChoice::isConverted)
                    .map(converted -> converted.storedAs(wanted, "").asGiven())
                    .orElseGet(() -> given(new Field(field.name(), wanted)).around(TimeFields.usualDay(field)));
        }
        if (hasSchema && TypeTraits.plain(proposed.type()) instanceof DecimalType) {
            return exact(given(new Field(field.name(), wanted)));
        }
        boolean staysDecimal = TypeTraits.plain(proposed.type()) instanceof DecimalType
                && NumberRules.isAnyNumber(plain);
        return staysDecimal && proposed.isConverted() ? proposed.storedAs(wanted, "").asGiven()
                : given(new Field(field.name(), wanted));
    }

    /** The source may raise the scale of a decimal. Its new digits must make a dead letter, and not be cut off. */
    private ColumnChoice exact(ColumnChoice column) {
        if (!isCopy || !(TypeTraits.plain(column.type()) instanceof DecimalType decimal)
                || decimal.precision() == WIDEST_DECIMAL) {
            return column;
        }
        int scale = decimal.scale();
        DataType finer = new DecimalType(WIDEST_DECIMAL, scale + (WIDEST_DECIMAL - decimal.precision()) / 2);
        return new ColumnChoice(column.name(), column.type(),
                column.isNullable() ? TypeTraits.asNullable(finer) : finer,
                number -> number + " + throwIf(" + number + " != round(" + number + ", " + scale + "), "
                        + SqlText.string(column.name() + " has more than " + scale + " digits after the point") + ")",
                column.reason(), column.usualDay(), column.isGiven());
    }

    /** What Kafka Connect declares of those columns whose values mean nothing without it. */
    Map<String, ConnectField> reliedOn(List<ColumnChoice> columns) {
        Map<String, ConnectField> relied = new LinkedHashMap<>();
        for (ColumnChoice column : columns) {
            ConnectField field = declared.get(column.name());
            if (field != null && column.isConverted() && !field.logicalName().isEmpty()) {
                relied.put(column.name(), field);
            }
        }
        return relied;
    }

    static ColumnChoice given(Field column) {
        return ColumnChoice.plain(column.name(), column.type(), "").asGiven();
    }

    private static ColumnChoice ofSchema(FieldSample field, DataType type) {
        return ColumnChoice.plain(field.name(), type, "As in the schema");
    }

    private ColumnChoice ofValues(FieldSample field) {
        DataType type = field.plainType();
        if (type == StringType.STRING) {
            return ofTexts(field);
        }
        if (hasSchema) {
            return exact(ofSchema(field, type));
        }
        if (NumberRules.isInteger(type) && type != BoolType.BOOL) {
            return isMeasure(field)
                    ? ColumnChoice.plain(field.name(), NumberType.FLOAT64,
                            "Whole numbers so far, but its name suggests that fractions may come")
                    : ColumnChoice.plain(field.name(), type, "Whole numbers, with room for larger ones");
        }
        if (keepsText && isJson && (type instanceof JsonType || !field.members().isEmpty())) {
            return ColumnChoice.plain(field.name(), TypeTraits.asNullable(StringType.STRING),
                    "An object, kept as the JSON text that was sent, with the keys that the sample has not shown");
        }
        if (isJson && !field.members().isEmpty()) {
            // A typed path would give a default to a NULL of the source.
            return ColumnChoice.plain(field.name(), isCopy ? JsonType.JSON : jsonOf(field),
                    "An object. JSON also keeps the keys that the sample has not shown");
        }
        return ColumnChoice.plain(field.name(), nested(field),
                NumberRules.isFloating(type) ? "Numbers with fractions"
                        : type == BoolType.BOOL ? "True or false"
                                : type instanceof ArrayType ? "Lists" : "As in the sample");
    }

    private static boolean isMeasure(FieldSample numbers) {
        return ColumnRules.isMeasureName(numbers.name()) && fitsFloat(numbers);
    }

    private static boolean fitsFloat(FieldSample numbers) {
        return numbers.texts().stream().allMatch(LosslessGuess::fitsFloat64);
    }

    private ColumnChoice ofTexts(FieldSample field) {
        List<String> all = field.texts();
        List<String> texts = all.stream().filter(text -> !text.isEmpty()).toList();
        if (texts.isEmpty()) {
            return hasSchema || declared.containsKey(field.name()) ? ofSchema(field, StringType.STRING)
                    : ColumnChoice.plain(field.name(), StringType.STRING, "No value in the sample. String takes any");
        }
        if (!hasSchema && texts.size() >= TELLING_VALUES && all.stream().allMatch(UUID_TEXT.asMatchPredicate())) {
            return ColumnChoice.plain(field.name(), UuidType.UUID,
                    "All values are UUIDs, which take 16 bytes in this type");
        }
        long distinct = texts.stream().distinct().count();
        // The newest messages may well come from a few users, of whom there are millions.
        boolean repeats = REPETITION.isReachedBy(texts.size(), distinct) && !ColumnRules.isIdentityName(field.name());
        return ColumnChoice.plain(field.name(), repeats ? new LowCardinalityType(StringType.STRING) : StringType.STRING,
                "Text, with " + (repeats ? "only " : "") + distinct + " different of " + texts.size() + " values"
                        + (!hasSchema && texts.stream().allMatch(LosslessGuess::isNumber)
                                ? LosslessGuess.lossAsFloats(texts, isJson).map(why -> ". " + why).orElse("")
                                : ""));
    }

    /** The type that takes any object. JSON would drop its nulls and respell its dates on the way to a lake's text. */
    DataType objectType() {
        return keepsText ? StringType.STRING : JsonType.JSON;
    }

    /** The inferred type, with Nullable only where the sample has a NULL. */
    private DataType nested(FieldSample field) {
        Optional<FieldSample> elements = field.elements();
        if (elements.isPresent()) {
            FieldSample inner = elements.get();
            DataType element = isJson && !inner.members().isEmpty() ? objectType() : nested(inner);
            return new ArrayType(
                    inner.nullCount() > 0 && inner.members().isEmpty() ? TypeTraits.asNullable(element) : element);
        }
        return field.plainType();
    }

    /** Texts and measures that every message has get a type, so that queries can group by them without a cast. */
    private static DataType jsonOf(FieldSample object) {
        List<String> paths = typedPaths(object, "").limit(MAX_TYPED_PATHS).toList();
        return paths.isEmpty() ? JsonType.JSON : DataTypes.parse("JSON(" + String.join(", ", paths) + ")");
    }

    private static Stream<String> typedPaths(FieldSample object, String prefix) {
        return object.members()
                .stream()
                .filter(member -> PLAIN_NAME.matcher(member.name()).matches())
                .flatMap(member -> {
                    DataType type = member.plainType();
                    if (type instanceof TupleType) {
                        return typedPaths(member, prefix + member.name() + ".");
                    }
                    // Without a type, JSON rejects a number beyond 64 bits, and rounds a long fraction.
                    if (type == StringType.STRING && member.nullCount() > 0
                            && member.texts().stream().allMatch(LosslessGuess::isNumber) && !fitsFloat(member)) {
                        return Stream.of(SqlText.quotedIdentifier(prefix + member.name()) + " Nullable(String)");
                    }
                    // A path with an integer type would cut off a later fraction, and make no dead letter.
                    boolean isFloat = NumberRules.isFloating(type) ? fitsFloat(member)
                            : NumberRules.isInteger(type) && type != BoolType.BOOL && isMeasure(member);
                    return (isFloat || type == StringType.STRING) && member.nullCount() == 0
                            ? Stream.of(SqlText.quotedIdentifier(prefix + member.name()) + " "
                                    + (isFloat ? "Float64" : "String"))
                            : Stream.empty();
                });
    }
}
