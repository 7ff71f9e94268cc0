package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlParserGrammar.IncrementalContext;
import io.millrace.sql.grammar.SqlParserGrammar.RefreshContext;
import io.millrace.sql.grammar.SqlParserGrammar.RefreshIntervalContext;
import io.millrace.sql.syntax.RefreshClause;
import io.millrace.sql.syntax.RefreshInterval;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the REFRESH clause of a materialized view. */
final class RefreshReader {
    /** Keeps the arithmetic of a schedule from overflowing. */
    private static final RefreshInterval LONGEST = RefreshInterval.ZERO.plus(100_000, RefreshInterval.Unit.YEAR);

    private RefreshReader() {}

    static RefreshClause read(RefreshContext context, TreeReader tree) {
        if (context.period == null && context.DEPENDS() == null) {
            throw SyntaxErrors.because("REFRESH needs EVERY, AFTER or DEPENDS ON");
        }
        RefreshInterval period = interval(context.period);
        RefreshInterval offset = interval(context.shift);
        boolean isEvery = context.EVERY() != null;
        if (isEvery) {
            checkEvery(period, offset);
        }
        return new RefreshClause(isEvery, period, offset, interval(context.spread),
                context.qualifiedName().stream().map(tree::name).toList(),
                TreeReader.settings(context.settingList()), context.APPEND() != null, false,
                context.incremental() == null ? null : incremental(context.incremental(), tree));
    }

    private static RefreshClause.Incremental incremental(IncrementalContext context, TreeReader tree) {
        return new RefreshClause.Incremental(
                context.expression() == null ? null : tree.expressions().read(context.expression()),
                context.qualifiedName() == null ? null : tree.name(context.qualifiedName()));
    }

    private static void checkEvery(RefreshInterval period, RefreshInterval offset) {
        if (period.isZero()) {
            throw bad("the period of EVERY must be positive");
        }
        if (period.months() > 0 && period.seconds() > 0) {
            throw bad("EVERY " + period + " mixes months with shorter units");
        }
        if (offset.maxSeconds() >= period.minSeconds()) {
            throw bad("OFFSET " + offset + " must be less than the period " + period);
        }
    }

    private static RefreshInterval interval(@Nullable RefreshIntervalContext context) {
        RefreshInterval sum = RefreshInterval.ZERO;
        Set<RefreshInterval.Unit> seen = EnumSet.noneOf(RefreshInterval.Unit.class);
        for (int i = 0; context != null && i < context.NUMBER().size(); i++) {
            String count = context.NUMBER(i).getText();
            RefreshInterval.Unit unit = unit(context.identifier(i).getText());
            if (!count.matches("[0-9]{1,12}") || !seen.add(unit)) {
                throw new UserException(ErrorCode.SYNTAX_ERROR, "Syntax error at " + count + " " + unit
                        + " in REFRESH: expected a whole number of up to 12 digits, and each unit once");
            }
            sum = sum.plus(Long.parseLong(count), unit);
            if (sum.months() > LONGEST.months() || sum.seconds() > LONGEST.maxSeconds()) {
                throw bad(count + " " + unit + " is longer than " + LONGEST);
            }
        }
        return sum;
    }

    private static RefreshInterval.Unit unit(String word) {
        String name = Interval.unitName(word);
        return Stream.of(RefreshInterval.Unit.values())
                .filter(unit -> unit.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> bad("the unit " + word + " is shorter than a second"));
    }

    private static UserException bad(String why) {
        return new UserException(ErrorCode.BAD_ARGUMENTS, "Invalid REFRESH clause: " + why);
    }
}
