package io.millrace.formats.capnproto;

import io.millrace.formats.capnproto.schema.CapnField;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.input.TypedInput;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.enumeration.EnumType;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Pairs the values of a Cap'n Proto enum with those of an Enum column. A String column reads their names. */
final class CapnEnum {
    private final CapnField field;
    private final DataType type;
    /** By number: the name in the column, or null if it has no such value. */
    private final byte[][] names;
    // The values of the column in ascending order, and the number of each.
    private final int[] values;
    private final int[] numbers;

    CapnEnum(CapnField field, DataType type, FormatSettings settings) {
        List<String> enumerants = field.type().enumerants();
        List<EnumType.Entry> entries = type instanceof EnumType column
                ? column.entries().stream().sorted(Comparator.comparingInt(EnumType.Entry::value)).toList()
                : List.of();
        // A generated schema has the names of the column, but numbers them from 0.
        String mode = settings.text(FormatSetting.FORMAT_SCHEMA).isEmpty() ? "by_names"
                : settings.text(FormatSetting.FORMAT_CAPN_PROTO_ENUM_COMPARISING_MODE);
        this.field = field;
        this.type = type;
        this.values = entries.stream().mapToInt(EnumType.Entry::value).toArray();
        this.numbers = entries.stream().mapToInt(entry -> match(entry, enumerants, mode)).toArray();
        this.names = new byte[enumerants.size()][];
        if (entries.isEmpty()) {
            Arrays.setAll(names, i -> enumerants.get(i).getBytes(StandardCharsets.UTF_8));
        }
        for (int i = 0; i < numbers.length; i++) {
            if (numbers[i] < 0 || numbers[i] >= names.length || names[numbers[i]] != null) {
                throw new UserException(ErrorCode.CAPN_PROTO_BAD_CAST,
                        "The enum of field " + field.name() + " has no value for '" + entries.get(i).name() + "' = "
                                + values[i]
                                + " with format_capn_proto_enum_comparising_mode = '" + mode + "'");
            }
            names[numbers[i]] = entries.get(i).name().getBytes(StandardCharsets.UTF_8);
        }
    }

    private static int match(EnumType.Entry entry, List<String> enumerants, String mode) {
        return switch (mode) {
            case "by_values" -> entry.value();
            case "by_names" -> enumerants.indexOf(entry.name());
            case "by_names_case_insensitive" -> IntStream.range(0, enumerants.size())
                    .filter(i -> enumerants.get(i).equalsIgnoreCase(entry.name()))
                    .findFirst()
                    .orElse(-1);
            default ->
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Unknown format_capn_proto_enum_comparising_mode '"
                        + mode + "'. Use by_values, by_names or by_names_case_insensitive");
        };
    }

    void put(int number, TypedInput to) {
        if (number >= names.length || names[number] == null) {
            throw unknown(number);
        }
        to.putValidText(names[number], 0, names[number].length);
    }

    int numberOf(int value) {
        int index = Arrays.binarySearch(values, value);
        if (index < 0) {
            throw unknown(value);
        }
        return numbers[index];
    }

    private UserException unknown(int value) {
        return new UserException(ErrorCode.INCORRECT_DATA,
                "Unknown value " + value + " of enum field " + field.name() + " for " + type.text());
    }
}
