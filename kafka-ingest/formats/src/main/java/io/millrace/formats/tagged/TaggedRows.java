package io.millrace.formats.tagged;

import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.input.TypedInput;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.Schema;
import java.util.Arrays;

/** Reads rows of one format. Owned by one thread. */
public abstract class TaggedRows {
    final Schema schema;
    final StoredType[] types;
    final TypedInput[] inputs;
    /** Which columns got a value in the last row. */
    final boolean[] isGiven;
    private final boolean isNullDefault;
    byte[] bytes = new byte[0];
    int at;
    int limit;
    private int start;

    TaggedRows(Schema schema, FormatSettings settings) {
        this.schema = schema;
        this.types = StoredType.of(schema, settings);
        this.inputs = schema.fields()
                .stream()
                .map(field -> new TypedInput(field.name(), field.type(), settings, field.type().newBuilder(0)))
                .toArray(TypedInput[]::new);
        this.isGiven = new boolean[schema.size()];
        this.isNullDefault = settings.isOn(FormatSetting.INPUT_FORMAT_NULL_AS_DEFAULT);
    }

    public final void bind(int column, ColumnBuilder builder) {
        inputs[column].bind(builder);
    }

    /** Moves to a row. Returns where it ends, or -1 if only reading can tell. */
    public int open(byte[] source, int from, int endExclusive) {
        bytes = source;
        start = from;
        at = from;
        limit = endExclusive;
        Arrays.fill(isGiven, false);
        return -1;
    }

    /** Appends the row's values and returns where it ends. Throws {@link ParseFailure} or {@link UserException}. */
    public abstract int read();

    /** Whether the row had a value for the column. If not, the caller appends the default. */
    public final boolean isGiven(int column) {
        return isGiven[column];
    }

    final boolean isNullDefault(int column) {
        return isNullDefault && !inputs[column].type().isNullable();
    }

    /** Moves past some bytes and returns where they start. */
    final int take(long count) {
        if (count < 0 || count > limit - at) {
            throw failure(ErrorCode.INCORRECT_DATA, "Expected " + count + " more bytes, but found " + (limit - at),
                    limit);
        }
        at += (int) count;
        return at - (int) count;
    }

    final ParseFailure failure(ErrorCode code, String message, int position) {
        return new ParseFailure(code, message + ": (at byte " + (at - start) + " of the row)", position);
    }
}
