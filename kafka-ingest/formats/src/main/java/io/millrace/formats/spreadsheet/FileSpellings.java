package io.millrace.formats.spreadsheet;

import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides on decimal mark and order of dates: by what the user said, else by the column's own values, else by the other columns. */
final class FileSpellings {
    private static final Pattern TIME_NAME = Pattern
            .compile("(?i).*(date|datum|day|time|timestamp|created|updated|[_ ]at|[_ ]on)|date[_ ].*");

    private final LoadOptions options;
    private final FileFindings findings;
    private final Optional<Excerpt> point;
    private final Optional<Excerpt> comma;
    private final Optional<Excerpt> dayFirst;
    private final Optional<Excerpt> monthFirst;

    /** @param columns those that are read as numbers or dates */
    FileSpellings(List<ColumnSurvey> columns, LoadOptions options, FileFindings findings) {
        this.options = options;
        this.findings = findings;
        this.point = any(columns, column -> column.numbers.pointOnly);
        this.comma = any(columns, column -> column.numbers.commaOnly);
        this.dayFirst = any(columns, column -> column.dates.dayFirst);
        this.monthFirst = any(columns, column -> column.dates.monthFirst);
    }

    private static Optional<Excerpt> any(List<ColumnSurvey> columns, Function<ColumnSurvey, @Nullable Excerpt> seen) {
        return columns.stream().flatMap(column -> Stream.ofNullable(seen.apply(column))).findFirst();
    }

    boolean hasDecimalComma(ColumnSurvey column) {
        NumberSurvey numbers = column.numbers;
        if (numbers.pointOnly != null && numbers.commaOnly != null) {
            throw changed(numbers.pointOnly, numbers.commaOnly, "has another decimal mark than");
        }
        if (numbers.otherUnit != null) {
            throw changed(Objects.requireNonNull(numbers.first), numbers.otherUnit, "has another unit than");
        }
        Optional<String> given = options.given(LoadOption.DECIMAL);
        boolean isComma;
        Excerpt evidence = numbers.pointOnly != null ? numbers.pointOnly : numbers.commaOnly;
        if (given.isPresent()) {
            isComma = given.get().equals("comma");
            // The option is for the doubtful columns. One that shows its mark, and has no doubtful value, may differ.
            if (evidence != null && isComma != (numbers.commaOnly != null)) {
                if (numbers.either != null) {
                    throw evidence.error("cannot be read with a decimal " + given.get());
                }
                isComma = !isComma;
            }
            evidence = null;
        } else if (evidence != null || numbers.either == null) {
            isComma = numbers.commaOnly != null;
        } else if (point.isPresent() != comma.isPresent()) {
            isComma = comma.isPresent();
            evidence = comma.or(() -> point).orElseThrow();
        } else {
            NumberSpelling both = Objects.requireNonNull(NumberSpelling.of(numbers.either.value()));
            throw new OpenQuestion(LoadOption.DECIMAL, numbers.either, "is " + both.byPoint()
                    + " if the decimal mark is a point, and " + both.byComma() + " if it is a comma", "point", "comma");
        }
        Excerpt example = numbers.unusual != null ? numbers.unusual : isComma ? numbers.either : null;
        if (example != null) {
            NumberSpelling number = NumberSpelling.of(CellWords.plain(example.value()));
            findings.add("numbers", isComma ? "decimal comma" : "decimal point",
                    example.says("is " + (number == null ? "a number" : number.value(isComma)))
                            + because(example, evidence));
        }
        return isComma;
    }

    DateSpelling.Order dateOrder(ColumnSurvey column) {
        DateSurvey dates = column.dates;
        Optional<String> given = options.given(LoadOption.DATE_ORDER);
        if (dates.dayFirst != null && dates.monthFirst != null) {
            throw changed(dates.dayFirst, dates.monthFirst, "has another order of day and month than");
        }
        DateSpelling.Order order = DateSpelling.Order.DMY;
        Excerpt evidence = null;
        if (given.isPresent()) {
            order = DateSpelling.Order.valueOf(given.get().toUpperCase(Locale.ROOT));
        } else if (dates.otherForm != null) {
            throw new OpenQuestion(LoadOption.DATE_ORDER, dates.otherForm,
                    "is spelled otherwise than " + Objects.requireNonNull(dates.first).shown()
                            + ", so a program may have changed some of the dates. Check them before you go on",
                    "dmy", "mdy");
        } else if (dates.shortYear != null) {
            throw new OpenQuestion(LoadOption.DATE_ORDER, dates.shortYear,
                    "does not show which of its numbers is the year", "dmy", "mdy", "ymd");
        } else if (dates.dayFirst != null || dates.monthFirst != null) {
            order = dates.dayFirst != null ? DateSpelling.Order.DMY : DateSpelling.Order.MDY;
            evidence = dates.dayFirst != null ? dates.dayFirst : dates.monthFirst;
        } else if (dates.either != null) {
            if (dayFirst.isPresent() == monthFirst.isPresent()) {
                throw new OpenQuestion(LoadOption.DATE_ORDER, dates.either,
                        "is " + day(dates.either, DateSpelling.Order.DMY) + " if the day is first, and "
                                + day(dates.either, DateSpelling.Order.MDY) + " if the month is",
                        "dmy", "mdy");
            }
            order = dayFirst.isPresent() ? DateSpelling.Order.DMY : DateSpelling.Order.MDY;
            evidence = dayFirst.or(() -> monthFirst).orElseThrow();
        }
        Excerpt example = dates.either != null ? dates.either : dates.unusual;
        if (example != null) {
            boolean isOrdered = given.isPresent() || evidence != null;
            findings.add("dates", isOrdered ? order.name().toLowerCase(Locale.ROOT) : "respelled",
                    example.says("is on " + day(example, order)) + because(example, evidence));
        }
        return order;
    }

    private static String day(Excerpt date, DateSpelling.Order order) {
        DateSpelling spelling = DateSpelling.of(CellWords.plain(date.value()));
        return Objects.toString(spelling == null ? null : spelling.in(order), "no day");
    }

    /** Whether the column's numbers are days as spreadsheets count them. */
    boolean areSerialDates(ColumnSurvey column) {
        boolean wantsTime = column.target == null ? TIME_NAME.matcher(column.name).matches()
                : ColumnRole.of(column.target.type()).isTime();
        Excerpt first = column.numbers.first;
        if (!wantsTime || first == null || !column.numbers.unit.isEmpty()
                || options.is(LoadOption.SERIAL_DATES, "no")) {
            return false;
        }
        if (options.is(LoadOption.SERIAL_DATES, "yes") && (column.target != null || column.numbers.areSerials)) {
            findings.add("dates", "serial", first.says("counts days as spreadsheets do, from 1899-12-30"));
            return true;
        }
        if (column.numbers.areSerials) {
            throw new OpenQuestion(LoadOption.SERIAL_DATES, first,
                    "may be a date as spreadsheets count them, in days from 1899-12-30. Is it", "yes", "no");
        }
        return false;
    }

    private static String because(Excerpt example, @Nullable Excerpt evidence) {
        return evidence == null || evidence.equals(example) ? "" : ", as " + evidence.shown() + " shows";
    }

    private static UserException changed(Excerpt one, Excerpt other, String how) {
        return Excerpt.later(one, other)
                .error(how + " " + Excerpt.earlier(one, other).shown()
                        + ". Correct the file, or keep the column as text:"
                        + " make it a String, or for a new table name it with " + LoadOption.TEXT.shown());
    }
}
