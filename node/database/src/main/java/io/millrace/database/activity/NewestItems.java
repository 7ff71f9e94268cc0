package io.millrace.database.activity;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** A list with a limit on its weight. When it is full, the oldest items go. Thread-safe. */
final class NewestItems<T> {
    private final long maxWeight;
    private final ToLongFunction<T> weightOf;
    private final Deque<T> items = new ArrayDeque<>();
    private long weight;
    private long addedCount;

    /** @param end how many items had been added in all after the last of these */
    record Tail<T>(List<T> items, long end) {}

    NewestItems(long maxWeight, ToLongFunction<T> weightOf) {
        this.maxWeight = maxWeight;
        this.weightOf = weightOf;
    }

    synchronized void add(T item) {
        items.addLast(item);
        addedCount++;
        weight += weightOf.applyAsLong(item);
        while (weight > maxWeight) {
            weight -= weightOf.applyAsLong(items.removeFirst());
        }
    }

    synchronized void removeNewestWhile(Predicate<T> isUnwanted) {
        while (!items.isEmpty() && isUnwanted.test(items.getLast())) {
            weight -= weightOf.applyAsLong(items.removeLast());
        }
    }

    /** Those that were added after the first {@code count} and are still here, the oldest first. Not for a list whose newest are removed. */
    synchronized Tail<T> after(long count) {
        return new Tail<>(items.reversed().stream().limit(addedCount - count).toList().reversed(), addedCount);
    }

    synchronized long addedCount() {
        return addedCount;
    }

    /** The oldest first. */
    synchronized List<T> copy() {
        return List.copyOf(items);
    }
}
