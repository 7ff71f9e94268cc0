package io.millrace.sql.function.bitmap;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * A set of longs, ordered without sign. As in ClickHouse, it keeps up to 32 members in the order in which they came, and
 * {@code bitmapToArray} shows that. Operations change this set and never their argument. Owned by one thread.
 */
public final class Bitmap {
    static final int MAX_LISTED = 32;
    private static final long LOW_HALF = 0xFFFF_FFFFL;
    private static final long[] NONE = {};

    /** Unused once there are buckets. */
    private long[] listed = NONE;
    /** The low halves of the members by their high half. No bucket is empty. */
    private @Nullable NavigableMap<Long, RoaringBitmap> buckets;

    public Bitmap() {}

    /** Takes ownership. */
    Bitmap(NavigableMap<Long, RoaringBitmap> buckets) {
        buckets.values().removeIf(RoaringBitmap::isEmpty);
        this.buckets = buckets;
    }

    static Bitmap of(LongStream members) {
        Bitmap bitmap = new Bitmap();
        members.forEachOrdered(bitmap::add);
        return bitmap;
    }

    boolean isListed() {
        return buckets == null;
    }

    /** From now on the members are sorted. */
    NavigableMap<Long, RoaringBitmap> sort() {
        NavigableMap<Long, RoaringBitmap> sorted = buckets;
        if (sorted == null) {
            sorted = new TreeMap<>();
            buckets = sorted;
            LongStream.of(listed).forEach(this::add);
            listed = NONE;
        }
        return sorted;
    }

    /** The same members, and this set stays as it is. Not to be changed. */
    private NavigableMap<Long, RoaringBitmap> sorted() {
        return buckets != null ? buckets : of(members()).sort();
    }

    public void add(long member) {
        if (buckets != null) {
            buckets.computeIfAbsent(member >>> Integer.SIZE, _ -> new RoaringBitmap()).add((int) member);
        } else if (!contains(member)) {
            listed = Arrays.copyOf(listed, listed.length + 1);
            listed[listed.length - 1] = member;
            if (listed.length > MAX_LISTED) {
                sort();
            }
        }
    }

    /** Returns whether it was a member. */
    boolean remove(long member) {
        RoaringBitmap bucket = sort().get(member >>> Integer.SIZE);
        boolean wasMember = bucket != null && bucket.checkedRemove((int) member);
        if (bucket != null && bucket.isEmpty()) {
            sort().remove(member >>> Integer.SIZE);
        }
        return wasMember;
    }

    boolean contains(long member) {
        if (buckets != null) {
            RoaringBitmap bucket = buckets.get(member >>> Integer.SIZE);
            return bucket != null && bucket.contains((int) member);
        }
        for (long each : listed) {
            if (each == member) {
                return true;
            }
        }
        return false;
    }

    public long size() {
        return buckets == null ? listed.length
                : buckets.values().stream().mapToLong(RoaringBitmap::getLongCardinality).sum();
    }

    /** Heap bytes, roughly. It looks at every container. */
    public long sizeBytes() {
        return buckets == null ? 40 + (long) Long.BYTES * listed.length
                : 80 + buckets.values()
                        .stream()
                        .mapToLong(bucket -> 150 + 40L * bucket.getContainerCount() + bucket.getLongSizeInBytes())
                        .sum();
    }

    LongStream members() {
        return buckets == null ? LongStream.of(listed)
                : buckets.entrySet()
                        .stream()
                        .flatMapToLong(
                                bucket -> bucket.getValue().stream().mapToLong(low -> member(bucket.getKey(), low)));
    }

    private static long member(long high, int low) {
        return (high << Integer.SIZE) | (low & LOW_HALF);
    }

    /** Of a set that is not empty. */
    long least() {
        Map.Entry<Long, RoaringBitmap> first = sorted().firstEntry();
        return member(first.getKey(), first.getValue().first());
    }

    /** Of a set that is not empty. */
    long greatest() {
        Map.Entry<Long, RoaringBitmap> last = sorted().lastEntry();
        return member(last.getKey(), last.getValue().last());
    }

