package io.millrace.formats.debezium;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonScan;
import io.millrace.values.type.Field;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Appends values that were read from the source database itself to a column, exactly as if they had come in messages. It belongs to one thread. Its
 * methods throw a {@link UserException} if the column cannot hold a value, after which the column must be truncated.
 */
public final class SourceInput {

    private final ConnectType encoding;
    private final ValueInput input;

    /** @param isKey whether a date or time outside the range of the type is an error, and not moved into it */
    public SourceInput(ConnectType encoding, Field column, boolean isKey, FormatSettings formats,
            ColumnBuilder target) {
        this.encoding = encoding;
        this.input = new ValueInput(encoding, column, DebeziumDecoder.strict(formats)
                .with(FormatSetting.DATE_TIME_OVERFLOW_BEHAVIOR, isKey ? "throw" : "saturate"), target);
    }

    public void putNull() {
        input.putNull();
    }

    /** A whole number, 0 or 1 for a boolean, or the days or ticks of the encoding. */
    public void putLong(long value) {
        if (encoding.kind() == ConnectType.Kind.BOOLEAN) {
            input.putBoolean(value != 0);
        } else if (!input.tryPutStored(value)) {
            byte[] json = Long.toString(value).getBytes(StandardCharsets.US_ASCII);
            input.put(json, 0, json.length);
        }
    }

    /** A text or bytes as they are, a number in digits, or an array as JSON. */
    public void putBytes(byte[] bytes, int from, int length) {
        switch (encoding.kind()) {
            case TEXT, UUID -> input.putText(bytes, from, length);
            case BYTES -> input.putBytes(Arrays.copyOfRange(bytes, from, from + length));
            case FLOAT32, FLOAT64 -> {
                if (JsonScan.isDigit(bytes[from + length - 1])) {
                    input.put(bytes, from, from + length);
                } else {
                    input.putText(bytes, from, length); // NaN and infinity are texts in a message too
                }
            }
            case DECIMAL -> {
                if (!input.tryPutDigits(bytes, from, from + length)) {
                    input.put(bytes, from, from + length);
                }
            }
            case BOOLEAN, INT8, INT16, INT32, INT64, ARRAY, VARIABLE_DECIMAL, DATE, TIMESTAMP, TIME,
                    DURATION ->
                input.put(bytes, from, from + length);
        }
    }
}
