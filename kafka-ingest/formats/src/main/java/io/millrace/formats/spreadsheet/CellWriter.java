package io.millrace.formats.spreadsheet;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.OmittedMask;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.time.TimeOfDayType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Appends the cells of one column to blocks, respelled so that the reader of its type takes them. Owned by one thread. */
final class CellWriter {
    private static final LocalDateTime SERIAL_ZERO = LocalDateTime.of(1899, 12, 30, 0, 0);
    private static final Pattern MIDNIGHT = Pattern.compile("(00:00:00(\\.0+)?Z?)?");
    private static final Pattern COMPACT_DATE = Pattern.compile("((?:19|20)\\d\\d)(\\d\\d)(\\d\\d)");
    private static final Pattern SHORT_TIME = Pattern.compile("-?\\d+:\\d\\d?");
    private static final Pattern UNIX_TIME = Pattern.compile("0|\\d{9,10}(\\.\\d{1,9})?");
    private static final Pattern UNIX_TICKS = Pattern.compile("(\\d{10})(\\d{3}|\\d{6}|\\d{9})");

    private final ColumnReading reading;
    private final int cell;
    private final int position;
    private final ColumnRole role;
    private final boolean isPlain;
    private final boolean isTimeOfDay;
    private final List<byte[]> nullWords;
    private final ValueReader reader;
    private BlockBuilder block;

    /** @param position of the column in the blocks */
    CellWriter(ColumnReading reading, int position, List<byte[]> nullWords, ReadContext context, BlockBuilder block) {
        this.reading = reading;
        this.cell = reading.survey().cell;
        this.position = position;
        this.role = reading.role();
        this.isPlain = reading.isPlain();
        this.isTimeOfDay = TypeTraits.plain(reading.field().type()) instanceof TimeOfDayType;
        this.nullWords = nullWords;
        this.block = block;
        this.reader = reading.field().type().newReader(context, block.column(position));
    }

    void bind(BlockBuilder next) {
        block = next;
        reader.bind(next.column(position));
    }

    void append(RecordReader record) {
        try {
            if (record.isEmpty(cell) ? !isEmptyText(record) : record.isNull(cell, nullWords)) {
                appendNothing();
            } else if (role == ColumnRole.TEXT) {
                var _ = reader.bare(record.bytes, record.from[cell], record.to[cell]); // whole() knows the word NULL
            } else if (isPlain || role == ColumnRole.BOOL
                    && PlainCells.isTrueOrFalse(record.bytes, record.from[cell], record.to[cell])) {
                reader.whole(record.bytes, record.from[cell], record.to[cell]);
            } else if (role == ColumnRole.OTHER) {
                appendOther(record);
            } else {
                appendRespelled(record);
            }
        } catch (ParseFailure e) {
            throw new UserException(e.code(),
                    reading.survey().excerpt(record).says(doesNotFit() + ": " + e.getMessage()));
        }
    }

    private boolean isEmptyText(RecordReader record) {
        return role == ColumnRole.TEXT && cell < record.count
                && record.kinds[cell] == RecordReader.CellKind.JSON_STRING;
    }

    private void appendNothing() {
        OmittedMask omitted = block.omitted();
        if (omitted != null) {
            omitted.mark(position, block.column(position).rowCount());
        }
        reader.appendDefault();
    }

    private void appendOther(RecordReader record) {
        if (isTimeOfDay && SHORT_TIME.matcher(record.text(cell)).matches()) {
            throw reading.survey()
                    .excerpt(record)
                    .error("may be hours and minutes, or minutes and seconds. Write it as HH:MM:SS");
        }
        int from = record.from[cell];
        int to = record.to[cell];
        boolean isJson = record.kinds[cell] == RecordReader.CellKind.JSON_NESTED
                || record.kinds[cell] == RecordReader.CellKind.JSON_WORD;
        int rowCount = block.column(position).rowCount();
        try {
            if (!isJson) {
                reader.whole(record.bytes, from, to);
            } else if (reader.json(record.bytes, from, to) != to) {
                throw reading.survey().excerpt(record).error(doesNotFit());
            }
        } catch (ParseFailure e) {
            // A spreadsheet's cell may hold an array as JSON writes it.
            block.column(position).truncate(rowCount);
            if (isJson || record.bytes[from] != '[' || reader.json(record.bytes, from, to) != to) {
                throw e;
            }
        }
    }

