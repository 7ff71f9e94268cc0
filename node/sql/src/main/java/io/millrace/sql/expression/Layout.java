package io.millrace.sql.expression;

import io.millrace.values.type.Schema;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Which slot is at which position of a batch. Immutable. */
public final class Layout {
    private final List<Bound.Slot> slots;
    private final Map<Integer, Integer> positions = new HashMap<>();

    public Layout(List<Bound.Slot> slots) {
        this.slots = List.copyOf(slots);
        for (int i = 0; i < this.slots.size(); i++) {
            positions.put(this.slots.get(i).id(), i);
        }
    }

    /** For a plan of its own: each slot has its position as its number. */
    public static Layout of(Schema schema) {
        return new Layout(IntStream.range(0, schema.size())
                .mapToObj(i -> new Bound.Slot(i, schema.field(i).type(), schema.field(i).name()))
                .toList());
    }

    public Layout plus(Collection<Bound.Slot> more) {
        return new Layout(Stream.concat(slots.stream(), more.stream()).toList());
    }

    public List<Bound.Slot> slots() {
        return slots;
    }

    public int size() {
        return slots.size();
    }

    public boolean has(int slot) {
        return positions.containsKey(slot);
    }

    public int positionOf(int slot) {
        Integer position = positions.get(slot);
        if (position == null) {
            throw new IllegalStateException("slot " + slot + " is not in " + slots);
        }
        return position;
    }
}
