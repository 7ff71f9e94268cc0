package io.millrace.pipelines.proposal;

import io.millrace.formats.infer.LosslessGuess;
import io.millrace.values.calendar.CivilDate;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.number.NumberRules;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.TimeType;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognises times in texts and numbers. Pure. */
final class TimeFields {
    private static final Pattern ISO = Pattern.compile("(\\d{4})-(0[1-9]|1[0-2])-(0[1-9]|[12]\\d|3[01])"
            + "([T ](?:[01]\\d|2[0-3]):[0-5]\\d(?::[0-5]\\d(?:\\.(\\d{1,9}))?)?(Z|[+-]\\d\\d(?::?\\d\\d)?)?)?");
    private static final int CLOCK = 4;
    private static final int FRACTION = 5;
    private static final int ZONE = 6;
    private static final Pattern NUMBER = Pattern.compile("\\d{1,19}(\\.\\d+)?");
    /** These two match the words of a name, with an underscore between them. */
    private static final Pattern TIME_NAME = Pattern.compile("(time|timestamp|date|ts|epoch)_.*|("
            + "(.*_)?([a-z]*(time|timestamp|(?<!up|candi|vali|man)date)|ts|at|on|t|dt|epoch|when|since|until|expires|expiry)"
            + "|((first|last)_?)?(created|updated|modified|deleted|started|ended|seen|exp|iat|nbf)"
            + "|(first|last)_?(sent|received|update|login))"
            + "(_(s|sec|secs|seconds|ms|millis|us|micros|ns|nanos|utc|unix|\\d+))*");
    private static final Pattern OTHER_NAME = Pattern
            .compile(".*_(id|count|bytes|size|offset|duration|elapsed|total|by|spent|taken)"
                    + "|(.*_)?(cpu|elapsed|total|wait|up|down|run|life)_?time(_.*)?");
    private static final Map<String, EpochUnit> UNIT_WORDS = Map.of("ms", EpochUnit.MILLIS, "millis", EpochUnit.MILLIS,
            "us", EpochUnit.MICROS, "micros", EpochUnit.MICROS, "ns", EpochUnit.NANOS, "nanos", EpochUnit.NANOS);
    /** Such times say nothing of when a message was sent. */
    private static final Pattern NOT_OF_EVENTS = Pattern.compile("birth.*|born|dob|expir.*|exp|until|due|deadline");
    /** One value in this many may be no time. */
    private static final int TOLERATED = 50;
    private static final int YEAR_DAYS = 366;

    private TimeFields() {}

    static Optional<ColumnChoice> recognise(FieldSample field) {
        DataType type = field.plainType();
        if (type instanceof TimeType) {
            return Optional.of(ColumnChoice.plain(field.name(), type, "A time in the schema").around(usualDay(field)));
        }
        Optional<ColumnChoice> text = type == StringType.STRING ? ofTexts(field) : Optional.empty();
        String name = String.join("_", field.words());
        boolean isNamedSo = TIME_NAME.matcher(name).matches() && !OTHER_NAME.matcher(name).matches();
        // time_ns with the range of seconds is a duration.
        EpochUnit named = UNIT_WORDS.get(field.words().getLast());
        return text.or(() -> isNamedSo ? ofNumbers(field, unit -> named == null || unit == named) : Optional.empty());
    }

    private static Optional<ColumnChoice> ofTexts(FieldSample field) {
        List<String> texts = field.texts();
        List<Matcher> times = matching(texts);
        if (!areEnough(times.size(), texts.size())) {
            return Optional.empty();
        }
        boolean hasClock = times.stream().anyMatch(time -> time.group(CLOCK) != null);
        boolean hasZone = times.stream().anyMatch(time -> time.group(ZONE) != null);
        // Some producers leave out a fraction of zero, so there is room for milliseconds anyway.
        int digits = times.stream()
                .mapToInt(time -> Objects.requireNonNullElse(time.group(FRACTION), "").length())
                .max()
                .orElse(0);
        int precision = Math.max(1, Math.ceilDiv(digits, 3)) * 3;
        // Up to microseconds, DateTime64 has all years.
        Optional<Matcher> far = times.stream()
                .filter(time -> (!hasClock || precision > 6) && !LosslessGuess.holdsYear(number(time, 1), precision))
                .findFirst();
        if (far.isPresent()) {
            return Optional.of(ColumnChoice.plain(field.name(), StringType.STRING, "Text, since "
                    + (hasClock ? "DateTime64(9)" : "Date32") + " does not hold " + far.get().group()));
        }
        String type = !hasClock ? "Date32" : "DateTime64(" + precision + (hasZone ? ", 'UTC')" : ")");
        String reason = (hasClock ? "Times" : "Dates") + " such as " + times.getFirst().group()
                + (hasClock && !hasZone ? ", read in the server's time zone" : "")
                + (times.size() == texts.size() ? ""
                        : ". " + (texts.size() - times.size()) + " of " + texts.size() + " values look different");
        return Optional.of(ColumnChoice.plain(field.name(), DataTypes.parse(type), reason).around(usualDay(field)));
    }

