package io.millrace.sql.settings;

import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SettingsChange.Writability;
import java.math.BigDecimal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Which values a user may give to a setting. Bounds and values are texts as {@link SettingValues} has them. */
public record SettingConstraint(String name, @Nullable String min, @Nullable String max, Writability writability) {
    /** A shorter time is rounded to none. */
    private static final BigDecimal SMALLEST_LIMIT = new BigDecimal("1e-6");

    /** What is wrong with a change to this value, in ClickHouse's words. */
    Optional<String> objection(String text) {
        if (writability == Writability.CONST) {
            return Optional.of("should not be changed");
        }
        if (isAboveMax(text)) {
            return Optional.of("shouldn't be greater than " + max
                    + (isNoLimit(text) ? ", and " + text + " means no limit" : ""));
        }
        return min == null || isAtMost(min, text) ? Optional.empty() : Optional.of("shouldn't be less than " + min);
    }

    boolean isAboveMax(String text) {
        return max != null && !isNoLimit(max) && (isNoLimit(text) || !isAtMost(text, max));
    }

    boolean hasNoRoom() {
        return min != null && max != null && !isNoLimit(max) && !isAtMost(min, max);
    }

    private boolean isNoLimit(String text) {
        return (name.startsWith("max_") || name.equals(QuerySettings.LIMIT.name()))
                && number(name, text).filter(value -> value.compareTo(SMALLEST_LIMIT) >= 0).isEmpty();
    }

    /** False if one is no number. */
    boolean isAtMost(String text, String other) {
        return number(name, text).flatMap(left -> number(name, other).map(right -> left.compareTo(right) <= 0))
                .orElse(false);
    }

    /** Empty for a text, NaN and infinity. */
    static Optional<BigDecimal> number(String name, String text) {
        if (!KnownSettings.get().isKnown(name)) {
            return switch (CustomSettings.literal(text)) {
                case Literal.IntegerLiteral whole -> Optional.of(new BigDecimal(whole.value()));
                case Literal.FloatLiteral real -> finite(real.value());
                default -> Optional.empty();
            };
        }
        return switch (KnownSettings.get().find(name).type()) {
            case SettingType.Whole _,SettingType.Bool _,SettingType.Auto _ ->
                Optional.of(text.equals("auto") ? BigDecimal.ZERO : new BigDecimal(text));
            case SettingType.Real _ -> finite(Double.parseDouble(text));
            case SettingType.Text _,SettingType.Letter _,SettingType.Zone _,SettingType.OneOf _ -> Optional.empty();
        };
    }

    private static Optional<BigDecimal> finite(double value) {
        return Double.isFinite(value) ? Optional.of(BigDecimal.valueOf(value)) : Optional.empty();
    }
}
