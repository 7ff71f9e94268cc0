package io.millrace.database.table.remote;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The first argument of {@code remote}. Commas and ranges separate shards, and bars separate the replicas of one. Pure. */
final class AddressPattern {
    private static final int MAX_ADDRESSES = 1000;
    private static final int MAX_CHARS = 65_536;
    private static final int MAX_DEPTH = 16;
    private static final Pattern RANGE = Pattern.compile("(\\d{1,15})\\.\\.(\\d{1,15})");

    private AddressPattern() {}

    /**
     * For each shard its addresses.
     *
     * @throws UserException BAD_ARGUMENTS (36)
     */
    static List<List<String>> expand(String pattern) {
        if (pattern.length() > MAX_CHARS) {
            throw bad(pattern.substring(0, 40) + "…", "is longer than " + MAX_CHARS + " characters");
        }
        List<List<String>> shards = new ArrayList<>();
        int count = 0;
        for (String shard : expand(pattern, ',', 0)) {
            List<String> replicas = expand(shard, '|', 0).stream().map(String::strip).toList();
            if (replicas.contains("")) {
                throw bad(pattern, "has an empty address");
            }
            count += replicas.size();
            requireFew(count, pattern);
            shards.add(replicas);
        }
        return shards;
    }

    private static List<String> expand(String text, char separator, int depth) {
        if (depth > MAX_DEPTH) {
            throw bad(text, "is nested too deeply");
        }
        List<String> all = new ArrayList<>();
        List<String> begun = List.of("");
        int at = 0;
        while (at < text.length()) {
            int end = at + 1;
            if (text.charAt(at) == separator) {
                all.addAll(begun);
                begun = List.of("");
            } else if (text.charAt(at) == '{') {
                end = afterGroup(text, at);
                begun = product(begun, group(text.substring(at + 1, end - 1), separator, depth), text);
            } else {
                while (end < text.length() && text.charAt(end) != separator && text.charAt(end) != '{') {
                    end++;
                }
                begun = product(begun, List.of(text.substring(at, end)), text);
            }
            requireFew(all.size() + begun.size(), text);
            at = end;
        }
        all.addAll(begun);
        return all;
    }

    private static int afterGroup(String text, int start) {
        int open = 0;
        for (int at = start; at < text.length(); at++) {
            open += text.charAt(at) == '{' ? 1 : text.charAt(at) == '}' ? -1 : 0;
            if (open == 0) {
                return at + 1;
            }
        }
        throw bad(text, "lacks a }");
    }

    /** A group of replicas stays as it is while shards are told apart. */
    private static List<String> group(String inside, char separator, int depth) {
        Matcher range = RANGE.matcher(inside);
        if (range.matches()) {
            return numbers(range.group(1), range.group(2), inside);
        }
        return separator == ',' && inside.indexOf(',') < 0 ? List.of("{" + inside + "}")
                : expand(inside, separator, depth + 1);
    }

    /** Bounds of the same length give numbers of that length. */
    private static List<String> numbers(String first, String last, String range) {
        long count = Long.parseLong(last) - Long.parseLong(first) + 1;
        if (count <= 0) {
            throw bad(range, "counts backwards");
        }
        requireFew(count, range);
        List<String> numbers = new ArrayList<>();
        for (long i = 0; i < count; i++) {
            String number = Long.toString(Long.parseLong(first) + i);
            numbers.add("0".repeat(first.length() == last.length() ? first.length() - number.length() : 0) + number);
        }
        return numbers;
    }

    private static List<String> product(List<String> starts, List<String> ends, String text) {
        requireFew((long) starts.size() * ends.size(), text);
        return starts.stream().flatMap(start -> ends.stream().map(start::concat)).toList();
    }

    private static void requireFew(long count, String text) {
        if (count > MAX_ADDRESSES) {
            throw bad(text, "gives more than " + MAX_ADDRESSES + " addresses");
        }
    }

    private static UserException bad(String text, String why) {
        return new UserException(ErrorCode.BAD_ARGUMENTS, "The address pattern '" + text + "' " + why);
    }
}
