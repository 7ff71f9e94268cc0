package io.millrace.server.it.table;

import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tables whose granules have a few values from the edges of their types, and conditions that may skip such granules. */
final class EdgeValueCases {
    private static final int PART_COUNT = 12;
    private static final List<String> OPERATORS = List.of("=", "=", "!=", "<", "<=", ">", ">=");
    private static final List<String> OF_TIMES = Stream.of(
            Stream.of("toDate", "toDate32", "toDateTime", "toYear", "toYYYYMM", "toYYYYMMDD", "toUnixTimestamp",
                    "toMonday",
                    "toStartOfYear", "toStartOfQuarter", "toStartOfMonth", "toStartOfWeek", "toStartOfDay",
                    "toStartOfHour", "toStartOfMinute", "toStartOfFiveMinutes", "toStartOfTenMinutes",
                    "toStartOfFifteenMinutes", "toStartOfSecond", "toRelativeDayNum", "toRelativeMonthNum",
                    "toRelativeYearNum", "toQuarter", "toMonth", "toDayOfYear", "toDayOfMonth", "toDayOfWeek")
                    .map(name -> name + "($)"),
            Stream.of("second", "minute", "hour", "day", "week", "month", "year")
                    .flatMap(unit -> Stream.of("dateTrunc('" + unit + "', $)",
                            "toStartOfInterval($, INTERVAL 7 " + unit + ")")),
            Stream.of("toDateTime64($, 3)", "toDateTime64($, 9)", "toStartOfDay($, 'Asia/Tokyo')",
                    "toDate($, 'America/St_Johns')", "toStartOfDay(toDate($))", "toYear(toDateTime($))"))
            .flatMap(each -> each)
            .toList();
    private static final List<String> DAYS = List.of("'1970-01-01'", "'1970-01-02'", "'2009-12-31'", "'2025-06-30'",
            "'2106-02-07'", "'2106-02-08'", "'2149-06-06'");
    private static final List<String> SECONDS = List.of("0", "1799", "86400", "1289097030", "1289097090", "1751241600",
            "4294967294", "4294967295");
    private static final List<String> NAMES = List.of("'debug'", "'info'", "'warn'", "'error'");

    /** @param others types that its values are compared with */
    private record Edges(String type, List<String> values, List<String> others) {
        boolean isTime() {
            return type.contains("Date");
        }
    }

    private static final List<String> TIMES = List.of("Date", "Date32", "DateTime", "DateTime('Asia/Tokyo')",
            "DateTime64(6)", "String");
    private static final List<String> NUMBERS = List.of("Int8", "UInt64", "Int128", "Float32", "Float64", "String");
    private static final List<String> TEXTS = List.of("String", "FixedString(6)");
    private static final List<Edges> COLUMNS = List.of(new Edges("Date", DAYS, TIMES),
            new Edges("Date32", with(DAYS, "'1900-01-01'", "'1969-12-31'", "'2299-12-31'"), TIMES),
            new Edges("Nullable(Date)", with(DAYS, "NULL"), TIMES), new Edges("DateTime", SECONDS, TIMES),
            new Edges("DateTime('Asia/Kolkata')", SECONDS, TIMES),
            new Edges("DateTime('America/St_Johns')", SECONDS, TIMES),
            new Edges("DateTime64(3, 'Europe/Berlin')", with(SECONDS, "-1", "-2208988800", "7258118400"), TIMES),
            new Edges("Int8", List.of("-128", "-1", "0", "1", "127"), NUMBERS),
            new Edges("UInt64", List.of("0", "9", "10", "257", "9223372036854775808", "18446744073709551615"), NUMBERS),
            new Edges("Float64", List.of("-inf", "-0.0", "0.0", "0.1", "1e300", "inf", "nan"), NUMBERS),
            new Edges("Decimal(9, 2)", List.of("'-9999999.99'", "'0'", "'0.29'", "'9'", "'10'"), NUMBERS),
            new Edges("Enum8('debug' = -1, 'info' = 2, 'warn' = 3, 'error' = 4)", NAMES, with(TEXTS, "Int8")),
            new Edges("Array(Enum8('debug' = -1, 'info' = 2, 'warn' = 3, 'error' = 4))",
                    NAMES.stream().map(name -> "[" + name + "]").toList(), List.of("Array(String)")),
            new Edges("String", List.of("''", "'a'", "'a\\0'", "'b'", "'9'", "'10'", "'\\xFF'"), TEXTS),
            new Edges("LowCardinality(Nullable(FixedString(3)))", List.of("''", "'a'", "'ab'", "'b\\0b'", "NULL"),
                    TEXTS),
            new Edges("IPv4", List.of("'0.0.0.0'", "'9.0.0.1'", "'10.0.0.1'", "'255.255.255.255'"),
                    List.of("String", "UInt32", "IPv6")),
            new Edges("UUID",
                    List.of("'00000000-0000-0000-ffff-ffffffffffff'", "'7fffffff-0000-0000-0000-000000000001'",
                            "'ffffffff-ffff-ffff-0000-000000000000'"),
                    List.of("String")));

    private final Random random;

    EdgeValueCases(long seed) {
        this.random = new Random(seed);
    }

    private static List<String> with(List<String> values, String... more) {
        return Stream.concat(values.stream(), Stream.of(more)).toList();
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static String cast(String value, String type) {
        return "CAST(" + value + " AS " + type + ")";
    }

    private static String each(IntFunction<String> ofColumn) {
        return IntStream.range(0, COLUMNS.size()).mapToObj(ofColumn).collect(Collectors.joining(", "));
    }

    /** {@code edges} has a part for each three rows, and skip indexes; {@code plain_edges} skips nothing. */
    String[] statements() {
        String columns = "k UInt32, " + each(c -> "c" + c + " " + COLUMNS.get(c).type());
        String indexes = each(c -> "INDEX i" + c + " c" + c + " TYPE "
                + any(COLUMNS.get(c).type().matches("Decimal.*|Date32|DateTime64.*") ? List.of("minmax", "set(0)")
                        : List.of("minmax", "set(0)", "bloom_filter")));
        String rows = IntStream.range(0, 3 * PART_COUNT)
                .mapToObj(k -> "(" + k + ", " + each(c -> cast(any(COLUMNS.get(c).values()), COLUMNS.get(c).type()))
                        + ")")
                .collect(Collectors.joining(", "));
        return new String[] {"CREATE TABLE plain_edges (" + columns + ") ENGINE = Memory",
            "CREATE TABLE edges (" + columns + ", " + indexes
                    + ") ENGINE = MergeTree PARTITION BY intDiv(k, 3) ORDER BY k",
            "INSERT INTO plain_edges VALUES " + rows, "INSERT INTO edges SELECT * FROM plain_edges"};
    }

    /** Some are invalid. */
    String condition() {
        int c = random.nextInt(COLUMNS.size());
        Edges column = COLUMNS.get(c);
        String function = column.isTime() && random.nextInt(4) > 0 ? any(OF_TIMES) : "$";
        String other = random.nextBoolean() ? "$" : cast("$", any(column.others()));
        Supplier<String> constant = () -> other.replace("$",
                function.replace("$", cast(any(column.values()), column.type())));
        return function.replace("$", "c" + c) + switch (random.nextInt(5)) {
            case 0 -> " IN (" + constant.get() + ", " + constant.get() + ")";
            case 1 -> " IN (SELECT " + constant.get() + ")";
            default -> " " + any(OPERATORS) + " " + constant.get();
        } + " SETTINGS session_timezone = '" + any(List.of("UTC", "UTC", "Asia/Tokyo", "America/New_York")) + "'";
    }
}
