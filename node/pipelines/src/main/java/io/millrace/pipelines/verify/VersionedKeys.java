package io.millrace.pipelines.verify;

import io.millrace.formats.debezium.ChangeColumns;
import io.millrace.values.column.FixedBytesColumn;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.RowComparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Some keys, each with the version that the mirror had stored for it at one time, or 0. Immutable. */
record VersionedKeys(Block keys, FixedBytesColumn versions) {

    private static final DataType VERSION = ChangeColumns.field(ChangeColumns.VERSION).type();

    static VersionedKeys read(MirrorReads mirror, ComparedColumns columns, Block keys) {
        Block latest = mirror.latest(columns.onlyKey(), keys);
        return new VersionedKeys(keys, RowPairs.versionsOf(latest, columns.match(keys, latest)));
    }

    static VersionedKeys concat(List<VersionedKeys> parts) {
        return new VersionedKeys(Columns.concat(parts.stream().map(VersionedKeys::keys).toList()),
                (FixedBytesColumn) Columns.concat(VERSION, parts.stream().map(VersionedKeys::versions).toList()));
    }

    int count() {
        return keys.rowCount();
    }

    /** Returns the test whether a key has the same version in a later reading of the same keys. */
    IntPredicate sameIn(FixedBytesColumn later) {
        RowComparator order = RowComparator.of(VERSION, versions, later);
        return key -> order.compare(key, key) == 0;
    }

    VersionedKeys only(IntPredicate isKept) {
        int[] kept = IntStream.range(0, count()).filter(isKept).toArray();
        return new VersionedKeys(keys.gather(kept, kept.length), versions.gather(kept, kept.length));
    }

    VersionedKeys slice(int from, int endExclusive) {
        return new VersionedKeys(keys.slice(from, endExclusive), versions.slice(from, endExclusive));
    }
}
