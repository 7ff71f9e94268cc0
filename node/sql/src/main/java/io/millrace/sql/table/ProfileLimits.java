package io.millrace.sql.table;

import io.millrace.sql.settings.KnownSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * What a read-only user cannot loosen: the limits and the query log of its profile. A looser value is held at the profile's and not
 * refused, because clients such as Grafana send {@code max_execution_time} with every query. Immutable.
 */
public final class ProfileLimits {
    /** Of a user who may write: the profile has only defaults. */
    public static final ProfileLimits NONE = new ProfileLimits(Map.of(), false);

    /** A shorter time is rounded to none. */
    private static final double SMALLEST_LIMIT = 1e-6;
    /** Besides those of {@link SizeLimit}. They hold if the profile sets them, and 0 means no limit. */
    private static final List<String> MAXIMA = List.of("max_execution_time", "max_memory_usage", "max_threads",
            "max_block_size", "max_query_size", "max_recursive_cte_evaluation_depth", "limit",
            "extract_key_value_pairs_max_pairs_per_row");
    /** For each setting of the log: whether a value logs at least as much as the profile's, or else the default. */
    private static final Map<String, BiPredicate<String, String>> LOGS_ENOUGH = Map.of(
            "log_queries", ProfileLimits::isAtLeast,
            "log_queries_probability", ProfileLimits::isAtLeast,
            "log_query_settings", ProfileLimits::isAtLeast,
            "log_profile_events", ProfileLimits::isAtLeast,
            "log_queries_min_query_duration_ms", (value, own) -> isAtLeast(own, value),
            "log_queries_min_type", (value, _) -> value.equalsIgnoreCase("QUERY_START"),
            "log_queries_cut_to_length", (value, own) -> maximum(value) >= maximum(own));

    private final Map<String, String> profile;
    private final boolean isBinding;

    private ProfileLimits(Map<String, String> profile, boolean isBinding) {
        this.profile = Map.copyOf(profile);
        this.isBinding = isBinding;
    }

    /** From checked settings: those of the profile {@code default}, and those of the user's own profile. */
    public static ProfileLimits of(Map<String, String> defaultProfile, Map<String, String> own) {
        Map<String, String> profile = new HashMap<>(defaultProfile);
        profile.putAll(own);
        return Stream.of(own, defaultProfile)
                .map(each -> each.getOrDefault("readonly", "0"))
                .filter(readonly -> !readonly.equals("0"))
                .findFirst()
                .map(readonly -> {
                    profile.put("readonly", readonly);
                    return new ProfileLimits(profile, true);
                })
                .orElse(NONE);
    }

    /** Whether the profile is read-only. */
    public boolean isBinding() {
        return isBinding;
    }

    /** Replaces each of the checked settings that is looser than the profile's. */
    public void hold(Map<String, String> settings) {
        if (!isBinding) {
            return;
        }
        restore("readonly", settings);
        MAXIMA.forEach(name -> holdMaximum(name, settings));
        if (isLimited("max_execution_time")) {
            holdMode("timeout_overflow_mode", settings);
        }
        for (SizeLimit.Kind kind : SizeLimit.Kind.values()) {
            kind.maxima().forEach(name -> holdMaximum(name, settings));
            // A tighter limit may have a mode of its own. SizeLimit checks the profile's limit with the profile's mode besides.
            if (kind.maxima().stream().anyMatch(this::isLimited)
                    && kind.maxima().stream().noneMatch(name -> isTighter(name, settings))) {
                holdMode(kind.mode(), settings);
            }
        }
        LOGS_ENOUGH.forEach((name, isEnough) -> {
            String value = settings.get(name);
            if (value != null && !isEnough.test(value, own(name))) {
                restore(name, settings);
            }
        });
    }

    /** The profile's settings; none unless it is read-only. */
    Map<String, String> settings() {
        return profile;
    }

    private void holdMaximum(String name, Map<String, String> settings) {
        if (isLimited(name) && !isTighter(name, settings)) {
            restore(name, settings);
        }
    }

    private void holdMode(String name, Map<String, String> settings) {
        if (!settings.getOrDefault(name, "throw").equals("throw")) {
            restore(name, settings);
        }
    }

    private void restore(String name, Map<String, String> settings) {
        settings.put(name, own(name));
    }

    private String own(String name) {
        String value = profile.get(name);
        return value != null ? value : KnownSettings.get().defaultText(name);
    }

    private boolean isLimited(String name) {
        return Double.isFinite(maximum(profile.getOrDefault(name, "0")));
    }

    private boolean isTighter(String name, Map<String, String> settings) {
        return maximum(settings.getOrDefault(name, "0")) < maximum(profile.getOrDefault(name, "0"));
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
