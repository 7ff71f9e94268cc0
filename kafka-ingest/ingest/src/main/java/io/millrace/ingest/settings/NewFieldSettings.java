package io.millrace.ingest.settings;

import io.millrace.formats.input.RowDecoder;
import io.millrace.formats.unknown.MemberPaths;
import io.millrace.formats.unknown.UnknownFields;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.JsonType;
import io.millrace.values.type.string.StringType;
import java.util.List;

/**
 * What a Kafka table does with the fields of messages that no column takes. They are counted in any case.
 *
 * @param addsColumns     {@code kafka_new_fields = 'add'}
 * @param keptIn          {@code kafka_new_fields_column}, or empty
 * @param within          {@code kafka_new_fields_in}, or empty
 * @param maxAddedColumns {@code kafka_max_added_columns}
 */
public record NewFieldSettings(boolean addsColumns, String keptIn, String within, int maxAddedColumns) {
    static final int DEFAULT_MAX_ADDED = 100;
    public static final NewFieldSettings DEFAULT = new NewFieldSettings(false, "", "", DEFAULT_MAX_ADDED);

    static NewFieldSettings parse(String mode, String column, String within, long maxAdded) {
        if (!List.of("", "count", "keep", "add").contains(mode)) {
            throw bad("Unknown kafka_new_fields '" + mode + "'. Must be one of ['count', 'keep', 'add']");
        }
        if (mode.equals("keep") && column.isEmpty()) {
            throw bad(
                    "kafka_new_fields = 'keep' needs kafka_new_fields_column: the JSON or String column that gets them");
        }
        if (!mode.equals("keep") && !mode.equals("add") && !column.isEmpty()) {
            throw bad("kafka_new_fields_column needs kafka_new_fields = 'keep' or 'add'");
        }
        if (mode.equals("add") && !within.isEmpty()) {
            throw bad(
                    "kafka_new_fields_in needs kafka_new_fields = 'count' or 'keep': members of a Tuple are not added");
        }
        if (maxAdded < 0 || maxAdded > UnknownFields.MAX_NAMES) {
            throw bad("kafka_max_added_columns must be from 0 to " + UnknownFields.MAX_NAMES + ", but is " + maxAdded);
        }
        return new NewFieldSettings(mode.equals("add"), column, within, (int) maxAdded);
    }

    public boolean onlyCounts() {
        return !addsColumns && keptIn.isEmpty();
    }

    /** The settings of the format, with those that keeping and adding cannot do without. */
    public FormatSettings laidOver(FormatSettings format) {
        FormatSettings skipping = onlyCounts() ? format
                : format.with(FormatSetting.INPUT_FORMAT_SKIP_UNKNOWN_FIELDS, "1");
        // Producers with the older schema go on writing after a column is added.
        return addsColumns ? skipping.with(FormatSetting.INPUT_FORMAT_AVRO_ALLOW_MISSING_FIELDS, "1") : skipping;
    }

    /**
     * Makes a new decoder report the fields that it skips.
     *
     * @throws UserException BAD_ARGUMENTS (36) if the format or the columns do not allow what is set
     */
    public UnknownFields watch(RowDecoder decoder, String format, Schema columns) {
        if (!within.isEmpty()
                && MemberPaths.typeAt(columns.fields(), within)
                        .map(MemberPaths::membersOf)
                        .orElse(List.of())
                        .isEmpty()) {
            throw bad("kafka_new_fields_in is '" + within + "', but the table has no named Tuple with this path");
        }
        UnknownFields fields = new UnknownFields(addsColumns,
                keptIn.isEmpty() ? UnknownFields.NO_COLUMN : keptColumn(columns), within);
        if (!decoder.tellUnknownFields(fields) && !onlyCounts()) {
            throw bad("kafka_new_fields = '" + (addsColumns ? "add" : "keep") + "' is not supported for the format "
                    + format
                    + ". It needs JSON objects, as in JSONEachRow, or Avro");
        }
        return fields;
    }

    private int keptColumn(Schema columns) {
        int position = columns.indexOf(keptIn);
        if (position < 0) {
            throw bad("kafka_new_fields_column is '" + keptIn + "', but the table has no such column");
        }
        DataType type = columns.field(position).type();
        if (TypeTraits.plain(type) != StringType.STRING && !(TypeTraits.plain(type) instanceof JsonType)) {
            throw bad("kafka_new_fields_column must be a JSON or String column, but " + keptIn + " is " + type.text());
        }
        return position;
    }

    private static UserException bad(String message) {
        return new UserException(ErrorCode.BAD_ARGUMENTS, message);
    }
}
