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

    NewestItems(long maxWeight, ToLongFunction<T> weightOf) {
        this.maxWeight = maxWeight;
        this.weightOf = weightOf;
    }

    synchronized void add(T item) {
        items.addLast(item);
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

    /** The oldest first. */
    synchronized List<T> copy() {
        return List.copyOf(items);
    }
}
