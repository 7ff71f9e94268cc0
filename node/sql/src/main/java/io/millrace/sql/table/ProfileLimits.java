package io.millrace.sql.table;

import io.millrace.sql.settings.Profile;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.SettingsChange.Writability;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * What a read-only user cannot loosen: the limits and the query log of its profile. A looser value is held at the profile's and not
 * refused, because clients such as Grafana send {@code max_execution_time} with every query. Immutable.
 */
public final class ProfileLimits {
    /** Of a user who may write: the profile has only defaults. */
    public static final ProfileLimits NONE = new ProfileLimits(SettingValues.DEFAULTS, _ -> true, false);

    /** A shorter time is rounded to none. */
    private static final double SMALLEST_LIMIT = 1e-6;
    /** Besides those of {@link SizeLimit}. They hold if the profile sets them, and 0 means no limit. */
    private static final List<SettingKey<?>> MAXIMA = List.of(QuerySettings.MAX_EXECUTION_TIME,
            QuerySettings.MAX_MEMORY_USAGE, QuerySettings.MAX_THREADS, QuerySettings.MAX_BLOCK_SIZE,
            QuerySettings.MAX_QUERY_SIZE, QuerySettings.MAX_RECURSIVE_CTE_EVALUATION_DEPTH, QuerySettings.LIMIT,
            QuerySettings.EXTRACT_KEY_VALUE_PAIRS_MAX_PAIRS_PER_ROW, QuerySettings.MAX_EXECUTION_TIME_LEAF,
            QuerySettings.MAX_ESTIMATED_EXECUTION_TIME, QuerySettings.MAX_PARTITIONS_TO_READ,
            QuerySettings.MAX_COLUMNS_TO_READ, QuerySettings.MAX_TEMPORARY_COLUMNS,
            QuerySettings.MAX_TEMPORARY_NON_CONST_COLUMNS, QuerySettings.MAX_SUBQUERY_DEPTH,
            QuerySettings.MAX_ANALYZE_DEPTH, QuerySettings.MAX_PARSER_DEPTH, QuerySettings.MAX_AST_DEPTH,
            QuerySettings.MAX_AST_ELEMENTS, QuerySettings.MAX_EXPANDED_AST_ELEMENTS,
            QuerySettings.MAX_CONCURRENT_QUERIES_FOR_ALL_USERS, QuerySettings.MAX_MEMORY_USAGE_FOR_USER,
            QuerySettings.MAX_CONCURRENT_QUERIES_FOR_USER,
            QuerySettings.MAX_TEMPORARY_DATA_ON_DISK_SIZE_FOR_QUERY,
            QuerySettings.MAX_TEMPORARY_DATA_ON_DISK_SIZE_FOR_USER);
    /** A smaller value is looser. */
    private static final List<SettingKey<?>> MINIMA = List.of(QuerySettings.MIN_EXECUTION_SPEED,
            QuerySettings.MIN_EXECUTION_SPEED_BYTES, QuerySettings.FORCE_PRIMARY_KEY,
            QuerySettings.FORCE_INDEX_BY_DATE);
    /** These do not apply before {@code timeout_before_checking_execution_speed}. */
    private static final List<SettingKey<?>> SPEEDS = List.of(QuerySettings.MIN_EXECUTION_SPEED,
            QuerySettings.MIN_EXECUTION_SPEED_BYTES, QuerySettings.MAX_ESTIMATED_EXECUTION_TIME);
    /** For each setting of the log: whether a value logs at least as much as the profile's, or else the default. */
    private static final Map<SettingKey<?>, BiPredicate<String, String>> LOGS_ENOUGH = Map.of(
            QuerySettings.LOG_QUERIES, ProfileLimits::isAtLeast,
            QuerySettings.LOG_QUERIES_PROBABILITY, ProfileLimits::isAtLeast,
            QuerySettings.LOG_QUERY_SETTINGS, ProfileLimits::isAtLeast,
            QuerySettings.LOG_PROFILE_EVENTS, ProfileLimits::isAtLeast,
            QuerySettings.LOG_QUERIES_MIN_QUERY_DURATION_MS, (value, own) -> isAtLeast(own, value),
            QuerySettings.LOG_QUERIES_MIN_TYPE, (value, _) -> value.equalsIgnoreCase("QUERY_START"),
            QuerySettings.LOG_QUERIES_CUT_TO_LENGTH, (value, own) -> maximum(value) >= maximum(own));

