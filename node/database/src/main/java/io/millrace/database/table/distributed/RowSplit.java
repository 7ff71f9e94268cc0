package io.millrace.database.table.distributed;

import io.millrace.coordination.shard.Shard;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.type.Block;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Divides a block by the slots of its rows. Pure. */
final class RowSplit {
    private RowSplit() {}

    /** Each shard as often as its weight says. */
    static List<String> slotsByWeight(List<Shard> shards) {
        return shards.stream().flatMap(shard -> Collections.nCopies(shard.weight(), shard.name()).stream()).toList();
    }

    /** Slots for rows that may go anywhere: runs of equal length, from a slot that the seed chooses. The same seed gives the same slots. */
    static int[] inRuns(int rowCount, int slotCount, long seed) {
        int first = Math.floorMod(seed, slotCount);
        int[] slots = new int[Allowance.arrayLength(rowCount, Integer.BYTES)];
        for (int run = 0; run < slotCount; run++) {
            Arrays.fill(slots, (int) Math.ceilDiv((long) run * rowCount, slotCount),
                    (int) Math.ceilDiv((run + 1L) * rowCount, slotCount), (first + run) % slotCount);
        }
        return slots;
    }

    /**
     * The pieces in the order of their first rows. Each keeps the order of its rows.
     *
     * @param shards  of each slot
     * @param slotsOf gives a new array with the slot of each row; not asked if one shard has all slots
     */
    static Map<Route, Block> split(Block rows, List<String> shards, Supplier<int[]> slotsOf,
            Function<String, Route> route) {
        Map<String, Integer> numbers = new LinkedHashMap<>();
        int[] pieceOfSlot = shards.stream()
                .mapToInt(name -> numbers.computeIfAbsent(name, _ -> numbers.size()))
                .toArray();
        List<String> names = List.copyOf(numbers.keySet());
        if (names.size() == 1) {
            return Map.of(route.apply(names.getFirst()), rows);
        }
        int[] pieces = slotsOf.get();
        int[] counts = new int[names.size()];
        for (int row = 0; row < pieces.length; row++) {
            pieces[row] = pieceOfSlot[pieces[row]];
            counts[pieces[row]]++;
        }
        int[][] picked = Arrays.stream(counts).mapToObj(int[]::new).toArray(int[][]::new);
        int[] filled = new int[names.size()];
        for (int row = 0; row < pieces.length; row++) {
            picked[pieces[row]][filled[pieces[row]]++] = row;
        }
        Map<Route, Block> split = new LinkedHashMap<>();
        IntStream.range(0, names.size())
                .filter(piece -> counts[piece] > 0)
                .boxed()
                .sorted(Comparator.comparingInt(piece -> picked[piece][0]))
                .forEach(piece -> split.put(route.apply(names.get(piece)), pick(rows, picked[piece])));
        return split;
    }

    private static Block pick(Block rows, int[] picked) {
        int first = picked[0];
        boolean isRun = picked[picked.length - 1] - first == picked.length - 1;
        return isRun ? rows.slice(first, first + picked.length) : rows.gather(picked, picked.length);
    }
}
