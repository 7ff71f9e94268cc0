package io.millrace.clustertests.oracle;

import java.util.BitSet;
import java.util.Optional;
import java.util.function.LongPredicate;

/** Compares each answer of one replica with its earlier ones. A row is its sequence number. Owned by one thread. */
final class SeenRows {
    private final LongPredicate mayBeDropped;
    private final BitSet dropped = new BitSet();
    private BitSet previous = new BitSet();

    SeenRows(LongPredicate mayBeDropped) {
        this.mayBeDropped = mayBeDropped;
    }

    /** Takes the next answer and returns what is wrong with it. */
    Optional<String> accept(int... rows) {
        BitSet current = new BitSet();
        for (int row : rows) {
            if (current.get(row)) {
                return Optional.of("row " + row + " appears twice");
            }
            if (dropped.get(row)) {
                return Optional.of("dropped row " + row + " is back");
            }
            current.set(row);
        }
        BitSet missing = previous;
        missing.andNot(current);
        dropped.or(missing);
        previous = current;
        return missing.stream()
                .filter(row -> !mayBeDropped.test(row))
                .mapToObj(row -> "row " + row + " is gone (" + missing.cardinality() + " in all)")
                .findFirst();
    }
}
