package io.millrace.sql.execution;

import io.millrace.sql.access.Principal;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ReadLimits;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.sql.table.TableSpread;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBytes;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.number.NumberType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Shards in one thread. Each has its rows of a table {@code t}; {@code all_t} is spread over them, and {@code one_t} has all rows on the
 * asker, which is the first shard.
 */
final class MemoryShards implements TableResolver {
    final List<MemoryTables> shards = List.of(new MemoryTables(), new MemoryTables(), new MemoryTables());
    final List<byte[]> fragments = new ArrayList<>();
    long sentRowCount;
    boolean hasOlderNode;
    List<Column> lastBatch;
    private final Map<String, TableSource> spread = new HashMap<>();

    /** Each shard gets a third of the rows, in their order. */
    MemoryShards with(String name, Block rows) {
        List<Field> fields = rows.schema().fields();
        for (int i = 0; i < shards.size(); i++) {
            shards.get(i)
                    .with(TableDefinition.plain("default", name, "Memory", fields),
                            rows.slice(rows.rowCount() * i / shards.size(), rows.rowCount() * (i + 1) / shards.size()),
                            true);
        }
        TableDefinition whole = TableDefinition.plain("default", "one_" + name, "Memory", fields);
        shards.getFirst().with(whole, rows, true);
        spread.put("all_" + name,
                new AllShards(name, new TableDefinition("default", "all_" + name, whole.uuid(), "Distributed",
                        whole.columns(), List.of(new Field(TableSpread.SHARD_NUMBER, NumberType.UINT32)), List.of(),
                        List.of(), null)));
        return this;
    }

    static QueryContext.Builder context(int shardNumber) {
        return QueryContext.builder(Principal.of("default"))
                .hostName("host" + shardNumber)
                .macros(Map.of("shard", "0" + shardNumber));
    }

    @Override
    public Optional<TableSource> table(String database, String name) {
        return Optional.ofNullable(spread.get(name)).or(() -> shards.getFirst().table(database, name));
    }

    @Override
    public boolean databaseExists(String database) {
        return shards.getFirst().databaseExists(database);
    }

    private final class AllShards implements TableSource, TableSpread {
        private final String name;
        private final TableDefinition definition;

        AllShards(String name, TableDefinition definition) {
            this.name = name;
            this.definition = definition;
        }

        @Override
        public TableDefinition definition() {
            return definition;
        }

        @Override
        public BlockStream scan(ScanRequest request, QueryContext context) {
            return Fragments.scan(this, request, context);
        }

        @Override
        public Optional<TableSpread> spread() {
            return Optional.of(this);
        }

        @Override
        public String source() {
            return "default." + name;
        }

        @Override
        public int shardCount() {
            return shards.size();
        }

        @Override
        public boolean hasOlderNode() {
            return hasOlderNode;
        }

        /** No two rows of the tests have the same id. */
        @Override
        public Optional<TableSpread> keepingTogether(Set<String> columns) {
            return columns.contains("id") ? Optional.of(this) : Optional.empty();
        }

        @Override
        public TableSpread.Answers open(byte[] fragment, Optional<ScanRequest> scan, QueryContext initiator) {
            fragments.add(fragment);
            List<Deque<List<Column>>> streams = new ArrayList<>();
            for (int i = 0; i < shards.size(); i++) {
                QueryContext context = context(i + 1).settings(initiator.settings()).now(initiator.now()).build();
                streams.add(new ArrayDeque<>());
                try (Fragments.Batches batches = Fragments.run(fragment, i + 1, context, shards.get(i))) {
                    for (List<Column> batch = batches.next(); batch != null; batch = batches.next()) {
                        streams.getLast().add(ColumnBytes.decode(ColumnBytes.encode(batch)));
                        lastBatch = batch;
                        sentRowCount += batch.getLast().rowCount();
                    }
                }
                initiator.addRead(context.readRows(), context.readBytes());
            }
            var _ = ReadLimits.ofAllShards(initiator).allowMore();
            return new Finished(streams, new BitSet());
        }
    }

    private record Finished(List<Deque<List<Column>>> streams, BitSet ended) implements TableSpread.Answers {
        @Override
        public int count() {
            return streams.size();
        }

        @Override
        public List<Column> next(int stream) {
            ended.set(stream, streams.get(stream).isEmpty());
            return streams.get(stream).pollFirst();
        }

        @Override
        public int awaitAny() {
            return ended.nextClearBit(0);
        }

        @Override
        public void close() {
            streams.clear();
        }
    }
}
