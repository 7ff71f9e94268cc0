package io.millrace.sql.aggregate.collecting;

import io.millrace.sql.aggregate.Accumulator;
import io.millrace.sql.aggregate.state.StateBytes;
import io.millrace.sql.aggregate.state.StateInput;
import io.millrace.sql.function.Kernels;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.hash.IntHash;
import io.millrace.values.text.ByteSink;
import io.millrace.values.type.DataType;
import io.millrace.values.type.number.NumberType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.zip.CRC32C;

/**
 * Estimates the number of distinct rows by adaptive sampling: a group keeps the 32-bit hashes whose lowest {@code degree} bits are
 * zero, and raises its degree when they are too many. The state does not depend on the order of rows or merges.
 */
final class Uniq extends DistinctCount {
    /** Of the function uniq. */
    static final int PRECISION = 17;
    private static final int[] NO_HASHES = {};

    private final UniqKeys keys;
    private final int maxSize;
    private final boolean hasOwnMark;
    /** Open addressing; 0 is free, so the hash 0 is kept apart. */
    private int[][] tables = new int[0][];
    private boolean[] hasZero = new boolean[0];
    private int[] sizes = new int[0];
    private byte[] degrees = new byte[0];
    private long tableBytes;

    Uniq(List<DataType> types, int precision, boolean hasOwnMark) {
        this.keys = new UniqKeys(types);
        this.maxSize = 1 << (precision - 1);
        this.hasOwnMark = hasOwnMark;
    }

    @Override
    protected void resize(int capacity) {
        tables = Arrays.copyOf(tables, capacity);
        Arrays.fill(tables, sizes.length, capacity, NO_HASHES);
        hasZero = Arrays.copyOf(hasZero, capacity);
        sizes = Arrays.copyOf(sizes, capacity);
        degrees = Arrays.copyOf(degrees, capacity);
    }

    @Override
    void insertRows(Column[] arguments, int[] groups, int rowCount) {
        IntToLongFunction in = keys.approximate(arguments);
        for (int row = 0; row < rowCount; row++) {
            insert(groups[row], (int) in.applyAsLong(row));
        }
    }

    private void insert(int group, int hash) {
        if (Integer.numberOfTrailingZeros(hash) < degrees[group]) {
            return;
        }
        if (hash == 0) {
            sizes[group] += hasZero[group] ? 0 : 1;
            hasZero[group] = true;
        } else {
            if (2 * sizes[group] >= tables[group].length && sizes[group] < maxSize) {
                rehash(group, Math.max(4, 2 * tables[group].length));
            }
            sizes[group] += put(tables[group], hash);
        }
        while (sizes[group] > maxSize) {
            raiseDegree(group, degrees[group] + 1);
        }
    }

    /** Returns 1 if the hash is new, else 0. */
    private static int put(int[] table, int hash) {
        int mask = table.length - 1;
        // Each size of table has an order of its own. Else the hashes of a larger table would come in clusters.
        int slot = (int) IntHash.mix64((long) hash + mask) & mask;
        for (; table[slot] != 0; slot = (slot + 1) & mask) {
            if (table[slot] == hash) {
                return 0;
            }
        }
        table[slot] = hash;
        return 1;
    }

    private void raiseDegree(int group, int degree) {
        if (degree > degrees[group]) {
            degrees[group] = (byte) degree;
            rehash(group, tables[group].length);
        }
    }

    private void rehash(int group, int length) {
        int[] table = new int[Allowance.arrayLength(length, Integer.BYTES)];
        sizes[group] = hasZero[group] ? 1 : 0;
        for (int hash : tables[group]) {
            if (hash != 0 && Integer.numberOfTrailingZeros(hash) >= degrees[group]) {
                sizes[group] += put(table, hash);
            }
        }
        tableBytes += 4L * (length - tables[group].length);
        tables[group] = table;
    }

    private int[] copyHashes(int group) {
        int[] hashes = new int[sizes[group]];
        int count = hasZero[group] ? 1 : 0;
        for (int hash : tables[group]) {
            if (hash != 0) {
                hashes[count++] = hash;
            }
        }
        return hashes;
    }

    @Override
    public void merge(int group, Accumulator other, int otherGroup) {
        Uniq that = (Uniq) other;
        raiseDegree(group, that.degrees[otherGroup]);
        for (int hash : that.copyHashes(otherGroup)) {
            insert(group, hash);
        }
    }

    @Override
    public void write(int group, ByteSink out) {
        if (hasOwnMark) {
            StateBytes.putOwnMark(out);
        }
        out.put(degrees[group]);
        out.putVarint(sizes[group]);
        int[] hashes = copyHashes(group);
        Arrays.sort(hashes);
        for (int hash : hashes) {
            out.putLittleEndian(hash, 4);
        }
    }

    @Override
    public void read(int group, StateInput in) {
        if (hasOwnMark) {
            StateBytes.readOwnMark(in);
        }
        int degree = (int) in.unsigned(1);
        long count = in.varint();
        in.require(degree < Integer.SIZE && count <= maxSize, "the sample of hashes has an impossible size");
        raiseDegree(group, degree);
        int left = in.count(count, 4);
        if (2 * left > tables[group].length) {
            rehash(group, Integer.highestOneBit(4 * left - 1)); // at once, instead of doubling again and again
        }
        for (; left > 0; left--) {
            int hash = (int) in.signed(4);
            in.require(Integer.numberOfTrailingZeros(hash) >= degree, "a hash does not belong to the sample");
            insert(group, hash);
        }
    }

    @Override
    protected Column finish(int groupCount) {
        return Kernels.longs(NumberType.UINT64, groupCount, g -> estimate(sizes[g], degrees[g]));
    }

    /** ClickHouse's estimate: a checksum fills the unknown low bits, and collisions of hashes are made up for. */
    private static long estimate(long size, int degree) {
        if (degree == 0) {
            return size;
        }
        CRC32C checksum = new CRC32C();
        checksum.update(ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putLong(0, size));
        long seen = (size << degree) + (~checksum.getValue() & ((1L << degree) - 1));
        return Math.round(0x1p32 * (StrictMath.log(0x1p32) - StrictMath.log(Math.max(1, 0x1p32 - seen))));
    }

    @Override
    public long sizeBytes(int groupCount) {
        return 26L * sizes.length + tableBytes;
    }
}
