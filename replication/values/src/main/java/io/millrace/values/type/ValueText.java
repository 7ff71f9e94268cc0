package io.millrace.values.type;

import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonKind;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.text.ValueWriter;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;

/**
 * The text of one type's values, both ways: what toString gives and CAST takes, and the literals of SQL. The one place that knows,
 * for formats and expressions alike. Owned by one thread.
 */
public final class ValueText {
    private final DataType type;
    private final ValueWriter writer;
    private final FormatSettings settings;
    /** Made for the first text that is read: some types can only be written. */
    private @Nullable ValueReader reader;
    private @Nullable ColumnBuilder bound;

    /** Zone and notation of times come from {@code settings}; integers past their range wrap: toUInt8('300') is 44. */
    public ValueText(DataType type, FormatSettings settings) {
        this(type, settings, false);
    }

    /** @param isExact an integer past its range is no value: toUInt8OrNull('300') */
    public ValueText(DataType type, FormatSettings settings, boolean isExact) {
        this(type, type.newWriter(settings),
                exactly(settings, isExact).with(FormatSetting.DATE_TIME_OVERFLOW_BEHAVIOR, "ignore"));
    }

    private ValueText(DataType type, ValueWriter writer, FormatSettings settings) {
        this.type = type;
        this.writer = writer;
        this.settings = settings;
    }

    /** For text inside input data. Unlike in CAST, {@code date_time_overflow_behavior} holds for it. */
    public static ValueText ofInput(DataType type, FormatSettings settings, boolean isExact) {
        return new ValueText(type, type.newWriter(settings), exactly(settings, isExact));
    }

    private static FormatSettings exactly(FormatSettings settings, boolean isExact) {
        return settings.with(FormatSetting.INPUT_FORMAT_INTEGER_OVERFLOW, isExact ? "error" : "wrap");
    }

    public DataType type() {
        return type;
    }

    /** Plain text; NULL is {@code ᴺᵁᴸᴸ}, so ask {@link Column#isNull} first where that is not wanted. */
    public void write(Column column, int row, ByteSink out) {
        if (column instanceof ConstColumn c) {
            writer.text(c.single(), 0, out);
        } else {
            writer.text(column, row, out);
        }
    }

    /** A SQL literal: strings and times in quotes, NULL as NULL. */
    public void writeLiteral(Column column, int row, ByteSink out) {
        if (column instanceof ConstColumn c) {
            writer.quoted(c.single(), 0, out);
        } else {
            writer.quoted(column, row, out);
        }
    }

    /** A JSON value. */
    public void writeJson(Column column, int row, ByteSink out) {
        if (column instanceof ConstColumn c) {
            writer.json(c.single(), 0, out);
        } else {
            writer.json(column, row, out);
        }
    }

    /**
     * Appends the value that the whole text means, as CAST from String.
     *
     * @throws UserException with CAST's code and text; {@code to} is as before
     */
    public void parse(byte[] text, int from, int endExclusive, ColumnBuilder to) {
        int before = to.rowCount();
        try {
            bind(to, true).whole(text, from, endExclusive);
        } catch (ParseFailure e) {
            to.truncate(before);
            throw e.toUser();
        }
    }

    /** As {@link #parse}; false, and nothing appended, where that would throw. */
    public boolean tryParse(byte[] text, int from, int endExclusive, ColumnBuilder to) {
        int before = to.rowCount();
        try {
            return bind(to, false).tryWhole(text, from, endExclusive);
        } catch (ParseFailure e) {
            to.truncate(before);
            return false;
        }
    }

    /** As {@link #tryParse}, but other bytes may follow the value. */
    public boolean tryParseStart(byte[] text, int from, int endExclusive, ColumnBuilder to) {
        int before = to.rowCount();
        try {
            bind(to, false).bare(text, from, endExclusive);
            return true;
        } catch (ParseFailure e) {
            to.truncate(before);
            return false;
        }
    }

    /** As {@link #tryParse}, by the rules of JSONExtract: see {@link ValueReader#extract}. */
    public boolean tryExtract(JsonKind kind, byte[] text, int from, int endExclusive, ColumnBuilder to) {
        int before = to.rowCount();
        try {
            return bind(to, false).extract(kind, text, from, endExclusive);
        } catch (ParseFailure e) {
            to.truncate(before);
            return false;
        }
    }

    /**
     * The text that a field of a tab-separated file means: without its backslash escapes. A tab or line feed as it is belongs to it.
     *
     * @throws UserException CANNOT_PARSE_ESCAPE_SEQUENCE (25)
     */
    public static byte[] unescaped(byte[] field) {
        FieldText text = new FieldText(FormatSettings.defaults(ZoneOffset.UTC));
        ByteSink out = new ByteSink(field.length);
        try {
            int p = text.escaped(field, 0, field.length);
            out.put(text.source, text.from, text.length);
            while (p < field.length) {
                out.put(field[p]);
                p = text.escaped(field, p + 1, field.length);
                out.put(text.source, text.from, text.length);
            }
        } catch (ParseFailure e) {
            throw e.toUser();
        }
        return out.copyBytes();
    }

    private ValueReader bind(ColumnBuilder to, boolean tellsWhy) {
        ValueReader known = reader;
        if (known == null) {
            known = type.newReader(new ReadContext(settings), to);
            reader = known;
        } else if (to != bound) {
            known.bind(to);
        }
        bound = to;
        known.context.tellsWhy = tellsWhy;
        return known;
    }
}
