package io.millrace.formats.spreadsheet;

import io.millrace.formats.infer.ColumnRules;
import io.millrace.values.type.Field;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the cells of one column are. Each excerpt is the first of its kind. Owned by one thread. */
final class ColumnSurvey {
    /** After this many text cells the column counts as text, and the other cells are not examined. */
    private static final int ENOUGH_TEXTS = 100;
    private static final int SAMPLED_ROWS = 10_000;
    private static final ColumnRules.Repetition REPETITION = new ColumnRules.Repetition(1000, 10);

    final int cell;
    final String name;
    /** Null if the table is not there yet. */
    final @Nullable Field target;
    final NumberSurvey numbers = new NumberSurvey();
    final DateSurvey dates = new DateSurvey();
    final NestedSurvey nested = new NestedSurvey();
    private final List<byte[]> nullWords;
    /** Whether only the presence of a value is of interest. */
    private boolean isSettled;
    private @Nullable Set<Integer> distinct;
    /** Cells that are neither empty nor absent. */
    long filledCount;
    long textCount;
    long boolCount;
    long nothingCount;
    @Nullable
    Excerpt text;
    @Nullable
    Excerpt nothing;
    @Nullable
    Excerpt notFinite;
    boolean hasTrue;
    boolean hasFalse;
    boolean hasOtherBoolWords;

    /** @param isText whether the user has said so */
    ColumnSurvey(int cell, String name, @Nullable Field target, boolean isText, List<byte[]> nullWords) {
        this.cell = cell;
        this.name = name;
        this.target = target;
        this.nullWords = nullWords;
        ColumnRole role = target == null ? null : ColumnRole.of(target.type());
        this.isSettled = isText || role == ColumnRole.TEXT || role == ColumnRole.OTHER;
        this.distinct = target == null ? new HashSet<>() : null;
    }

    Excerpt excerpt(RecordReader record) {
        return new Excerpt(record.line, name, record.text(cell));
    }

    void add(RecordReader record) {
        if (record.isEmpty(cell) || record.isNull(cell, nullWords)) {
            return;
        }
        filledCount++;
        if (distinct != null && filledCount <= SAMPLED_ROWS) {
            distinct.add(record.text(cell).hashCode());
            distinct = distinct.size() > SAMPLED_ROWS / 50 ? null : distinct;
        }
        if (isSettled) {
            return;
        }
        byte[] b = record.bytes;
        int from = record.from[cell];
        int to = record.to[cell];
        // JSON and formulas tell strings from numbers; only a column that exists says otherwise.
        boolean isString = target == null && (record.kinds[cell] == RecordReader.CellKind.JSON_STRING
                || record.kinds[cell] == RecordReader.CellKind.FORMULA);
        int point = isString ? -1 : PlainCells.pointOfNumber(b, from, to);
        if (point >= 0) {
            numbers.addPlain(this, record, point);
            return;
        }
        int year = PlainCells.yearOfDate(b, from, to);
        if (year >= 0) {
            dates.addPlain(this, record, year);
        } else if (!isString && PlainCells.isTrueOrFalse(b, from, to)) {
            boolCount++;
            hasTrue |= b[from] == 't';
            hasFalse |= b[from] == 'f';
        } else if (record.kinds[cell] == RecordReader.CellKind.JSON_NESTED) {
            nested.add(b, from, to);
        } else {
            addUnusual(record, CellWords.plain(record.text(cell)), isString);
        }
    }

    private void addUnusual(RecordReader record, String value, boolean isString) {
        CellWords.Meaning meaning = CellWords.meaning(value);
        switch (isString && meaning != CellWords.Meaning.NOTHING ? CellWords.Meaning.NONE : meaning) {
            case TRUE, FALSE -> {
                boolCount++;
                hasTrue |= meaning == CellWords.Meaning.TRUE;
                hasFalse |= meaning == CellWords.Meaning.FALSE;
                hasOtherBoolWords |= !value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false");
            }
            case NOTHING -> nothing = nothingCount++ == 0 ? excerpt(record) : nothing;
            case NOT_A_NUMBER, INFINITY, MINUS_INFINITY -> notFinite = notFinite == null ? excerpt(record) : notFinite;
            case NONE -> {
                NumberSpelling number = isString ? null : NumberSpelling.of(value);
                DateSpelling date = number == null ? DateSpelling.of(value) : null;
                if (number != null) {
                    numbers.add(this, record, value, number);
                } else if (date != null) {
                    dates.add(this, record, date);
                } else {
                    text = textCount++ == 0 ? excerpt(record) : text;
                    isSettled = target == null && textCount >= ENOUGH_TEXTS;
                }
            }
        }
    }

    /** Whether it has many rows and few different values. */
    boolean isRepetitive() {
        return distinct != null && REPETITION.isReachedBy(filledCount, distinct.size());
    }
}