    private void appendRespelled(RecordReader record) {
        String text = CellWords.plain(record.text(cell));
        CellWords.Meaning meaning = CellWords.meaning(text);
        if (meaning == CellWords.Meaning.NOTHING
                || meaning == CellWords.Meaning.NOT_A_NUMBER && role != ColumnRole.FLOAT) {
            appendNothing();
            return;
        }
        boolean isComma = reading.hasDecimalComma() && record.kinds[cell] != RecordReader.CellKind.JSON_WORD;
        String value = role.isTime() ? time(text, isComma) : switch (meaning) {
            case TRUE -> role == ColumnRole.BOOL || role == ColumnRole.INTEGER ? "1" : null;
            case FALSE -> role == ColumnRole.BOOL || role == ColumnRole.INTEGER ? "0" : null;
            case NOT_A_NUMBER -> "nan";
            case INFINITY -> role == ColumnRole.FLOAT ? "inf" : null;
            case MINUS_INFINITY -> role == ColumnRole.FLOAT ? "-inf" : null;
            case NOTHING, NONE -> number(text, isComma);
        };
        if (value == null || role == ColumnRole.INTEGER && value.contains(".")
                || role == ColumnRole.FLOAT && meaning == CellWords.Meaning.NONE && isTooLarge(value)) {
            throw reading.survey()
                    .excerpt(record)
                    .error(doesNotFit() + ". Correct it, or if it means no value, name it with "
                            + LoadOption.NULL.shown());
        }
        byte[] bytes = value.getBytes(StandardCharsets.US_ASCII);
        reader.whole(bytes, 0, bytes.length);
    }

    private String doesNotFit() {
        return "is no value of type " + TypeTraits.plain(reading.field().type()).text();
    }

    /** The reader of a float would take it for infinity. */
    private boolean isTooLarge(String number) {
        return Double.isInfinite(TypeTraits.plain(reading.field().type()).equals(NumberType.FLOAT32)
                ? Float.parseFloat(number)
                : Double.parseDouble(number));
    }

    private static @Nullable String number(String text, boolean hasDecimalComma) {
        NumberSpelling number = NumberSpelling.of(text);
        return number == null ? null : number.value(hasDecimalComma);
    }

    private @Nullable String time(String text, boolean hasDecimalComma) {
        DateSpelling date = DateSpelling.of(COMPACT_DATE.matcher(text).matches()
                ? COMPACT_DATE.matcher(text).replaceFirst("$1-$2-$3")
                : text);
        if (date != null) {
            return time(date.in(reading.order()), date.time());
        }
        String number = number(text, hasDecimalComma);
        if (number != null && reading.areSerialDates()) {
            double days = Double.parseDouble(number);
            // Spreadsheets take 1900 for a leap year, so they count the days before March otherwise.
            if (days < 61 || days >= 3e6) {
                return null;
            }
            LocalDateTime moment = SERIAL_ZERO.plusSeconds(Math.round(days * Duration.ofDays(1).toSeconds()));
            return time(moment.toLocalDate(), DateTimeFormatter.ISO_LOCAL_TIME.format(moment));
        }
        String seconds = number == null ? ""
                : UNIX_TICKS.matcher(number).matches()
                        ? UNIX_TICKS.matcher(number).replaceFirst("$1.$2")
                        : number;
        if (role == ColumnRole.DATE || !UNIX_TIME.matcher(seconds).matches()) {
            return null;
        }
        return Instant.EPOCH.plus(Duration.parse("PT" + seconds + "S")).toString();
    }

    private @Nullable String time(@Nullable LocalDate day, String time) {
        if (day == null || role == ColumnRole.DATE && !MIDNIGHT.matcher(time).matches()) {
            return null;
        }
        return role == ColumnRole.DATE ? day.toString() : day + " " + (time.isEmpty() ? "00:00:00" : time);
    }
}
