package io.millrace.clustertests.simulation;

import io.millrace.clustertests.history.Call;
import io.millrace.clustertests.history.History;
import io.millrace.clustertests.history.Read;
import io.millrace.clustertests.history.Row;
import io.millrace.values.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** The producer, the inserters and the readers of a world of statements. Each request has a fiber, so a hanging node stops no other. */
final class StatementLoad {
    private static final long MS = 1_000_000;
    private static final String STRICT = "exactly_once = 'strict'";

    private final World world;
    private final StatementClient client;
    private final WorldTables tables;
    private final History history;
    private final Dice dice;
    private final BiConsumer<String, Runnable> users;
    private final long[] endOffsets;

    /** @param users starts a fiber that the end of the world waits for */
    StatementLoad(World world, StatementClient client, WorldTables tables, BiConsumer<String, Runnable> users) {
        this.world = world;
        this.client = client;
        this.tables = tables;
        this.history = tables.history;
        this.dice = world.dice("statement load");
        this.users = users;
        this.endOffsets = new long[dice.between(1, 3)];
    }

    int partitionCount() {
        return endOffsets.length;
    }

    long endOffset(int partition) {
        return endOffsets[partition];
    }

    void start() {
        repeat("producer", 100, 1_200, this::produce);
        repeat("inserter", 100, 1_500, () -> users.accept("insert", () -> insert(client.anyNode(), tables.base, 0)));
        repeat("reader", 50, 700, () -> users.accept("read", this::read));
    }

    private void repeat(String name, int fromMs, int toMs, Runnable step) {
        users.accept(name, () -> {
            while (world.isChaos()) {
                step.run();
                world.fibers().delay(dice.spread(fromMs, toMs) * MS);
            }
        });
    }

    private void produce() {
        for (int i = dice.between(1, 3); i > 0; i--) {
            long id = tables.nextId();
            int partition = dice.between(0, endOffsets.length - 1);
            long offset = world.kafka().append(new TopicPartition(JobWork.TOPIC, partition), Long.toString(id));
            endOffsets[partition] = offset + 1;
            history.produced(id, partition, offset, Call.ok(world.elapsedNs(), world.elapsedNs()));
        }
    }

    /** A block without a token is sent once. One with a token is repeated after an error, and sometimes after its acknowledgement. */
    void insert(SimulatedNode first, WorldTable table, long value) {
        List<Row> rows = newRows(value);
        List<StatementKind> kinds = List.of(StatementKind.INSERT, StatementKind.INSERT_WITH_TOKEN,
                StatementKind.INSERT_WITH_TOKEN, StatementKind.QUORUM_INSERT, StatementKind.STRICT_INSERT);
        StatementKind kind = kinds.get(dice.between(0, kinds.size() - 1));
        boolean isDistributed = table.hasDistributed && !dice.oneIn(5);
        String target = isDistributed ? table.distributedName() : table.name;
        String token = "insert_deduplication_token = 'block-" + rows.getFirst().id()
                + "', insert_quorum_timeout = 3000";
        String sql = insertOf(target, kind == StatementKind.INSERT ? "insert_deduplicate = 0"
                : kind == StatementKind.QUORUM_INSERT ? token + ", insert_quorum = 2"
                        : kind == StatementKind.STRICT_INSERT ? token + ", " + STRICT : token,
                rows);
        Call call = client.insert(kind, first, sql);
        history.inserted(table.name, rows, first.name(), call);
        for (int tries = 0; kind != StatementKind.INSERT && tries < 3 && (!call.isOk() || dice.oneIn(3)); tries++) {
            client.pause(100, 4_000);
            // Only its own shard remembers a block that was inserted into a shard's own table.
            SimulatedNode node = client.anyNode();
            if (isDistributed || node.shard().equals(first.shard())) {
                call = client.insert(StatementKind.REPEATED_INSERT, node, sql);
                history.inserted(table.name, rows, node.name(), call);
            }
        }
        if (kind != StatementKind.INSERT && call.isOk() && dice.oneIn(5)) {
            // By mistake, other rows get the same token. A strict INSERT must store them or fail.
            List<Row> others = newRows(value);
            Call mistake = client.insert(StatementKind.STRICT_INSERT, first,
                    insertOf(target, token + ", " + STRICT, others));
            history.inserted(table.name, others, first.name(), mistake);
            if (client.lastAnswer().hasError(ErrorCode.SUPPORT_IS_DISABLED)) {
                world.counts().succeeded(StatementKind.REFUSED_TOKEN);
            }
        }
    }

