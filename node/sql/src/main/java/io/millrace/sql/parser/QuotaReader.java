package io.millrace.sql.parser;

import io.millrace.sql.syntax.AccessStatement.QuotaInterval;
import io.millrace.sql.syntax.AccessStatement.QuotaKey;
import io.millrace.sql.syntax.AccessStatement.QuotaLimit;
import io.millrace.sql.syntax.AccessStatement.QuotaUnit;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.SizeSyntax;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gathers the key and the intervals of a quota. Used once. */
final class QuotaReader {
    private final AccessCursor in;
    private final List<QuotaInterval> intervals = new ArrayList<>();
    private @Nullable QuotaKey key;

    QuotaReader(AccessCursor in) {
        this.in = in;
    }

    @Nullable
    QuotaKey key() {
        return key;
    }

    List<QuotaInterval> intervals() {
        return List.copyOf(intervals);
    }

    /** Reads one clause, if one comes next. */
    boolean take() {
        if (key == null && in.take("NOT KEYED")) {
            key = QuotaKey.NONE;
        } else if (key == null && in.take("KEYED BY", "KEY BY")) {
            key = key(String.join(" or ", in.list(in::name)));
        } else if (in.take("FOR", ", FOR")) {
            intervals.add(interval());
        } else {
            return false;
        }
        return true;
    }

    private static QuotaKey key(String written) {
        return Stream.of(QuotaKey.values())
                .filter(each -> each.name().equalsIgnoreCase(written.replace(' ', '_')))
                .findAny()
                .orElseThrow(() -> SyntaxErrors.notSupported("A quota keyed by " + written));
    }

    private QuotaInterval interval() {
        boolean isRandomized = in.take("RANDOMIZED");
        var _ = in.take("INTERVAL");
        BigDecimal count = amount(in.literal(), "An interval");
        QuotaUnit unit = Stream.of(QuotaUnit.values())
                .filter(each -> in.take(each.name(), each.name() + "S"))
                .findFirst()
                .orElseThrow(in::failure);
        BigInteger seconds = count.multiply(BigDecimal.valueOf(unit.seconds())).toBigInteger();
        if (seconds.signum() == 0 || seconds.bitLength() > 32) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The interval of a quota must be between a second and "
                    + "50 years, not " + count + " " + unit.name().toLowerCase(Locale.ROOT));
        }
        boolean isDropped = in.take("NO LIMITS");
        return new QuotaInterval(seconds.longValue(), isRandomized, isDropped,
                isDropped || in.take("TRACKING ONLY") ? List.of() : limits());
    }

    /** {@code MAX a = 1, b = 2}, {@code MAX a 1, MAX b 2} or {@code a MAX 1}. */
    private List<QuotaLimit> limits() {
        Map<String, QuotaLimit> limits = new TreeMap<>(Comparator.comparingInt(QuotaLimit.RESOURCES::indexOf));
        boolean hasMax = false;
        do {
            hasMax |= in.take("MAX");
            if (in.sees(0, "queries_per_normalized_hash")) {
                throw SyntaxErrors.notSupported("A quota of queries_per_normalized_hash");
            }
            String resource = QuotaLimit.RESOURCES.stream()
                    .filter(each -> in.take(each, each.replace('_', ' ')))
                    .findFirst()
                    .orElseThrow(in::failure);
            if (hasMax) {
                var _ = in.take("=", "MAX");
            } else {
                in.expect("MAX");
            }
            limits.put(resource, new QuotaLimit(resource, max(resource)));
        } while (!in.sees(1, "FOR") && in.take(","));
        return List.copyOf(limits.values());
    }

    private Literal max(String resource) {
        BigDecimal amount = amount(in.literal(), "The limit of " + resource);
        if (!Literal.IntegerLiteral.fits(amount.toBigInteger())) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The limit of " + resource + " does not fit into 64 bits: " + amount);
        }
        if (amount.stripTrailingZeros().scale() <= 0) {
            return new Literal.IntegerLiteral(amount.toBigInteger());
        }
        if (!resource.equals("execution_time")) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The limit of " + resource + " must be a whole number, not " + amount);
        }
        return new Literal.FloatLiteral(amount.doubleValue());
    }

    private static BigDecimal amount(Literal literal, String what) {
        if (literal instanceof Literal.IntegerLiteral(BigInteger value) && value.signum() >= 0) {
            return new BigDecimal(value);
        }
        if (literal instanceof Literal.FloatLiteral(double value) && value >= 0) {
            return BigDecimal.valueOf(value);
        }
        // In quotes a number may have a unit: '10G', '1Gi'.
        return SizeSyntax.QUOTA.parse(literal instanceof Literal.StringLiteral(String value) ? value : "")
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        what + " must be a number that is not negative, not " + SqlText.literal(literal)));
    }
}
