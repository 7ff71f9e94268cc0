package io.millrace.coordination.shard;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Which shard has which rows of one table. A row's <i>slot</i> is its key modulo the number of slots.
 *
 * @param key        the canonical text of the sharding key; empty without one
 * @param slots      for each slot the name of its shard; empty without a key, and then the placement only counts moves
 * @param isEnforced whether every row is on the shard of its slot
 * @param moves      how many moves between shards were committed
 * @param frozenBy   the node that is about to commit a move. Writers wait meanwhile
 * @param isOnTrial  a rebalance is checking that every row is in its place, and will enforce the placement unless it is written first
 */
public record Placement(String key, List<String> slots, boolean isEnforced, long moves, Optional<String> frozenBy,
        boolean isOnTrial) {
    /** The number of slots, if the total weight divides it. */
    public static final int USUAL_SLOTS = 4096;

    /** Of a table without a key, before its first move. */
    public static final Placement KEYLESS = new Placement("", List.of(), false, 0, Optional.empty());

    private static final ValueFormat FORMAT = new ValueFormat("placement", 1);

    public Placement {
        slots = List.copyOf(slots);
        if (key.isEmpty() != slots.isEmpty() || ((isEnforced || isOnTrial) && slots.isEmpty()) || moves < 0) {
            throw new IllegalArgumentException(
                    "key='" + key + "' slots=" + slots.size() + " isEnforced=" + isEnforced + " moves=" + moves);
        }
    }

    public Placement(String key, List<String> slots, boolean isEnforced, long moves, Optional<String> frozenBy) {
        this(key, slots, isEnforced, moves, frozenBy, false);
    }

    /**
     * ClickHouse's layout, enforced: the key modulo the total weight chooses the shard.
     *
     * @param weights by shard, in the order of their numbers; at least one is above 0
     */
    public static Placement spread(String key, SequencedMap<String, Integer> weights) {
        List<String> period = new ArrayList<>();
        weights.forEach((shard, weight) -> period.addAll(Collections.nCopies(weight, shard)));
        if (period.isEmpty()) {
            throw new IllegalArgumentException("no shard has a weight: " + weights);
        }
        List<String> slots = new ArrayList<>(period);
        while (slots.size() < USUAL_SLOTS) {
            slots.addAll(period);
        }
        return new Placement(key, slots, true, 0, Optional.empty());
    }

    /** All slots on one shard, enforced. */
    public static Placement allOn(String key, String shard) {
        return new Placement(key, Collections.nCopies(USUAL_SLOTS, shard), true, 0, Optional.empty());
    }

    public boolean hasKey() {
        return !slots.isEmpty();
    }

    public int slotCount() {
        return slots.size();
    }

    public String shardOf(int slot) {
        return slots.get(slot);
    }

    public SortedSet<Integer> slotsOf(String shard) {
        SortedSet<Integer> found = new TreeSet<>();
        for (int slot = 0; slot < slots.size(); slot++) {
            if (slots.get(slot).equals(shard)) {
                found.add(slot);
            }
        }
        return found;
    }

    /** With these slots on that shard. The znode stays small if they follow each other in {@link #slotsOf} of their shard. */
    public Placement withSlots(Collection<Integer> moved, String shard) {
        List<String> next = new ArrayList<>(slots);
        moved.forEach(slot -> next.set(slot, shard));
        return new Placement(key, next, isEnforced, moves, frozenBy, isOnTrial);
    }

    /** Whether a write that adds or changes rows in violation of this placement must also write {@code withEnforced(false)}. */
    public boolean isGuarded() {
        return isEnforced || isOnTrial;
    }

    public Placement onTrial() {
        return new Placement(key, slots, false, moves, frozenBy, true);
    }

    /** Ends a trial either way. */
    public Placement withEnforced(boolean enforced) {
        return new Placement(key, slots, enforced, moves, frozenBy);
    }

    /** For a placement that takes the place of another, whose count must go on. */
    public Placement withMoves(long count) {
        return new Placement(key, slots, isEnforced, count, frozenBy, isOnTrial);
    }

    public Placement frozen(String node) {
        return new Placement(key, slots, isEnforced, moves, Optional.of(node), isOnTrial);
    }

    public Placement thawed() {
        return new Placement(key, slots, isEnforced, moves, Optional.empty(), isOnTrial);
    }

    public boolean isFrozen() {
        return frozenBy.isPresent();
    }

    /** The znode's text. */
    public String encode() {
        Fields fields = new Fields().with("key", key)
                .with("slots", SlotRuns.encode(slots))
                .with("enforced", isEnforced)
                .with("moves", moves);
        frozenBy.ifPresent(node -> fields.with("frozenBy", node));
        return FORMAT.encode(isOnTrial ? fields.with("trial", true) : fields);
    }

    /** Reads a znode's text. */
    public static Placement decode(String text, String where) {
        Fields fields = FORMAT.decode(text, where);
        return new Placement(fields.string("key"), SlotRuns.decode(fields.object("slots"), where),
                fields.booleanValue("enforced"), fields.longValue("moves"), fields.optionalString("frozenBy"),
                fields.has("trial"));
    }

    @Override
    public String toString() {
        return encode().lines().findFirst().orElseThrow();
    }
}
