package io.millrace.sql.settings;

import io.millrace.sql.syntax.RefreshClause;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * The SETTINGS of a REFRESH clause.
 *
 * @param retries negative for no limit
 */
public record RefreshSettings(long retries, Duration firstBackoff, Duration maxBackoff, boolean isOnAllReplicas) {
    private static final SettingType SIGNED = new SettingType.Whole("Int64", BigInteger.valueOf(Long.MIN_VALUE),
            BigInteger.valueOf(Long.MAX_VALUE));
    private static final SettingType UNSIGNED = new SettingType.Whole("UInt64", BigInteger.ZERO,
            SettingType.Whole.UINT64_MAX);
    private static final Duration LONGEST_BACKOFF = Duration.ofDays(365);

    /** @throws UserException a name or value is wrong */
    public static RefreshSettings of(RefreshClause clause) {
        Map<String, String> left = new TreeMap<>(Settings.texts(clause.settings()));
        RefreshSettings settings = new RefreshSettings(take(left, "refresh_retries", SIGNED, 2),
                backoff(left, "refresh_retry_initial_backoff_ms", 100),
                backoff(left, "refresh_retry_max_backoff_ms", 60_000),
                take(left, "all_replicas", new SettingType.Bool(), 0) == 1);
        left.keySet().stream().findFirst().ifPresent(name -> {
            throw name.startsWith("prefer_dependency_replica")
                    ? new UserException(ErrorCode.NOT_IMPLEMENTED, "Setting " + name + " is not supported")
                    : new UserException(ErrorCode.UNKNOWN_SETTING, "Unknown setting '" + name + "' in REFRESH");
        });
        return settings;
    }

    private static Duration backoff(Map<String, String> left, String name, long defaultMs) {
        return Duration.ofMillis(Math.min(take(left, name, UNSIGNED, defaultMs), LONGEST_BACKOFF.toMillis()));
    }

    private static long take(Map<String, String> left, String name, SettingType type, long otherwise) {
        String value = left.remove(name);
        return value == null ? otherwise : SettingType.Whole.toLong(type.canonical(name, value));
    }
}
