package io.millrace.storage.table;

import io.millrace.storage.part.BoundsTree;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.type.DataType;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An immutable list of visible parts, holding one reference to each while it is itself referred to. */
final class PartSet {

    /** The bounds of a list of parts, by column. It holds no reference to them. */
    record KnownBounds(List<VisiblePart> parts, Map<Object, Optional<BoundsTree>> byColumn) {
        static final KnownBounds NONE = new KnownBounds(List.of(), Map.of());
    }

    private final List<VisiblePart> parts;
    private final Map<Object, Optional<BoundsTree>> boundsByColumn = new ConcurrentHashMap<>();
    private final Map<Object, Optional<BoundsTree>> earlierBounds;
    /** How many parts at the beginning are those of the earlier bounds. New parts mostly come last. */
    private final int keptCount;
    private final AtomicInteger references = new AtomicInteger(1);
    private final Object identity = new Object();

    /** The caller must hold references to all parts. */
    PartSet(Collection<VisiblePart> parts) {
        this(parts, KnownBounds.NONE);
    }

    @SuppressWarnings("ReferenceEquality") // a part that has changed in any way is a new object
    PartSet(Collection<VisiblePart> parts, KnownBounds earlier) {
        this.parts = List.copyOf(parts);
        this.earlierBounds = earlier.byColumn();
        int count = 0;
        while (count < Math.min(this.parts.size(), earlier.parts().size())
                && this.parts.get(count) == earlier.parts().get(count)) {
            count++;
        }
        this.keptCount = count;
        for (VisiblePart part : this.parts) {
            if (!part.stored().tryRetain()) {
                throw new IllegalStateException("part " + part.name() + " is gone already");
            }
        }
    }

    KnownBounds knownBounds() {
        return boundsByColumn.isEmpty() ? KnownBounds.NONE : new KnownBounds(parts, boundsByColumn);
    }

    /** Stands for this set, and does not keep it from being collected. */
    Object identity() {
        return identity;
    }

    List<VisiblePart> parts() {
        return parts;
    }

    /** @param ends gives a part's least value in its first row and the greatest in its last, or null */
    Optional<BoundsTree> bounds(Object column, DataType type, Function<VisiblePart, @Nullable Column> ends) {
        return boundsByColumn.computeIfAbsent(column, _ -> {
            BoundsTree.Level kept = earlierBounds.getOrDefault(column, Optional.empty())
                    .map(tree -> tree.level(0))
                    .orElse(null);
            int first = kept == null ? 0 : keptCount;
            ColumnBuilder least = type.newBuilder(parts.size());
            ColumnBuilder greatest = type.newBuilder(parts.size());
            BitSet unknown = kept == null ? new BitSet() : kept.unknown().get(0, first);
            for (int i = 0; kept != null && i < first; i++) {
                least.appendFrom(kept.least(), i);
                greatest.appendFrom(kept.greatest(), i);
            }
            for (int i = first; i < parts.size(); i++) {
                Column known = ends.apply(parts.get(i));
                if (known == null) {
                    unknown.set(i);
                    least.appendDefault();
                    greatest.appendDefault();
                } else {
                    least.appendFrom(known, 0);
                    greatest.appendFrom(known, known.rowCount() - 1);
                }
            }
            return unknown.cardinality() == parts.size() ? Optional.empty()
                    : Optional.of(new BoundsTree(type, new BoundsTree.Level(least.build(), greatest.build(), unknown)));
        });
    }

    /** The caller must hold a reference. */
    void retain() {
        references.incrementAndGet();
    }

    void release() {
        if (references.decrementAndGet() == 0) {
            parts.forEach(part -> part.stored().release());
        }
    }
}
