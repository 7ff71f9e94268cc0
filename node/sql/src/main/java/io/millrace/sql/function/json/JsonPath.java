package io.millrace.sql.function.json;

import io.millrace.sql.json.JsonCursor;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.ByteText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.ByteSink;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A path such as {@code $.a."b c"['d'][0][*][1 to 3, 5]}. Immutable. */
final class JsonPath {
    private static final String PLAIN_STEP = "\\.\"([^\"]*+)\"|\\.([^\"*.\\[][^.\\[]*+)|\\[(\\d{1,9})]";
    private static final Pattern STEP = Pattern.compile(PLAIN_STEP + "|\\[\"([^\"]*+)\"]|\\['([^']*+)']|\\[([^]]*+)]");
    private static final int INDEX_GROUP = 3;
    private static final int RANGES_GROUP = 6;
    private static final Pattern RANGE = Pattern.compile("(\\d{1,9})(?: +to +(\\d{1,9}))?", Pattern.CASE_INSENSITIVE);

    private sealed interface Step {}

    private record Member(byte[] name) implements Step {}

    private record Elements(List<Range> ranges) implements Step {}

    private record Range(int from, int endExclusive) {}

    private final List<Step> steps = new ArrayList<>();
    private final List<String> firstNames;

    /** @throws UserException BAD_ARGUMENTS (36) */
    JsonPath(String function, String path) {
        Supplier<UserException> wrong = () -> new UserException(ErrorCode.BAD_ARGUMENTS,
                "Unable to parse JSONPath " + path + " of function " + function
                        + ": it may have member names, array indexes and ranges, such as $.a.b[0], $[*] or $[1 to 3]");
        if (!path.startsWith("$")) {
            throw wrong.get();
        }
        Matcher step = STEP.matcher(path);
        for (int at = 1; at < path.length(); at = step.end()) {
            if (!step.region(at, path.length()).lookingAt()) {
                throw wrong.get();
            }
            int group = IntStream.rangeClosed(1, RANGES_GROUP)
                    .filter(g -> step.group(g) != null)
                    .findFirst()
                    .orElseThrow();
            steps.add(
                    group == INDEX_GROUP || group == RANGES_GROUP
                            ? new Elements(Stream.of(step.group(group).split(",", -1))
                                    .map(text -> range(text.strip()).orElseThrow(wrong))
                                    .toList())
                            : new Member(ByteText.encode(step.group(group))));
        }
        this.firstNames = steps.stream()
                .takeWhile(Member.class::isInstance)
                .map(first -> ((Member) first).name())
                .map(name -> ByteText.decode(name, 0, name.length))
                .toList();
    }

    /** The names of the members with which the path begins. */
    List<String> firstNames() {
        return firstNames;
    }

    private static Optional<Range> range(String text) {
        Matcher range = RANGE.matcher(text);
        if (!range.matches()) {
            return text.equals("*") ? Optional.of(new Range(0, Integer.MAX_VALUE)) : Optional.empty();
        }
        int from = Integer.parseInt(range.group(1));
        int end = range.group(2) == null ? from + 1 : Integer.parseInt(range.group(2));
        return from < end ? Optional.of(new Range(from, end)) : Optional.empty();
    }

    /**
     * Puts the cursor on each value that the path leads to, until {@code isEnough} says so. Returns whether it did.
     *
     * @param cursor on the value that the {@link #firstNames} lead to
     */
    boolean visit(JsonCursor cursor, BiPredicate<JsonCursor, ByteSink> isEnough, ByteSink out) {
        return visit(firstNames.size(), cursor, isEnough, out);
    }

    private boolean visit(int depth, JsonCursor cursor, BiPredicate<JsonCursor, ByteSink> isEnough, ByteSink out) {
        if (depth == steps.size()) {
            return isEnough.test(cursor, out);
        }
        return switch (steps.get(depth)) {
            case Member(byte[] name) -> cursor.member(name, 0, name.length) && visit(depth + 1, cursor, isEnough, out);
            case Elements(List<Range> ranges) ->
                cursor.kind() == '[' && anyElement(cursor, ranges, () -> visit(depth + 1, cursor, isEnough, out));
        };
    }

    private static boolean anyElement(JsonCursor cursor, List<Range> ranges, BooleanSupplier test) {
        int arrayFrom = cursor.valueFrom();
        int arrayEnd = cursor.valueEnd();
        boolean[] isFound = {false};
        for (int i = 0; i < ranges.size() && !isFound[0]; i++) {
            if (i > 0) {
                Allowance.checkCurrent();
            }
            Range range = ranges.get(i);
            int[] seen = {0};
            cursor.enter(arrayFrom, arrayEnd);
            cursor.forEach((nameFrom, nameEnd, start, stop) -> {
                int index = seen[0]++;
                if (!isFound[0] && index >= range.from() && index < range.endExclusive()) {
                    cursor.enter(start, stop);
                    isFound[0] = test.getAsBoolean();
                }
            });
        }
        return isFound[0];
    }
}
