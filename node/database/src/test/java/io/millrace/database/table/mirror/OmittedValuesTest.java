package io.millrace.database.table.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.debezium.ChangeColumns;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.values.column.Append;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.Cells;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random changes with placeholders and new keys, through topic partitions that lag, a connector that sends again, and merges. */
final class OmittedValuesTest {
    private static final int PARTITIONS = 3;
    private static final int KEYS = 12;
    private static final Schema SCHEMA = new Schema(Stream
            .concat(Stream.of(new Field("id", NumberType.INT64), new Field("v", NumberType.INT64)),
                    Stream.of(ChangeColumns.VERSION, ChangeColumns.DELETED, ChangeColumns.OMITTED)
                            .map(ChangeColumns::field))
            .toList());

    /** A row as the format gives it. */
    private record Change(long id, long value, long place, boolean isDelete, List<String> omitted) {}

    private record Sent(List<Change> rows, long timeMs, long offset) {}

    private static final class World {
        private final SplittableRandom random;
        private final Map<Long, Long> source = new TreeMap<>();
        private final List<List<Change>> log = new ArrayList<>();
        private final List<Deque<Sent>> topic = Stream.<Deque<Sent>> generate(ArrayDeque::new)
                .limit(PARTITIONS)
                .toList();
        private final Map<Long, List<Block>> table = new TreeMap<>();
        private final Set<Long> keysWithLetters = new HashSet<>();
        private final boolean isByOffset;
        private long timeMs = 1;

        /** @param isByOffset whether the versions are those of a mirror with notes. Many changes then share a millisecond */
        World(long seed, boolean usesKeysAgain, boolean isByOffset) {
            this.isByOffset = isByOffset;
            random = new SplittableRandom(seed);
            Set<Long> left = new HashSet<>();
            for (long place = 1; place < 80; place++) {
                int first = log.size();
                change(place, usesKeysAgain ? new HashSet<>() : left);
                int from = random.nextInt(25) == 0 ? random.nextInt(first + 1) : first;
                timeMs += from < first ? 1 : 0;
                for (List<Change> rows : log.subList(from, log.size())) {
                    timeMs += !isByOffset || random.nextInt(10) == 0 ? 1 : 0;
                    Deque<Sent> partition = topic.get((int) (rows.getLast().id() % PARTITIONS));
                    partition.add(new Sent(rows, timeMs, partition.size()));
                }
            }
        }

        private void change(long place, Set<Long> left) {
            long id = random.nextInt(KEYS);
            long other = random.nextInt(KEYS);
            int dice = random.nextInt(10);
            if (left.contains(id)) {
                return;
            }
            if (!source.containsKey(id) || dice < 2) {
                source.put(id, place);
                log.add(List.of(new Change(id, place, place, false, List.of())));
            } else if (dice < 4) {
                source.remove(id);
                log.add(List.of(new Change(id, 0, place, true, List.of())));
            } else if (dice < 7 && !source.containsKey(other) && !left.contains(other)) {
                source.put(other, source.remove(id));
                left.add(id);
                log.add(List.of(new Change(id, 0, place, true, List.of("v"))));
                log.add(List.of(new Change(id, 0, place, true, List.of(ChangeColumns.MOVES_TO_NEXT)),
                        new Change(other, 0, place, false, List.of("v"))));
            } else {
                log.add(List.of(new Change(id, 0, place, false, List.of("v"))));
            }
        }

        /** Returns the rows of the mirror. */
        Map<Long, Long> read() {
            for (int tries = 0; topic.stream().anyMatch(partition -> !partition.isEmpty()); tries++) {
                assertThat(tries).as("blocks until no topic partition waits").isLessThan(20_000);
                readBlock();
                table.values()
                        .stream()
                        .filter(_ -> random.nextBoolean())
                        .forEach(versions -> versions.subList(0, versions.size() - 1).clear());
            }
            Map<Long, Long> rows = new TreeMap<>();
            table.forEach((id, versions) -> {
                if (number(versions.getLast(), ChangeColumns.DELETED) == 0) {
                    rows.put(id, number(versions.getLast(), "v"));
                }
            });
            return rows;
        }

        private void readBlock() {
            int[] counts = topic.stream()
                    .mapToInt(partition -> Math.min(partition.size(), random.nextInt(3) * random.nextInt(6)))
                    .toArray();
            Block block = blockOf(IntStream.range(0, PARTITIONS)
                    .boxed()
                    .flatMap(i -> topic.get(i).stream().limit(counts[i]))
                    .toList(), isByOffset);
            OmittedValues omitted = new OmittedValues(block, List.of("id"));
            if (!omitted.isEmpty()) {
                Schema wanted = omitted.wanted();
                OmittedValues.Completed completed = omitted.complete(table.values()
                        .stream()
                        .flatMap(List::stream)
                        .map(row -> new Block(wanted, wanted.names().stream().map(row::column).toList(), 1))
                        .toList(), _ -> {});
                if (!completed.waiting().isEmpty()) {
                    return;
                }
                block = completed.rows();
            }
            for (int row = 0; row < block.rowCount(); row++) {
                store(block.gather(new int[] {row}, 1));
            }
            IntStream.range(0, PARTITIONS)
                    .forEach(i -> IntStream.range(0, counts[i]).forEach(_ -> topic.get(i).remove()));
        }

        /** As the view does. */
        private void store(Block row) {
            long id = number(row, "id");
            if (((ArrayColumn) row.column(ChangeColumns.OMITTED)).lengthAt(0) > 0) {
                keysWithLetters.add(id);
            } else if (WideIntegers.at(row.column(ChangeColumns.VERSION), 0).signum() != 0) {
                table.computeIfAbsent(id, _ -> new ArrayList<>()).add(row);
            }
        }
    }

    private static long number(Block row, String column) {
        return Cells.integer(row.column(column), 0, true);
    }

    private static Block blockOf(List<Sent> messages, boolean isByOffset) {
        BlockBuilder block = new BlockBuilder(SCHEMA, 8);
        for (Sent message : messages) {
            for (Change change : message.rows()) {
                Append.bits(block.column(0), change.id());
                Append.bits(block.column(1), change.value());
                Append.bytes(block.column(2), ByteBuffer.allocate(32)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putLong(change.place() << 1)
                        .putLong(isByOffset ? change.place() : 0)
                        .putLong(isByOffset ? Long.MIN_VALUE | message.offset() : change.place())
                        .putLong(message.timeMs() << 20)
                        .array(), 0, 32);
                Append.bits(block.column(3), change.isDelete() ? 1 : 0);
                ArrayColumnBuilder names = (ArrayColumnBuilder) block.column(4);
                change.omitted().forEach(((StringColumnBuilder) names.elements())::append);
                names.endRow();
            }
        }
        return block.build();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theMirrorEqualsItsSourceIfNoKeyIsUsedAgainAfterAMove(boolean isByOffset) {
        for (long seed = 0; seed < 500; seed++) {
            World world = new World(seed, false, isByOffset);
            assertThat(world.read()).as("seed %d", seed).isEqualTo(world.source);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void otherwiseARowIsRightOrItsKeyHasADeadLetter(boolean isByOffset) {
        for (long seed = 0; seed < 500; seed++) {
            World world = new World(seed, true, isByOffset);
            Map<Long, Long> rows = world.read();
            rows.keySet().removeAll(world.keysWithLetters);
            world.source.keySet().removeAll(world.keysWithLetters);
            assertThat(rows).as("seed %d", seed).isEqualTo(world.source);
        }
    }
}