    /** By the range of the values alone. Zero stands for "none", and fits every unit. */
    static Optional<ColumnChoice> ofNumbers(FieldSample field) {
        return ofNumbers(field, _ -> true);
    }

    private static Optional<ColumnChoice> ofNumbers(FieldSample field, Predicate<EpochUnit> isPossible) {
        DataType type = field.plainType();
        List<String> texts = type == StringType.STRING || NumberRules.isNumber(type)
                ? field.texts().stream().filter(text -> !text.equals("0")).toList()
                : List.of();
        List<Double> numbers = texts.stream().filter(NUMBER.asMatchPredicate()).map(Double::valueOf).sorted().toList();
        if (numbers.isEmpty()) {
            return Optional.empty();
        }
        boolean hasFraction = NumberRules.isFloating(type) || texts.stream().anyMatch(text -> text.contains("."));
        return EpochUnit.of(numbers.get(numbers.size() / 2))
                .filter(isPossible)
                .filter(unit -> areEnough(
                        numbers.stream().filter(n -> EpochUnit.of(n).equals(Optional.of(unit))).count(),
                        texts.size()))
                .map(unit -> counting(field, unit, hasFraction, true));
    }

    /**
     * A field whose numbers count a unit since 1970.
     *
     * @param isGuess whether only the sample tells the unit, so that later messages may have another
     */
    static ColumnChoice counting(FieldSample field, EpochUnit unit, boolean hasFraction, boolean isGuess) {
        List<Long> days = field.texts()
                .stream()
                .filter(NUMBER.asMatchPredicate())
                .map(text -> unit.day(Double.parseDouble(text)))
                .toList();
        return new ColumnChoice(field.name(), unit.type(hasFraction),
                hasFraction ? NumberType.FLOAT64 : NumberType.INT64,
                number -> unit.convert(isGuess ? unit.checked(number) : number, hasFraction),
                "A time in " + unit.word() + " since 1970, "
                        + (isGuess ? "by its name and range" : "as the schema says"),
                usualDay(field, days));
    }

    /** Of a field whose values are written as ISO 8601 writes them. */
    static Optional<LocalDate> usualDay(FieldSample field) {
        return usualDay(field, matching(field.texts()).stream()
                .map(time -> LocalDate.of(number(time, 1), number(time, 2), number(time, 3)).toEpochDay())
                .toList());
    }

    /** The median, if nine in ten lie within a year of it. */
    private static Optional<LocalDate> usualDay(FieldSample field, List<Long> days) {
        if (days.isEmpty() || field.words().stream().anyMatch(NOT_OF_EVENTS.asMatchPredicate())) {
            return Optional.empty();
        }
        long median = days.stream().sorted().toList().get(days.size() / 2);
        long near = days.stream().filter(day -> Math.abs(day - median) <= YEAR_DAYS).count();
        return near * 10 >= days.size() * 9L && EpochUnit.of(median * 86_400.0).equals(Optional.of(EpochUnit.SECONDS))
                ? Optional.of(LocalDate.ofEpochDay(median))
                : Optional.empty();
    }

    private static List<Matcher> matching(List<String> texts) {
        return texts.stream()
                .map(ISO::matcher)
                .filter(time -> time.matches() && CivilDate.exists(number(time, 1), number(time, 2), number(time, 3)))
                .toList();
    }

    private static int number(Matcher time, int group) {
        return Integer.parseInt(time.group(group));
    }

    private static boolean areEnough(long fitting, int all) {
        return fitting > 0 && (all - fitting) * TOLERATED <= all;
    }
}
