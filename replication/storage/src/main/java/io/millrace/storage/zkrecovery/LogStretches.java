package io.millrace.storage.zkrecovery;

import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.TableLog;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The stretches of one log of which all entries are known. Filled first, then only read; by one thread. */
final class LogStretches {

    /** The last index of each stretch, by the index before it. Stretches are not adjacent. */
    private final NavigableMap<Long, Long> stretches = new TreeMap<>();
    private final NavigableMap<Long, LogEntry> entries = new TreeMap<>();

    /** @param all the entries in the stretch */
    void add(long fromIndexExclusive, long toIndex, Map<Long, LogEntry> all) {
        entries.putAll(all);
        long from = fromIndexExclusive;
        long to = toIndex;
        for (var near = stretches.floorEntry(to); near != null
                && near.getValue() >= from; near = stretches.floorEntry(to)) {
            from = Math.min(from, near.getKey());
            to = Math.max(to, near.getValue());
            stretches.remove(near.getKey());
        }
        stretches.put(from, to);
    }

    void addAll(LogStretches other) {
        other.stretches.forEach((from, to) -> add(from, to, other.entries.subMap(from, false, to, true)));
    }

    NavigableMap<Long, LogEntry> entries() {
        return Collections.unmodifiableNavigableMap(entries);
    }

    /** How far the log is known to go; -1 if nothing is known. */
    long lastIndex() {
        return stretches.isEmpty() ? TableLog.START : stretches.lastEntry().getValue();
    }

    /** Whether every entry between the two is known. */
    boolean covers(long fromIndexExclusive, long toIndex) {
        var stretch = stretches.floorEntry(fromIndexExclusive);
        return fromIndexExclusive >= toIndex || (stretch != null && stretch.getValue() >= toIndex);
    }

    /** The lowest index at which the two are known to differ. */
    OptionalLong firstDifference(LogStretches other) {
        return LongStream.concat(lackedBy(other), other.lackedBy(this)).min();
    }

    private LongStream lackedBy(LogStretches other) {
        return entries.entrySet()
                .stream()
                .filter(each -> other.covers(each.getKey() - 1, each.getKey())
                        && !hasToken(other.entries.get(each.getKey()), each.getValue()))
                .mapToLong(Map.Entry::getKey)
                .limit(1);
    }

    /** The highest index at which the two are known to agree; -1 for none. */
    long lastShared(LogStretches other) {
        return entries.descendingMap()
                .entrySet()
                .stream()
                .filter(each -> hasToken(other.entries.get(each.getKey()), each.getValue()))
                .mapToLong(Map.Entry::getKey)
                .findFirst()
                .orElse(TableLog.START);
    }

    private static boolean hasToken(@Nullable LogEntry found, LogEntry of) {
        return found != null && found.token().equals(of.token());
    }
}