    Bitmap copy() {
        Bitmap copy = new Bitmap();
        copy.or(this);
        return copy;
    }

    public void or(Bitmap other) {
        if (other.buckets == null) {
            other.members().forEachOrdered(this::add);
        } else {
            NavigableMap<Long, RoaringBitmap> own = sort();
            other.buckets.forEach((high, theirs) -> own.computeIfAbsent(high, _ -> new RoaringBitmap()).or(theirs));
        }
    }

    public void and(Bitmap other) {
        if (buckets == null) {
            listed = members().filter(other::contains).toArray();
        } else {
            NavigableMap<Long, RoaringBitmap> theirs = other.sorted();
            buckets.keySet().retainAll(theirs.keySet());
            buckets.forEach((high, own) -> own.and(Objects.requireNonNull(theirs.get(high))));
            buckets.values().removeIf(RoaringBitmap::isEmpty);
        }
    }

    public void xor(Bitmap other) {
        combine(other, (own, theirs) -> own.xor(theirs));
    }

    void andNot(Bitmap other) {
        if (buckets == null) {
            listed = members().filter(member -> !other.contains(member)).toArray();
        } else {
            combine(other, (own, theirs) -> own.andNot(theirs));
        }
    }

    private void combine(Bitmap other, BiConsumer<RoaringBitmap, RoaringBitmap> operation) {
        NavigableMap<Long, RoaringBitmap> all = sort();
        other.sorted().forEach((high, theirs) -> {
            RoaringBitmap own = all.computeIfAbsent(high, _ -> new RoaringBitmap());
            operation.accept(own, theirs);
            if (own.isEmpty()) {
                all.remove(high);
            }
        });
    }

    /** How many members both have. */
    long commonCount(Bitmap other) {
        if (buckets == null) {
            return members().filter(other::contains).count();
        }
        if (other.buckets == null) {
            return other.commonCount(this);
        }
        long count = 0;
        for (Map.Entry<Long, RoaringBitmap> own : buckets.entrySet()) {
            RoaringBitmap theirs = other.buckets.get(own.getKey());
            if (theirs != null && RoaringBitmap.intersects(own.getValue(), theirs)) {
                // An int without sign, in which all 2^32 values count as 0.
                count += ((RoaringBitmap.andCardinality(own.getValue(), theirs) - 1L) & LOW_HALF) + 1;
            }
        }
        return count;
    }

    /** A new set with the members from {@code first} to {@code last}, both included. */
    Bitmap between(long first, long last) {
        if (Long.compareUnsigned(first, last) > 0) {
            return new Bitmap();
        }
        if (buckets == null) {
            return of(members()
                    .filter(each -> Long.compareUnsigned(first, each) <= 0 && Long.compareUnsigned(each, last) <= 0));
        }
        long firstHigh = first >>> Integer.SIZE;
        long lastHigh = last >>> Integer.SIZE;
        NavigableMap<Long, RoaringBitmap> some = new TreeMap<>();
        buckets.subMap(firstHigh, true, lastHigh, true)
                .forEach((high, bucket) -> some.put(high, bucket.selectRange(high == firstHigh ? first & LOW_HALF : 0,
                        (high == lastHigh ? last & LOW_HALF : LOW_HALF) + 1)));
        return new Bitmap(some);
    }

    /** A new set with at most {@code count} members, after the first {@code skipped} ones. Neither is negative. */
    Bitmap part(long skipped, long count) {
        if (buckets == null) {
            return of(members().skip(skipped).limit(count));
        }
        long size = size();
        return skipped >= size || count == 0 ? new Bitmap()
                : between(memberAt(skipped), memberAt(skipped + Math.min(count, size - skipped) - 1));
    }

    private long memberAt(long position) {
        long rest = position;
        for (Map.Entry<Long, RoaringBitmap> bucket : sorted().entrySet()) {
            long size = bucket.getValue().getLongCardinality();
            if (rest < size) {
                return member(bucket.getKey(), bucket.getValue().select((int) rest));
            }
            rest -= size;
        }
        throw new IndexOutOfBoundsException(position);
    }
}
