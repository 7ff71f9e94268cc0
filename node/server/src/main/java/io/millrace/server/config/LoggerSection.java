package io.millrace.server.config;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigNode;
import io.millrace.values.text.SizeSyntax;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The section {@code logger}. */
final class LoggerSection {
    private static final Set<String> KEYS = Set.of("level", "log", "errorlog", "console", "size", "count", "rotation",
            "formatting");
    private static final Pattern AGE = Pattern.compile("(\\d{1,6})\\s*(minute|hour|day|week|month)s?",
            Pattern.CASE_INSENSITIVE);

    private LoggerSection() {}

    /** @throws ConfigException naming the key at fault and what it may be */
    static NodeConfig.Logger parse(ConfigNode root) {
        ConfigNode section = root.section("logger");
        ConfigKeys.refuseUnknown("logger.", section, KEYS);
        Optional<Path> file = path(section, "log");
        return new NodeConfig.Logger(level(section.value("level").orElse("information")), file.orElse(null),
                path(section, "errorlog").orElse(null),
                section.value("console").map(LoggerSection::isOn).orElse(file.isEmpty()),
                section.child("formatting").map(LoggerSection::jsonNames).orElse(Map.of()), rotation(section));
    }

    private static Optional<Path> path(ConfigNode section, String key) {
        return section.value(key).filter(text -> !text.isEmpty()).map(Path::of);
    }

    private static String level(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "none" -> "OFF";
            case "fatal", "critical", "error" -> "ERROR";
            case "warning", "warn" -> "WARN";
            case "notice", "information", "info" -> "INFO";
            case "debug" -> "DEBUG";
            case "trace", "test" -> "TRACE";
            default -> throw new ConfigException("logger.level is '" + text
                    + "', but must be one of none, fatal, error, warning, information, debug, trace");
        };
    }

    private static boolean isOn(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "1", "true", "yes" -> true;
            case "0", "false", "no" -> false;
            default -> throw new ConfigException("logger.console is '" + text + "', but must be true or false");
        };
    }

    /** Names by field, as ClickHouse has them; empty for plain text. */
    private static Map<String, String> jsonNames(ConfigNode formatting) {
        ConfigKeys.refuseUnknown("logger.formatting.", formatting, Set.of("type", "names"));
        String type = formatting.value("type").orElse("text");
        if (type.equals("text")) {
            return Map.of();
        }
        if (!type.equals("json")) {
            throw new ConfigException("logger.formatting.type is '" + type + "', but must be json or text");
        }
        Map<String, String> names = new LinkedHashMap<>();
        formatting.child("names").ifPresent(all -> all.children().forEach(name -> names.put(name.name(), name.text())));
        return names.isEmpty() ? NodeConfig.Logger.JSON_NAMES : names;
    }

    private static NodeConfig.Rotation rotation(ConfigNode section) {
        NodeConfig.Rotation usual = NodeConfig.Rotation.DEFAULT;
        long maxBytes = section.value("size").map(text -> bytes("logger.size", text)).orElse(usual.maxBytes());
        Duration maxAge = usual.maxAge();
        String rotation = section.value("rotation").orElse("never").toLowerCase(Locale.ROOT);
        Matcher age = AGE.matcher(rotation);
        if (age.matches()) {
            maxAge = age(Long.parseLong(age.group(1)), age.group(2));
        } else {
            switch (rotation) {
                case "never" -> maxAge = usual.maxAge();
                case "daily" -> maxAge = age(1, "day");
                case "weekly" -> maxAge = age(1, "week");
                case "monthly" -> maxAge = age(1, "month");
                default -> maxBytes = bytes("logger.rotation", rotation);
            }
        }
        return new NodeConfig.Rotation(maxBytes, maxAge,
                (int) NodeConfigParser.number("logger.count", section.value("count").orElse("" + usual.keptFiles()), 0,
                        10_000));
    }

    private static Duration age(long count, String unit) {
        Duration one = switch (unit) {
            case "minute" -> Duration.ofMinutes(1);
            case "hour" -> Duration.ofHours(1);
            case "day" -> Duration.ofDays(1);
            case "week" -> Duration.ofDays(7);
            default -> Duration.ofDays(30);
        };
        return one.multipliedBy(Math.max(1, count));
    }

    private static long bytes(String key, String text) {
        BigDecimal size = SizeSyntax.LOG_FILE.parse(text.strip())
                .orElseThrow(() -> new ConfigException(key + " is '" + text + "', but must be a size such as 100M"
                        + (key.endsWith("rotation") ? ", or an age such as daily or '12 hours'" : "")));
        return Math.max(1, size.longValue());
    }
}
