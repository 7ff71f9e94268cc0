package io.millrace.server.config;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigNode;
import io.millrace.backup.schedule.BackupSchedule;
import io.millrace.sql.parser.BackupPieces;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The key {@code backups.schedule}. */
final class ScheduleSection {
    private static final String PREFIX = "backups.schedule.";
    private static final Set<String> KEYS = Set.of("to", "what", "password", "every", "at", "full_every", "keep",
            "keep_for");
    private static final Pattern TIME = Pattern.compile("(\\d{1,6})\\s*(s|m|h|d|w)");
    private static final int USUAL_KEEP = 7;

    private ScheduleSection() {}

    /** @throws ConfigException naming the key at fault and what it may be */
    static Optional<BackupSchedule> parse(ConfigNode root) {
        return root.section("backups")
                .child("schedule")
                .filter(section -> !section.children().isEmpty() || !section.text().isBlank())
                .map(ScheduleSection::schedule);
    }

    private static BackupSchedule schedule(ConfigNode section) {
        ConfigKeys.refuseUnknown(PREFIX, section, KEYS);
        String to = section.value("to")
                .orElseThrow(() -> new ConfigException(
                        PREFIX + "to is missing. It names the folder of the backups, such as File('scheduled')"));
        Duration every = time(section, "every").orElse(Duration.ofDays(1));
        if (every.isZero()) {
            throw new ConfigException(PREFIX + "every is 0. To switch the schedule off, remove the section");
        }
        Optional<Duration> keepFor = time(section, "keep_for");
        if (keepFor.filter(time -> time.dividedBy(every) > BackupSchedule.MAX_KEPT).isPresent()) {
            throw new ConfigException(PREFIX + "keep_for would keep more than " + BackupSchedule.MAX_KEPT
                    + " backups. Shorten it, or make backups less often");
        }
        long keep = section.value("keep")
                .map(text -> NodeConfigParser.number(PREFIX + "keep", text, 1, BackupSchedule.MAX_KEPT))
                .orElse(keepFor.isPresent() ? 1L : USUAL_KEEP);
        return new BackupSchedule(
                sql("what", section.value("what").orElse("ALL"), BackupPieces::elements),
                sql("to", to, BackupPieces::place),
                section.value("password").filter(text -> !text.isEmpty()), every, offset(section),
                time(section, "full_every").orElse(Duration.ofDays(7)), (int) keep, keepFor.orElse(Duration.ZERO));
    }

    private static <T> T sql(String key, String text, Function<String, T> reader) {
        try {
            return reader.apply(text);
        } catch (UserException e) {
            throw new ConfigException(PREFIX + key + " must be written as in the statement BACKUP. " + e.getMessage(),
                    e);
        }
    }

    private static Optional<Duration> time(ConfigNode section, String key) {
        return section.value(key).map(String::strip).map(text -> {
            Matcher time = TIME.matcher(text.equals("0") ? "0s" : text);
            if (!time.matches()) {
                throw new ConfigException(
                        PREFIX + key + " is '" + text + "', but must be a number with s, m, h, d or w, such as 6h");
            }
            long count = Long.parseLong(time.group(1));
            return switch (time.group(2)) {
                case "s" -> Duration.ofSeconds(count);
                case "m" -> Duration.ofMinutes(count);
                case "h" -> Duration.ofHours(count);
                case "d" -> Duration.ofDays(count);
                default -> Duration.ofDays(7 * count);
            };
        });
    }

    private static Duration offset(ConfigNode section) {
        String text = section.value("at").orElse("00:00").strip();
        try {
            return Duration.ofNanos(LocalTime.parse(text).toNanoOfDay());
        } catch (DateTimeParseException e) {
            throw new ConfigException(PREFIX + "at is '" + text + "', but must be a time of day in UTC, such as 03:30",
                    e);
        }
    }
}
