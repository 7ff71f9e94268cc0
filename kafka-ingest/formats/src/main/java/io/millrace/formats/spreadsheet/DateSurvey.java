package io.millrace.formats.spreadsheet;

import java.time.LocalDate;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** How the dates of one column are spelled. Each excerpt is the first of its kind. Owned by one thread. */
final class DateSurvey {
    private String form = DateSpelling.CLEAR;
    long count;
    @Nullable
    Excerpt first;
    @Nullable
    Excerpt otherForm;
    @Nullable
    Excerpt dayFirst;
    @Nullable
    Excerpt monthFirst;
    @Nullable
    Excerpt either;
    @Nullable
    Excerpt shortYear;
    /** A date in a spelling that {@link PlainCells} does not recognize. */
    @Nullable
    Excerpt unusual;
    boolean hasTime;
    int fractionDigits;
    int leastYear = Integer.MAX_VALUE;
    int mostYear;

    void addPlain(ColumnSurvey column, RecordReader record, int year) {
        int from = record.from[column.cell];
        int to = record.to[column.cell];
        hasTime |= PlainCells.hasTime(from, to);
        note(column, record, DateSpelling.CLEAR, year, PlainCells.fractionDigits(record.bytes, from, to));
    }

    void add(ColumnSurvey column, RecordReader record, DateSpelling date) {
        LocalDate byDay = date.in(DateSpelling.Order.DMY);
        LocalDate byMonth = date.in(DateSpelling.Order.MDY);
        if (date.hasShortYear()) {
            shortYear = shortYear == null ? column.excerpt(record) : shortYear;
        } else if (byMonth == null) {
            dayFirst = dayFirst == null ? column.excerpt(record) : dayFirst;
        } else if (byDay == null) {
            monthFirst = monthFirst == null ? column.excerpt(record) : monthFirst;
        } else if (!byDay.equals(byMonth)) {
            either = either == null ? column.excerpt(record) : either;
        }
        unusual = unusual == null ? column.excerpt(record) : unusual;
        hasTime |= !date.time().isEmpty();
        LocalDate any = byDay != null ? byDay
                : byMonth != null ? byMonth : Objects.requireNonNull(date.in(DateSpelling.Order.YMD));
        note(column, record, date.form(), any.getYear(), date.fractionDigits());
    }

    private void note(ColumnSurvey column, RecordReader record, String itsForm, int year, int itsFractionDigits) {
        leastYear = Math.min(leastYear, year);
        mostYear = Math.max(mostYear, year);
        fractionDigits = Math.max(fractionDigits, itsFractionDigits);
        if (count++ == 0) {
            first = column.excerpt(record);
            form = itsForm;
        } else if (otherForm == null && !form.equals(itsForm)) {
            otherForm = column.excerpt(record);
        }
    }

    /** Whether Date and DateTime hold them all, in any time zone. */
    boolean fitNarrowTypes() {
        return leastYear > 1970 && mostYear < 2106;
    }
}
