package io.millrace.formats.capnproto.schema;

import io.millrace.values.hash.CityHash;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SequencedSet;
import java.util.stream.IntStream;

/**
 * The order in which ClickHouse numbers the nested structs of a generated schema: that of a C++ hash table (libc++) with their names.
 * With any other order, {@code user_id} and {@code order_id} could swap their values between the two systems.
 */
final class GroupOrder {
    private record Name(String text, long hash) {}

    private final List<Name> order = new ArrayList<>();
    private int bucketCount = 2;

    private GroupOrder() {}

    static List<String> of(SequencedSet<String> names) {
        GroupOrder table = new GroupOrder();
        for (String text : names) {
            if (table.order.size() == table.bucketCount) {
                table.grow();
            }
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            Name name = new Name(text, CityHash.hash(bytes, 0, bytes.length));
            table.order.add(Math.max(0, table.bucketStart(name)), name);
        }
        return table.order.stream().map(Name::text).toList();
    }

    private void grow() {
        List<Name> old = List.copyOf(order);
        order.clear();
        bucketCount = BigInteger.valueOf(2L * bucketCount).nextProbablePrime().intValueExact();
        for (Name name : old) {
            int start = bucketStart(name);
            order.add(start < 0 || bucket(order.getLast()) == bucket(name) ? order.size() : start, name);
        }
    }

    /** -1 if the name's bucket is empty. */
    private int bucketStart(Name name) {
        return IntStream.range(0, order.size())
                .filter(i -> bucket(order.get(i)) == bucket(name))
                .findFirst()
                .orElse(-1);
    }

    private long bucket(Name name) {
        return Long.remainderUnsigned(name.hash(), bucketCount);
    }
}
