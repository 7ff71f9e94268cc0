package io.millrace.formats.infer;

import io.millrace.formats.layout.EscapingRule;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Messages of text as one separator cuts them. Pure.
 *
 * @param heads of each message that has several fields, its first rows with the fields as they are written
 */
record SeparatedMessages(String separator, List<List<List<String>>> heads, int messageCount) {
    private static final DetectedFormat LINES = new DetectedFormat("LineAsString", 0);
    private static final int HEAD_ROWS = 3;
    /** A number or a time. The right separator leaves most of them whole. */
    private static final Pattern VALUE = Pattern.compile("\"?[-+]?\\d[-+\\d.,:/TZ ]*+\"?");
    /** The first field of a line of a log has a level or a time of day among other words. */
    private static final Pattern LOG_START = Pattern.compile(
            "\\b(TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL)\\b\\S*+ +\\S|\\d\\d:\\d\\d:\\d\\d\\S*+( ++\\S++){3}");
    private static final Pattern MILLIS = Pattern.compile("[^,]*\\d\\d:\\d\\d:\\d\\d,\\d{3}]? ");

    /** CSV or TSV, with or without names; LineAsString if the messages have no fields, or in doubt. */
    static DetectedFormat formatOf(FormatSettings settings, List<byte[]> messages) {
        SeparatedMessages byTabs = cut("\t", settings, messages);
        if (byTabs.isRegular()) {
            return byTabs.format();
        }
        String given = settings.text(FormatSetting.FORMAT_CSV_DELIMITER);
        // On a tie the first separator wins. The comma is last, because it is the likeliest to be part of a field.
        return (given.equals(",") ? Stream.of("\t", ";", "|", ",") : Stream.of(given))
                .map(separator -> cut(separator, settings, messages))
                .filter(split -> split.areMost(split.heads.size()))
                .max(Comparator.comparingLong(SeparatedMessages::valueCount)
                        .thenComparing(SeparatedMessages::isRegular)
                        .thenComparingInt(
                                split -> split.valueCount() > 0 ? 0 : split.heads.getFirst().getFirst().size()))
                .filter(split -> split.isRegular() && !(given.equals(",") && split.areSentences()))
                .map(SeparatedMessages::format)
                .orElse(LINES);
    }

    private static SeparatedMessages cut(String separator, FormatSettings settings, List<byte[]> messages) {
        FormatSettings cutting = settings.with(FormatSetting.FORMAT_CSV_DELIMITER, separator);
        EscapingRule rule = separator.equals("\t") ? EscapingRule.ESCAPED : EscapingRule.CSV;
        return new SeparatedMessages(separator, messages.stream()
                .filter(message -> rule != EscapingRule.CSV || message[0] != '{')
                .map(message -> head(message, cutting, rule))
                .filter(rows -> !rows.isEmpty() && rows.getFirst().size() > 1)
                .toList(), messages.size());
    }

    /** Empty if the rows are malformed, or differ in length. */
    private static List<List<String>> head(byte[] message, FormatSettings settings, EscapingRule rule) {
        List<List<String>> head = new ArrayList<>();
        try {
            FieldRows rows = new CsvAndTsvRows(new Sample(message, 0, message.length), settings, rule);
            for (var row = rows.next(); row != null; row = head.size() < HEAD_ROWS ? rows.next() : null) {
                head.add(row.stream()
                        .map(field -> new String(message, field.from(), field.end() - field.from(),
                                StandardCharsets.UTF_8))
                        .toList());
            }
        } catch (ParseFailure | UserException e) {
            if (e instanceof UserException user && user.isOfStatement()) {
                throw e;
            }
            return List.of();
        }
        return head.stream().allMatch(row -> row.size() == head.getFirst().size()) ? head : List.of();
    }

    private boolean areMost(long count) {
        return count * 3 >= messageCount * 2L;
    }

    /** Prose has commas too, but their number varies from message to message. */
    private boolean isRegular() {
        return heads.stream()
                .collect(Collectors.groupingBy(head -> head.getFirst().size(), Collectors.counting()))
                .values()
                .stream()
                .anyMatch(this::areMost);
    }

    private long valueCount() {
        return heads.stream().flatMap(head -> head.getLast().stream()).filter(VALUE.asMatchPredicate()).count();
    }

    private boolean areSentences() {
        return heads.stream().map(List::getLast).filter(this::isSentence).count() * 2 > heads.size();
    }

    private boolean isSentence(List<String> row) {
        String first = row.getFirst();
        return !first.startsWith("\"") && (LOG_START.matcher(first).find()
                || separator.equals(",") && MILLIS.matcher(first + "," + row.get(1)).lookingAt()
                || row.stream().noneMatch(VALUE.asMatchPredicate()) && first.indexOf(' ') != first.lastIndexOf(' '));
    }

    /** Whether most messages begin with the same line of words, and go on with rows. */
    private boolean hasHeader() {
        List<String> first = firstLine();
        return first.stream().noneMatch(VALUE.asMatchPredicate()) && (heads.size() > 1 || valueCount() > 0)
                && heads.stream().anyMatch(head -> head.size() > 1 && head.getFirst().equals(first))
                && areMost(heads.stream().filter(head -> head.getFirst().equals(first)).count());
    }

    /** The most frequent one. */
    private List<String> firstLine() {
        List<List<String>> lines = heads.stream().map(List::getFirst).toList();
        return Collections.max(lines, Comparator.comparingInt(line -> Collections.frequency(lines, line)));
    }

    private DetectedFormat format() {
        boolean isTsv = separator.equals("\t");
        String name = isTsv ? "TSV" : "CSV";
        Map<String, String> settings = new HashMap<>();
        if (!isTsv && !separator.equals(",")) {
            settings.put(FormatSetting.FORMAT_CSV_DELIMITER.settingName(), separator);
        }
        if (hasHeader()) {
            List<String> names = firstLine();
            if (Set.copyOf(names).size() == names.size() && !names.contains("") && !names.contains("\"\"")) {
                name += "WithNames";
            } else { // no columns can have these names
                settings.put((isTsv ? FormatSetting.INPUT_FORMAT_TSV_SKIP_FIRST_LINES
                        : FormatSetting.INPUT_FORMAT_CSV_SKIP_FIRST_LINES).settingName(), "1");
            }
        }
        return new DetectedFormat(name, 0, settings);
    }
}
