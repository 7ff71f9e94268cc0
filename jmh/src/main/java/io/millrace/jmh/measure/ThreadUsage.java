package io.millrace.jmh.measure;

import io.millrace.api.terminal.TextTable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * CPU time of a process by its threads' names, as the kernel counts it. A thread that ended counts with what it had at the last
 * {@link #sample}; what is missing then is shown as a line of its own. Owned by one thread.
 */
public final class ThreadUsage {
    /** The length to which the kernel cuts a thread's name. */
    private static final int NAME_LENGTH = 15;

    private record Seen(String name, double cpuSeconds) {}

    private final Path tasks;
    private final Map<String, Seen> threads = new HashMap<>();

    public ThreadUsage(long pid) {
        tasks = Path.of("/proc", Long.toString(pid), "task");
    }

    public void sample() throws IOException {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(tasks)) {
            for (Path task : all) {
                String stat;
                Path schedule = task.resolve("schedstat");
                String nanoseconds;
                try {
                    stat = Files.readString(task.resolve("stat"), StandardCharsets.ISO_8859_1);
                    nanoseconds = Files.exists(schedule) ? Files.readString(schedule) : "";
                } catch (IOException failed) {
                    if (Files.exists(task)) {
                        throw failed;
                    }
                    continue; // it ended between the listing and the reading
                }
                String name = stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')'));
                threads.put(task.getFileName().toString(), new Seen(group(name), cpuSeconds(stat, nanoseconds)));
            }
        }
    }

    /** Prefers the scheduler's count, because that of {@code stat} is cut off to hundredths of a second for each thread. */
    static double cpuSeconds(String stat, String schedule) {
        return schedule.isEmpty()
                ? ProcessUsage.cpuSeconds(stat)
                : Long.parseLong(schedule.substring(0, schedule.indexOf(' '))) / 1e9;
    }

    /** CPU seconds by name, with numbers taken out of the names. */
    public Map<String, Double> secondsByName() {
        Map<String, Double> sums = new TreeMap<>();
        threads.values().forEach(each -> sums.merge(each.name(), each.cpuSeconds(), Double::sum));
        return sums;
    }

    /** CPU seconds by the thread's id, for the threads with such names. */
    public Map<String, Double> secondsById(Predicate<String> name) {
        return threads.entrySet()
                .stream()
                .filter(each -> name.test(each.getValue().name()))
                .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().cpuSeconds()));
    }

    /** The CPU seconds by name since an earlier result of {@link #secondsByName}. */
    public Map<String, Double> secondsSince(Map<String, Double> before) {
        Map<String, Double> spent = secondsByName();
        spent.replaceAll((name, seconds) -> seconds - before.getOrDefault(name, 0.0));
        return spent;
    }

    /** A row for each thread that has at least so many seconds in a column, the busiest first. */
    public static TextTable table(List<String> titles, List<Map<String, Double>> columns, double leastSeconds) {
        TextTable table = TextTable.markdown(Stream.concat(Stream.of("CPU s of thread"), titles.stream()).toList());
        columns.stream()
                .flatMap(column -> column.entrySet().stream())
                .filter(each -> each.getValue() >= leastSeconds)
                .sorted(Map.Entry.<String, Double> comparingByValue().reversed())
                .map(Map.Entry::getKey)
                .distinct()
                .forEach(thread -> {
                    List<String> row = new ArrayList<>(List.of(thread));
                    columns.forEach(column -> row.add(Numbers.decimal(column.getOrDefault(thread, 0.0))));
                    table.row(row);
                });
        return table;
    }

    /** Threads with the same purpose share one line. */
    static String group(String name) {
        String cut = name.length() > NAME_LENGTH ? name.substring(0, NAME_LENGTH) : name;
        return cut.replaceAll("[0-9]{2,}|(?<![A-Z])[0-9]", "*");
    }
}