    private List<Row> newRows(long value) {
        return Stream.generate(() -> new Row(tables.nextId(), value)).limit(dice.between(1, 3)).toList();
    }

    private static String insertOf(String table, String settings, List<Row> rows) {
        return rows.stream()
                .map(row -> "(" + row.id() + ", " + row.value() + ")")
                .collect(Collectors.joining(", ", "INSERT INTO " + table + " (id, n) SETTINGS " + settings + " VALUES ",
                        ""));
    }

    private void read() {
        tables.any(table -> table.isReadable).ifPresent(table -> {
            if (table.kind == WorldTable.Kind.OUTPUT) {
                history.read(readTopic(table));
                return;
            }
            WorldTable source = table.source;
            List<WorldTable> read = source != null && source.isReadable && dice.oneIn(2) ? List.of(source, table)
                    : List.of(table);
            read(read, client.anyNode(), dice.oneIn(2) ? Read.Scope.OWN_SHARD : Read.Scope.ALL_SHARDS, dice.oneIn(4))
                    .filter(_ -> read.stream().allMatch(each -> each.isReadable))
                    .ifPresent(history::read);
        });
    }

    Read readTopic(WorldTable table) {
        return Read.ofTopic(table.name, world.elapsedNs(), world.elapsedNs(), world.kafka()
                .output(table.name)
                .values()
                .stream()
                .map(line -> line.strip().split(",", -1))
                .map(fields -> new Row(Long.parseLong(fields[0]), Long.parseLong(fields[1])))
                .toList());
    }

    /** Reads the tables in one query. Empty if it has failed. */
    Optional<Read> read(List<WorldTable> read, SimulatedNode node, Read.Scope scope, boolean isStrict) {
        String query = IntStream.range(0, read.size())
                .mapToObj(i -> "SELECT " + i + " AS target, id, n FROM " + from(read.get(i), scope))
                .collect(Collectors.joining(" UNION ALL "));
        StatementKind kind = isStrict ? StatementKind.STRICT_READ
                : read.size() > 1 ? StatementKind.READ_SEVERAL_TARGETS
                        : scope == Read.Scope.OWN_SHARD ? StatementKind.READ_OWN_SHARD : StatementKind.READ_ALL_SHARDS;
        long startNs = world.elapsedNs();
        SqlAnswer answer = client.ask(kind, node,
                isStrict ? "SELECT * FROM (" + query + ") SETTINGS " + STRICT : query);
        if (!answer.isOk()) {
            return Optional.empty();
        }
        Map<String, List<Row>> rows = new TreeMap<>();
        read.forEach(table -> rows.put(table.name, new ArrayList<>()));
        answer.rows()
                .forEach(row -> rows.get(read.get(Math.toIntExact(row.get(0))).name)
                        .add(new Row(row.get(1), row.get(2))));
        return Optional.of(
                new Read(scope, isStrict, node.name(), node.shard(), startNs, world.elapsedNs(), rows,
                        answer.notices()));
    }

    private String from(WorldTable table, Read.Scope scope) {
        return scope == Read.Scope.OWN_SHARD ? table.name
                : table.hasDistributed && dice.oneIn(2) ? table.distributedName()
                        : "cluster(default, default." + table.name + ")";
    }
}
