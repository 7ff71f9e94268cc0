package io.millrace.values.text;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.DateTimeException;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Values of all {@link FormatSetting}s, and the server's time zone. Immutable, but for {@link #changedTimes}. */
public final class FormatSettings {
    private static final EnumMap<FormatSetting, String> DEFAULT_TEXTS = new EnumMap<>(FormatSetting.class);
    private static final EnumMap<FormatSetting, Double> DEFAULT_NUMBERS = new EnumMap<>(FormatSetting.class);

    static {
        for (FormatSetting setting : FormatSetting.values()) {
            store(setting, setting.defaultText(), DEFAULT_TEXTS, DEFAULT_NUMBERS);
        }
    }

    private final EnumMap<FormatSetting, String> texts;
    private final EnumMap<FormatSetting, Double> numbers;
    private final ZoneId serverZone;
    private final InstantSource clock;
    private final boolean isPretty;
    private final ExternalSchemas schemas;
    private final @Nullable ChangedTimes changedTimes;

    private FormatSettings(EnumMap<FormatSetting, String> texts, EnumMap<FormatSetting, Double> numbers,
            ZoneId serverZone, InstantSource clock, boolean isPretty, ExternalSchemas schemas,
            @Nullable ChangedTimes changedTimes) {
        this.texts = texts;
        this.numbers = numbers;
        this.serverZone = serverZone;
        this.clock = clock;
        this.isPretty = isPretty;
        this.schemas = schemas;
        this.changedTimes = changedTimes;
    }

    /** ClickHouse's defaults. {@code clock} tells the year for texts that leave it out. */
    public static FormatSettings defaults(ZoneId serverZone, InstantSource clock) {
        return new FormatSettings(DEFAULT_TEXTS, DEFAULT_NUMBERS, serverZone, clock, false, ExternalSchemas.NONE, null);
    }

    public static FormatSettings defaults(ZoneId serverZone) {
        return defaults(serverZone, InstantSource.system());
    }

    /** Whether {@link #with(String, String)} takes the name. */
    public static boolean isKnown(String name) {
        return FormatSetting.byName(name) != null;
    }

    /** A copy with one more value; names that are not format settings are ignored, as they belong to others. */
    public FormatSettings with(String name, String value) {
        FormatSetting setting = FormatSetting.byName(name);
        return setting == null ? this : with(setting, value);
    }

    public FormatSettings with(Map<String, String> settings) {
        FormatSettings out = this;
        for (Map.Entry<String, String> e : settings.entrySet()) {
            out = out.with(e.getKey(), e.getValue());
        }
        return out;
    }

    /** @throws UserException when the value cannot be one of the setting's */
    public FormatSettings with(FormatSetting setting, String value) {
        EnumMap<FormatSetting, String> newTexts = new EnumMap<>(texts);
        EnumMap<FormatSetting, Double> newNumbers = new EnumMap<>(numbers);
        store(setting, value, newTexts, newNumbers);
        ZoneId zone = serverZone;
        if (setting == FormatSetting.SESSION_TIMEZONE && !value.isEmpty()) {
            try {
                zone = ZoneId.of(value);
            } catch (DateTimeException e) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Invalid time zone: " + value, e);
            }
        }
        return new FormatSettings(newTexts, newNumbers, zone, clock, isPretty, schemas, changedTimes);
    }

    private static void store(FormatSetting setting, String value, EnumMap<FormatSetting, String> texts,
            EnumMap<FormatSetting, Double> numbers) {
        switch (setting.kind()) {
            case BOOL -> numbers.put(setting, bool(setting, value));
            case NUMBER -> {
                try {
                    numbers.put(setting, Double.parseDouble(value));
                } catch (NumberFormatException e) {
                    throw new UserException(ErrorCode.CANNOT_PARSE_NUMBER,
                            "Cannot parse value '" + value + "' of setting " + setting.settingName() + " as a number",
                            e);
                }
            }
            case TEXT -> {
                if (!setting.allows(value)) {
                    throw new UserException(ErrorCode.BAD_ARGUMENTS,
                            "Unexpected value of setting " + setting.settingName() + ": '" + value + "'");
                }
            }
        }
        texts.put(setting, value);
    }

    private static double bool(FormatSetting setting, String value) {
        return switch (value) {
            case "1", "true", "True", "TRUE" -> 1;
            case "0", "false", "False", "FALSE" -> 0;
            default -> throw new UserException(ErrorCode.CANNOT_PARSE_BOOL,
                    "Cannot parse bool from string '" + value + "' for setting " + setting.settingName());
        };
    }

    /** A copy for the writers of the Pretty formats. */
    public FormatSettings forPretty() {
        return new FormatSettings(texts, numbers, serverZone, clock, true, schemas, changedTimes);
    }

    public FormatSettings withSchemas(ExternalSchemas external) {
        return new FormatSettings(texts, numbers, serverZone, clock, isPretty, external, changedTimes);
    }

    /** A copy for one decoder, which counts in {@code changed}. */
    public FormatSettings counting(ChangedTimes changed) {
        return new FormatSettings(texts, numbers, serverZone, clock, isPretty, schemas, changed);
    }

    /** Null if nobody counts. */
    public @Nullable ChangedTimes changedTimes() {
        return changedTimes;
    }

    public ExternalSchemas schemas() {
        return schemas;
    }

    public boolean isPretty() {
        return isPretty;
    }

    public boolean isOn(FormatSetting setting) {
        return number(setting) != 0;
    }

    public double number(FormatSetting setting) {
        return numbers.getOrDefault(setting, 0.0);
    }

    /** A count, cut to what an int holds. */
    public int count(FormatSetting setting) {
        return (int) number(setting);
    }

    /** As {@link #count}, for a limit at which 0 means none. */
    public int limit(FormatSetting setting) {
        return count(setting) == 0 ? Integer.MAX_VALUE : count(setting);
    }

    public String text(FormatSetting setting) {
        return texts.getOrDefault(setting, setting.defaultText());
    }

    /** The zone of DateTime columns that name none. */
    public ZoneId zone() {
        return serverZone;
    }

    public InstantSource clock() {
        return clock;
    }

    /** Whether input cuts off an integer that is out of range, as ClickHouse does, instead of rejecting it. */
    public boolean wrapsIntegers() {
        return text(FormatSetting.INPUT_FORMAT_INTEGER_OVERFLOW).equals("wrap");
    }

    public TimeOverflow timeOverflow() {
        return switch (text(FormatSetting.DATE_TIME_OVERFLOW_BEHAVIOR)) {
            case "ignore" -> TimeOverflow.IGNORE;
            case "saturate" -> TimeOverflow.SATURATE;
            default -> TimeOverflow.THROW;
        };
    }

    public DateTimeInput dateTimeInput() {
        return switch (text(FormatSetting.DATE_TIME_INPUT_FORMAT)) {
            case "basic" -> DateTimeInput.BASIC;
            case "best_effort_us" -> DateTimeInput.BEST_EFFORT_US;
            default -> DateTimeInput.BEST_EFFORT;
        };
    }
}
