package io.millrace.catalog.access;

import io.millrace.sql.settings.SettingType;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.Literal;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** What a quota counts. An amount of {@link #EXECUTION_TIME} is in nanoseconds. */
public enum QuotaResource {
    QUERIES, QUERY_SELECTS, QUERY_INSERTS, ERRORS, RESULT_ROWS, RESULT_BYTES, READ_ROWS, READ_BYTES, EXECUTION_TIME,
    WRITTEN_BYTES;

    /** @throws UserException NOT_IMPLEMENTED (48) */
    static QuotaResource named(String text) {
        return Arrays.stream(values())
                .filter(resource -> resource.text().equals(text))
                .findFirst()
                .orElseThrow(() -> new UserException(ErrorCode.NOT_IMPLEMENTED,
                        "A quota on " + text + " is not supported. A quota can count "
                                + Arrays.stream(values()).map(QuotaResource::text).collect(Collectors.joining(", "))));
    }

    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** An amount as messages show it: a time in seconds. */
    public String text(long amount) {
        return BigDecimal.valueOf(amount, this == EXECUTION_TIME ? 9 : 0).stripTrailingZeros().toPlainString();
    }

    long amount(Literal written) {
        String text = Settings.text(written);
        if (this != EXECUTION_TIME) {
            return new BigInteger(SettingType.UINT64.canonical(text(), text)).min(BigInteger.valueOf(Long.MAX_VALUE))
                    .longValue();
        }
        double seconds = Double.parseDouble(new SettingType.Real("Seconds").canonical(text(), text));
        if (Double.isNaN(seconds) || seconds < 0) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The quota on " + text() + " cannot be " + text);
        }
        return Math.round(seconds * 1e9);
    }

    Literal literal(long amount) {
        String text = text(amount);
        return text.contains(".") ? new Literal.FloatLiteral(Double.parseDouble(text))
                : new Literal.IntegerLiteral(new BigInteger(text));
    }
}
