package io.millrace.formats.spreadsheet;

import io.millrace.formats.infer.LosslessGuess;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** How the numbers of one column are spelled. Each excerpt is the first of its kind. Owned by one thread. */
final class NumberSurvey {
    /** The days of a spreadsheet from 1954 to 2091. */
    private static final int LEAST_SERIAL = 20_000;
    private static final int MOST_SERIAL = 70_000;
    private static final Pattern DECIMAL_COMMA = Pattern.compile("-?\\d++,(\\d*?)0*");
    private static final Pattern EXPONENT = Pattern.compile("\\d[eE][-+]?\\d");

    /** The most digits under one reading, without zeros at the ends. */
    static final class Digits {
        int whole;
        int scale;
        int significant;
        boolean hasFraction;

        private void add(int wholeDigits, int fractionDigits) {
            whole = Math.max(whole, wholeDigits);
            scale = Math.max(scale, fractionDigits);
            significant = Math.max(significant, wholeDigits + fractionDigits);
        }

        private void add(@Nullable String value, boolean hasMark) {
            if (value != null) {
                BigDecimal number = new BigDecimal(value);
                add(Math.max(0, number.precision() - number.scale()), Math.max(0, number.scale()));
                hasFraction |= hasMark || number.scale() > 0;
            }
        }
    }

    private final Digits byPoint = new Digits();
    private final Digits byComma = new Digits();
    private final ComparedNumbers compared = new ComparedNumbers();
    long count;
    @Nullable
    Excerpt first;
    @Nullable
    Excerpt pointOnly;
    @Nullable
    Excerpt commaOnly;
    @Nullable
    Excerpt either;
    @Nullable
    Excerpt code;
    @Nullable
    Excerpt otherUnit;
    /** A number in a spelling that {@link PlainCells} does not recognize. */
    @Nullable
    Excerpt unusual;
    String unit = "";
    boolean hasNegative;
    boolean exceedsInt64;
    /** Whether Float64 would change one of them. Known only for a new table. */
    boolean exceedsFloat64;
    boolean areSerials = true;

    Digits digits(boolean hasDecimalComma) {
        return hasDecimalComma ? byComma : byPoint;
    }

    /** A number that {@link PlainCells#pointOfNumber} has taken. */
    void addPlain(ColumnSurvey column, RecordReader record, int point) {
        byte[] b = record.bytes;
        int from = record.from[column.cell];
        int to = record.to[column.cell];
        boolean isNegative = b[from] == '-';
        int start = isNegative ? from + 1 : from;
        int whole = b[start] == '0' ? 0 : point - start;
        int last = to;
        while (last > point && (b[last - 1] == '0' || last - 1 == point)) {
            last--;
        }
        int scale = Math.max(0, last - point - 1);
        byPoint.add(whole, scale);
        byPoint.hasFraction |= point < to;
        if (point == to) {
            byComma.add(whole, 0);
            exceedsInt64 |= whole > 19 || whole == 19 && exceedsInt64(record.text(column.cell));
        } else if (record.kinds[column.cell] == RecordReader.CellKind.JSON_WORD) {
            byComma.add(whole, scale);
            byComma.hasFraction = true;
        } else if (to - point == 4 && whole >= 1 && whole <= 3) {
            byComma.add(whole + 3, 0);
            either = either == null ? column.excerpt(record) : either;
        } else if (pointOnly == null) {
            pointOnly = column.excerpt(record);
        }
        if (whole + scale > LosslessGuess.EXACT_FLOAT_DIGITS && column.target == null && !exceedsFloat64) {
            exceedsFloat64 = LosslessGuess.exceedsFloat64(record.text(column.cell));
        }
        if (isGuessed(column, record)) {
            compared.add(column, record, Math.max(0, to - point - 1), scale);
        }
        areSerials &= !isNegative && whole == 5 && b[start] - '0' >= LEAST_SERIAL / 10_000
                && b[start] - '0' < MOST_SERIAL / 10_000;
        note(column, record, isNegative, "");
    }

    void add(ColumnSurvey column, RecordReader record, String text, NumberSpelling number) {
        String any = Objects.requireNonNullElse(number.byPoint(), Objects.toString(number.byComma()));
        boolean isJson = record.kinds[column.cell] == RecordReader.CellKind.JSON_WORD;
        byPoint.add(number.byPoint(), text.contains("."));
        byComma.add(isJson ? number.byPoint() : number.byComma(), text.contains(isJson ? "." : ","));
        if (!isJson && !Objects.equals(number.byPoint(), number.byComma())) {
            if (number.byComma() == null) {
                pointOnly = pointOnly == null ? column.excerpt(record) : pointOnly;
            } else if (number.byPoint() == null) {
                commaOnly = commaOnly == null ? column.excerpt(record) : commaOnly;
            } else {
                either = either == null ? new Excerpt(record.line, column.name, text) : either;
            }
        }
        code = code == null && number.isCode() ? column.excerpt(record) : code;
        unusual = unusual == null ? column.excerpt(record) : unusual;
        exceedsInt64 |= (any.length() > 18 || any.contains("E")) && exceedsInt64(any);
        // A number with an exponent counts as a float, however many digits it has.
        exceedsFloat64 |= (any.length() > LosslessGuess.EXACT_FLOAT_DIGITS || any.contains("E"))
                && column.target == null
                && (EXPONENT.matcher(text).find() ? LosslessGuess.isBeyondFloat64(any)
                        : LosslessGuess.exceedsFloat64(any));
        if (isGuessed(column, record)) {
            Matcher comma = DECIMAL_COMMA.matcher(text);
            if (number.byPoint() == null && comma.matches()) {
                compared.add(column, record, text.length() - comma.start(1), comma.group(1).length());
            } else {
                compared.addUnusual(text);
            }
        }
        areSerials = areSerials && isSerial(any);
        note(column, record, any.startsWith("-"), number.unit());
    }

    private static boolean isSerial(String number) {
        double days = Double.parseDouble(number);
        return days >= LEAST_SERIAL && days < MOST_SERIAL;
    }

    private static boolean exceedsInt64(String number) {
        return new BigDecimal(number).abs().compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0;
    }

    private static boolean isGuessed(ColumnSurvey column, RecordReader record) {
        return column.target == null && record.kinds[column.cell] != RecordReader.CellKind.JSON_WORD;
    }

    /** Why a new table must keep the cells as text; empty if it need not. */
    Optional<String> loss() {
        if (code != null) {
            return Optional.of(code.says("would lose its beginning as a number"));
        }
        // A unit, brackets or groups of digits show that a cell is a number, so only bare ones are compared.
        List<String> bare = compared.cells()
                .filter(cell -> (commaOnly != null || !cell.contains(","))
                        && (pointOnly != null || !cell.contains(".")))
                .map(cell -> cell.replace(',', '.'))
                .filter(LosslessGuess::isNumber)
                .toList();
        return LosslessGuess.lossAsNumbers(bare, false)
                .map(why -> "Column " + Objects.requireNonNull(first).column() + ": " + why)
                .or(() -> compared.doubtful()
                        .map(cell -> cell
                                .says("ends in a zero, and may be the same number as a cell with fewer digits")));
    }

    private void note(ColumnSurvey column, RecordReader record, boolean isNegative, String itsUnit) {
        hasNegative |= isNegative;
        if (count++ == 0) {
            first = column.excerpt(record);
            unit = itsUnit;
        } else if (otherUnit == null && !unit.equals(itsUnit)) {
            otherUnit = column.excerpt(record);
        }
    }
}
