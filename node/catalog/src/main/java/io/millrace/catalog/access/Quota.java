package io.millrace.catalog.access;

import io.millrace.coordination.codec.Stored;
import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.AccessStatement.QuotaInterval;
import io.millrace.sql.syntax.AccessStatement.QuotaKey;
import io.millrace.sql.syntax.AccessStatement.QuotaLimit;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * How much its users may use in an interval, as CREATE QUOTA says.
 *
 * @param intervals the shortest first, each with its limits in the order of {@link QuotaResource}
 */
@Stored("QUOTA")
public record Quota(UUID id, String name, QuotaKey key, List<QuotaInterval> intervals,
        NameSet to) implements AccessEntity {
    private static final long MAX_SECONDS = 50 * 366 * 86_400L; // its end must fit a DateTime

    public Quota {
        intervals = List.copyOf(intervals);
    }

    public static Quota empty(UUID id, String name) {
        return new Quota(id, name, QuotaKey.NONE, List.of(), NameSet.NONE);
    }

    /**
     * An interval of the statement takes the place of the one with its length.
     *
     * @param newTo the statement's TO; null if it has none
     * @throws UserException an interval or a limit is wrong
     */
    public Quota changed(AccessStatement.DefineQuota statement, @Nullable NameSet newTo) {
        Map<Long, QuotaInterval> bySeconds = new TreeMap<>();
        intervals.forEach(interval -> bySeconds.put(interval.seconds(), interval));
        for (QuotaInterval interval : statement.intervals()) {
            if (interval.isDropped()) {
                bySeconds.remove(interval.seconds());
            } else {
                bySeconds.put(interval.seconds(), checked(interval));
            }
        }
        return new Quota(id, statement.newName() == null ? name : statement.newName(),
                statement.key() == null ? key : statement.key(), List.copyOf(bySeconds.values()),
                newTo == null ? to : newTo);
    }

    private static QuotaInterval checked(QuotaInterval interval) {
        if (interval.seconds() < 1 || interval.seconds() > MAX_SECONDS) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The interval of a quota is " + interval.seconds()
                    + " seconds, but must be from 1 second to 50 years");
        }
        return new QuotaInterval(interval.seconds(), interval.isRandomized(), false,
                maxima(interval).entrySet()
                        .stream()
                        .map(max -> new QuotaLimit(max.getKey().text(), max.getKey().literal(max.getValue())))
                        .toList());
    }

    /** Without those that are 0, which is no limit. */
    public static Map<QuotaResource, Long> maxima(QuotaInterval interval) {
        Map<QuotaResource, Long> maxima = new EnumMap<>(QuotaResource.class);
        for (QuotaLimit limit : interval.limits()) {
            QuotaResource resource = QuotaResource.named(limit.resource());
            maxima.put(resource, resource.amount(limit.max()));
        }
        maxima.values().removeIf(max -> max == 0);
        return maxima;
    }

    public Quota with(NameSet newTo) {
        return new Quota(id, name, key, intervals, newTo);
    }

    public AccessStatement.DefineQuota asStatement() {
        return new AccessStatement.DefineQuota(AccessStatement.Verb.CREATE, List.of(name), null, null,
                key == QuotaKey.NONE ? null : key, intervals,
                to.clauseUnless(NameSet.NONE));
    }
}
