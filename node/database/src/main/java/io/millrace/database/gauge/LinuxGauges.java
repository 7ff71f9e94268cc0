package io.millrace.database.gauge;

import io.millrace.coordination.meter.Meters;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gauges from Linux's {@code /proc}. They are absent on other systems. Any thread. */
final class LinuxGauges {
    private static final Logger LOG = LoggerFactory.getLogger(LinuxGauges.class);
    private static final Path IO = Path.of("/proc/self/io");
    private static final Path LOAD = Path.of("/proc/loadavg");
    private static final Path STAT = Path.of("/proc/stat");
    private static final Path MEMORY = Path.of("/proc/meminfo");
    private static final Pattern SPACES = Pattern.compile("\\s+");

    private LinuxGauges() {}

    static void showIn(Meters meters) {
        meters.gauge("ClickHouseProfileEvents_OSReadBytes", "Bytes that the process has read from disks.",
                () -> number(IO, "read_bytes:", 0));
        meters.gauge("ClickHouseProfileEvents_OSReadChars",
                "Bytes that the process has read from files and sockets, with or without the page cache.",
                () -> number(IO, "rchar:", 0));
        meters.gauge("ClickHouseAsyncMetrics_LoadAverage5", "System load average over five minutes.",
                () -> number(LOAD, "", 1));
        meters.gauge("ClickHouseAsyncMetrics_LoadAverage15", "System load average over fifteen minutes.",
                () -> number(LOAD, "", 2));
        meters.gauge("ClickHouseAsyncMetrics_OSMemoryTotal", "Memory of the machine, in bytes.",
                () -> 1024 * number(MEMORY, "MemTotal:", 0));
        meters.gauge("ClickHouseAsyncMetrics_OSMemoryAvailable", "Memory that programs can still get, in bytes.",
                () -> 1024 * number(MEMORY, "MemAvailable:", 0));
        CpuShares cpu = new CpuShares();
        meters.gauge("ClickHouseAsyncMetrics_OSUserTimeNormalized",
                "Recent share of the machine's processor time in programs, 0 to 1.",
                () -> cpu.share(numbers(STAT, "cpu ", CpuShares.STATES), 0));
        meters.gauge("ClickHouseAsyncMetrics_OSSystemTimeNormalized",
                "Recent share of the machine's processor time in the kernel, 0 to 1.",
                () -> cpu.share(numbers(STAT, "cpu ", CpuShares.STATES), 2));
    }

    static double residentBytes() {
        return 1024 * number(Path.of("/proc/self/status"), "VmRSS:", 0);
    }

    private static double number(Path file, String start, int index) {
        double[] numbers = numbers(file, start, index + 1);
        return numbers.length > index ? numbers[index] : Double.NaN;
    }

    /** The first numbers of the line with that start; none if there is no such line. */
    private static double[] numbers(Path file, String start, int count) {
        if (!Files.isReadable(file)) {
            return new double[0];
        }
        try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> line.startsWith(start))
                    .limit(1)
                    .flatMap(line -> SPACES.splitAsStream(line.substring(start.length()).strip()))
                    .limit(count)
                    .mapToDouble(Double::parseDouble)
                    .toArray();
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("{} cannot be read", file, e);
            return new double[0];
        }
    }

    /** Turns the kernel's tick counts into shares of the time between two readings. */
    private static final class CpuShares {
        static final int STATES = 8;
        /** Fewer ticks would give a coarse answer, so the last one stays. */
        private static final int MIN_TICKS = 100;

        private double[] older = numbers(STAT, "cpu ", STATES);
        private double[] newer = older;

        synchronized double share(double[] ticks, int state) {
            if (Arrays.stream(ticks).sum() - Arrays.stream(newer).sum() >= MIN_TICKS) {
                older = newer;
                newer = ticks;
            }
            return older.length < STATES ? Double.NaN
                    : (newer[state] - older[state]) / (Arrays.stream(newer).sum() - Arrays.stream(older).sum());
        }
    }
}
