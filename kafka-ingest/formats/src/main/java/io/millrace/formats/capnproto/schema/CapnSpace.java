package io.millrace.formats.capnproto.schema;

import io.millrace.values.allowance.Allowance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Gives fields their places, as the Cap'n Proto compiler does. Fields must be added by ordinal.
 *
 * <p>A struct has one space, and each member of a union has its own. A space puts a value into the smallest free, aligned gap of its
 * slots. The slots of a struct are its words. The members of a union share slots, which the union takes from the space around it.
 */
final class CapnSpace {
    /** Aligned bits inside one word. */
    private static final class Slot {
        final int offset;
        int width;

        Slot(int offset, int width) {
            this.offset = offset;
            this.width = width;
        }
    }

    /** What the members of a union share. */
    static final class Union {
        private final CapnSpace outer;
        private final List<Slot> slots = new ArrayList<>();
        private final List<Integer> pointers = new ArrayList<>();
        private int memberCount;
        private int tagOffsetBits;

        Union(CapnSpace outer) {
            this.outer = outer;
        }

        /** Call just before the member's first field is added. */
        CapnSpace addMember() {
            if (memberCount == 1) {
                tagOffsetBits = outer.addData(Short.SIZE);
            }
            return new CapnSpace(this, slots, memberCount++);
        }

        int tagOffsetBits() {
            return tagOffsetBits;
        }
    }

    private final @Nullable Union union;
    private final List<Slot> slots;
    private final int tag;
    private final Map<Integer, Long> usedBitsByWord = new HashMap<>();
    private int pointerCount;

    /** The space of a struct. */
    CapnSpace() {
        this(null, new ArrayList<>(), CapnField.NO_TAG);
    }

    private CapnSpace(@Nullable Union union, List<Slot> slots, int tag) {
        this.union = union;
        this.slots = slots;
        this.tag = tag;
    }

    /** Returns the offset of the new field. */
    int add(CapnType type) {
        Allowance.checkCurrent();
        return type.isPointer() ? addPointer() : type.widthBits() == 0 ? 0 : addData(type.widthBits());
    }

    int tag() {
        return tag;
    }

    CapnStruct toStruct(String name, int tagOffsetBits, List<CapnField> fields) {
        return new CapnStruct(name, slots.size(), pointerCount, tagOffsetBits, fields);
    }

    private int addPointer() {
        if (union == null) {
            return pointerCount++;
        }
        if (pointerCount == union.pointers.size()) {
            union.pointers.add(union.outer.addPointer());
        }
        return union.pointers.get(pointerCount++);
    }

    private int addData(int width) {
        Slot best = null;
        for (Slot slot : slots) {
            best = smaller(best, smallestGap(slot.offset, slot.width, width));
        }
        if (best == null) {
            makeRoom(width);
            return addData(width);
        }
        use(best.offset, width);
        return best.offset;
    }

    private @Nullable Slot smallestGap(int offset, int width, int leastWidth) {
        long used = usedBits(offset, width);
        if (width < leastWidth || used == mask(offset, width)) {
            return null;
        }
        int half = width / 2;
        return used == 0 ? new Slot(offset, width)
                : smaller(smallestGap(offset, half, leastWidth), smallestGap(offset + half, half, leastWidth));
    }

    private static @Nullable Slot smaller(@Nullable Slot first, @Nullable Slot second) {
        return first == null || second != null && second.width < first.width ? second : first;
    }

    /** Widens the first slot that can grow enough, or else adds one. */
    private void makeRoom(int width) {
        if (union == null) {
            slots.add(new Slot(Long.SIZE * slots.size(), Long.SIZE));
            return;
        }
        for (Slot slot : slots) {
            if (union.outer.tryWiden(slot,
                    usedBits(slot.offset, slot.width) == 0 ? width : 2 * Math.max(width, slot.width))) {
                return;
            }
        }
        slots.add(new Slot(union.outer.addData(width), width));
    }

    /** @param taken a slot that an inner union took from this space */
    private boolean tryWiden(Slot taken, int width) {
        if (width > Long.SIZE || taken.offset % width != 0
                || usedBits(taken.offset + taken.width, width - taken.width) != 0) {
            return false;
        }
        for (Slot slot : slots) {
            if (union != null && slot.offset == taken.offset && slot.width < width
                    && !union.outer.tryWiden(slot, width)) {
                return false;
            }
        }
        use(taken.offset, width);
        taken.width = width;
        return true;
    }

    private void use(int offset, int width) {
        usedBitsByWord.merge(offset / Long.SIZE, mask(offset, width), (a, b) -> a | b);
    }

    private long usedBits(int offset, int width) {
        return usedBitsByWord.getOrDefault(offset / Long.SIZE, 0L) & mask(offset, width);
    }

    private static long mask(int offset, int width) {
        return -1L >>> Long.SIZE - width << offset % Long.SIZE;
    }
}