    private final SettingValues profile;
    private final Predicate<String> isChangeable;
    private final boolean isBinding;

    private ProfileLimits(SettingValues profile, Predicate<String> isChangeable, boolean isBinding) {
        this.isChangeable = isChangeable;
        this.profile = profile;
        this.isBinding = isBinding;
    }

    /** Settings that are CHANGEABLE_IN_READONLY are left to their constraints. */
    public static ProfileLimits of(Profile profile) {
        Predicate<String> isChangeable = name -> profile.is(name, Writability.CHANGEABLE_IN_READONLY)
                && !name.equals(QuerySettings.READONLY.name());
        return profile.values().get(QuerySettings.READONLY) == 0 ? NONE
                : new ProfileLimits(profile.values().without(isChangeable), isChangeable, true);
    }

    /** Whether the profile is read-only. */
    public boolean isBinding() {
        return isBinding;
    }

    /** The settings, with the profile's value in place of each that is looser. */
    public SettingValues held(SettingValues settings) {
        if (!isBinding) {
            return settings;
        }
        List<SettingKey<?>> looser = new ArrayList<>(List.of(QuerySettings.READONLY));
        List<SettingKey<?>> maxima = new ArrayList<>(MAXIMA);
        List<SettingKey<String>> modes = new ArrayList<>();
        if (isLimited(QuerySettings.MAX_EXECUTION_TIME)) {
            modes.add(QuerySettings.TIMEOUT_OVERFLOW_MODE);
        }
        if (isLimited(QuerySettings.MAX_EXECUTION_TIME_LEAF)) {
            modes.add(QuerySettings.TIMEOUT_OVERFLOW_MODE_LEAF);
        }
        MINIMA.stream().filter(key -> !isAtLeast(settings.text(key), profile.text(key))).forEach(looser::add);
        SettingKey<?> unjudged = QuerySettings.TIMEOUT_BEFORE_CHECKING_EXECUTION_SPEED;
        if (SPEEDS.stream().anyMatch(this::isLimited) && !isAtLeast(profile.text(unjudged), settings.text(unjudged))) {
            looser.add(unjudged);
        }
        for (SizeLimit.Kind kind : SizeLimit.Kind.values()) {
            maxima.addAll(kind.maxima());
            // A tighter limit may have a mode of its own. SizeLimit checks the profile's limit with the profile's mode besides.
            if (kind.maxima().stream().anyMatch(this::isLimited)
                    && kind.maxima().stream().noneMatch(key -> isTighter(key, settings))) {
                modes.add(kind.mode());
            }
        }
        maxima.stream().filter(key -> isLimited(key) && !isTighter(key, settings)).forEach(looser::add);
        modes.stream().filter(key -> !settings.get(key).equals("throw")).forEach(looser::add);
        LOGS_ENOUGH.forEach((key, isEnough) -> {
            if (settings.isSet(key) && !isEnough.test(settings.text(key), profile.text(key))) {
                looser.add(key);
            }
        });
        looser.removeIf(key -> isChangeable.test(key.name()));
        SettingValues held = settings;
        for (SettingKey<?> key : looser) {
            held = held.with(key, profile.text(key));
        }
        return held;
    }

    /** The profile's settings; none unless it is read-only. */
    SettingValues settings() {
        return profile;
    }

    private boolean isLimited(SettingKey<?> key) {
        return Double.isFinite(maximum(key, profile));
    }

    private boolean isTighter(SettingKey<?> key, SettingValues settings) {
        return maximum(key, settings) < maximum(key, profile);
    }

    /** A default does not count as a limit. */
    private static double maximum(SettingKey<?> key, SettingValues settings) {
        return settings.isSet(key) ? maximum(settings.text(key)) : Double.POSITIVE_INFINITY;
    }

    /** Infinite for all that means no limit: 0, a negative number, NaN and {@code auto}. */
    private static double maximum(String text) {
        double value = text.equals("auto") ? 0 : Double.parseDouble(text);
        return value >= SMALLEST_LIMIT ? value : Double.POSITIVE_INFINITY;
    }

    private static boolean isAtLeast(String value, String other) {
        return Double.parseDouble(value) >= Double.parseDouble(other);
    }
}
