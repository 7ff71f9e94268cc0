package io.millrace.database.table.keyvalue;

import io.millrace.coordination.time.Ticker;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.RowDecoder;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import redis.clients.jedis.args.FlushMode;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.resps.ScanResult;

/** The rows of a Redis table. As in ClickHouse, a key is the key column and its value the other columns, in RowBinary. Any thread. */
public final class RedisRows implements TableSource, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int KEYS_PER_COMMAND = 1000;
    /** What a key takes in a set, besides its bytes. */
    private static final int KEY_OVERHEAD_BYTES = 128;

    private final TableDefinition definition;
    private final RedisDefinition meaning;
    private final Schema keySchema;
    private final Schema valueSchema;
    private final RedisConnections connections;

    /**
     * Does not connect.
     *
     * @throws UserException when the columns cannot be stored
     */
    public RedisRows(TableDefinition definition, RedisDefinition meaning, Ticker ticker) {
        RowBytes.check(meaning.schema());
        this.definition = definition;
        this.meaning = meaning;
        List<Field> fields = meaning.schema().fields();
        this.keySchema = new Schema(fields.subList(0, 1));
        this.valueSchema = new Schema(fields.subList(1, fields.size()));
        this.connections = new RedisConnections(meaning, TIMEOUT, ticker);
    }

    @Override
    public TableDefinition definition() {
        return definition;
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        Optional<Column> required = request.predicate().flatMap(predicate -> predicate.requiredValues(meaning.key()));
        Keys keys = new Keys(required, context.allowance());
        Schema wanted = SmallRows.schema(meaning.schema(), request.columns());
        return BlockStream.of(wanted, () -> keys.next().map(batch -> {
            Block block = get(batch);
            context.addRead(block.rowCount(), block.sizeBytes());
            return SmallRows.pick(block, wanted);
        }).orElse(null), keys::release);
    }

    /** Of rows with one key, the last counts. After a failure, some of the rows may be written. */
    public void put(Block rows) {
        for (Block batch : batches(rows)) {
            IntFunction<byte[]> keys = RowBytes.of(SmallRows.pick(batch, keySchema));
            IntFunction<byte[]> values = valueSchema.size() == 0 ? _ -> new byte[0]
                    : RowBytes.of(SmallRows.pick(batch, valueSchema));
            byte[][] pairs = new byte[2 * batch.rowCount()][];
            Arrays.setAll(pairs, i -> (i % 2 == 0 ? keys : values).apply(i / 2));
            connections.call(redis -> redis.mset(pairs));
        }
    }

    /** Finds all changes before it writes one, so that subqueries see the old rows and a failing expression changes nothing. */
    public void edit(RowEdit edit, QueryContext context) {
        List<Block> changes = new ArrayList<>();
        try (BlockStream all = scan(ScanRequest.of(meaning.schema().fields().stream().map(Field::name).toList()),
                context)) {
            for (Block block = all.next(); block != null; block = all.next()) {
                Block change = SmallRows.pick(edit.match(block).rows(), edit.isDelete() ? keySchema : meaning.schema());
                context.allowance().hold(change.sizeBytes());
                changes.add(change);
            }
        }
        changes.forEach(edit.isDelete() ? this::delete : this::put);
    }

    private void delete(Block keys) {
        for (Block batch : batches(keys)) {
            byte[][] encoded = encode(batch).toArray(byte[][]::new);
            connections.call(redis -> redis.del(encoded));
        }
    }

    /** Empties the whole Redis database, as ClickHouse does. */
    public void clear() {
        connections.call(redis -> redis.flushDB(FlushMode.ASYNC));
    }

    private static List<Block> batches(Block rows) {
        return IntStream.iterate(0, from -> from < rows.rowCount(), from -> from + KEYS_PER_COMMAND)
                .mapToObj(from -> rows.slice(from, Math.min(rows.rowCount(), from + KEYS_PER_COMMAND)))
                .toList();
    }

    private static List<byte[]> encode(Block keys) {
        return IntStream.range(0, keys.rowCount()).mapToObj(RowBytes.of(keys)).toList();
    }

    private Block get(List<byte[]> keys) {
        List<byte[]> values = keys.isEmpty() ? List.of()
                : connections.call(redis -> redis.mget(keys.toArray(byte[][]::new)));
        int[] found = IntStream.range(0, keys.size()).filter(i -> values.get(i) != null).toArray();
        List<Column> columns = new ArrayList<>(decode(keySchema, keys, found, keys));
        if (valueSchema.size() > 0) {
            columns.addAll(decode(valueSchema, values, found, keys));
        }
        return new Block(meaning.schema(), columns, found.length);
    }

    private List<Column> decode(Schema schema, List<byte[]> rows, int[] positions, List<byte[]> keys) {
        RowDecoder decoder = RowBytes.decoder(schema);
        BlockBuilder block = new BlockBuilder(schema, positions.length);
        Allowance.ask(2 * IntStream.of(positions).mapToLong(i -> rows.get(i).length).sum());
        for (int i : positions) {
            try {
                if (decoder.decode(rows.get(i), 0, rows.get(i).length, block) != 1) {
                    throw new UserException(ErrorCode.INCORRECT_DATA, rows.get(i).length + " bytes are not one row");
                }
            } catch (UserException e) {
                throw e.code() == ErrorCode.MEMORY_LIMIT_EXCEEDED ? e : foreign(keys.get(i), e);
            }
        }
        return block.build().columns();
    }

    /** With the code of a parse error, a view that reads the table would blame its Kafka message. */
    private UserException foreign(byte[] key, UserException cause) {
        return new UserException(ErrorCode.CORRUPTED_DATA,
                "The entry with key 0x" + HexFormat.of().formatHex(key, 0, Math.min(key.length, 64)) + " in " + meaning
                        + " is not a row of table " + definition.fullName()
                        + ". Give each table its own db_index. Cause: " + cause.getMessage(),
                cause);
    }

    @Override
    public void close() {
        connections.close();
    }

    /** The keys of one scan, each once: SCAN may repeat some. Owned by the query's thread. */
    private final class Keys {
        private final Optional<Iterator<Block>> required;
        private final Allowance allowance;
        private final Set<ByteBuffer> seen = new HashSet<>();
        private byte[] cursor = ScanParams.SCAN_POINTER_START_BINARY;
        private boolean isScanned;
        private long heldBytes;

        /** @param required empty for all keys */
        Keys(Optional<Column> required, Allowance allowance) {
            this.required = required
                    .map(keys -> batches(new Block(keySchema, List.of(keys), keys.rowCount())).iterator());
            this.allowance = allowance;
        }

        Optional<List<byte[]>> next() {
            allowance.nextBatch();
            if (!required.map(Iterator::hasNext).orElse(!isScanned)) {
                return Optional.empty();
            }
            List<byte[]> keys = required.map(batches -> encode(batches.next())).orElseGet(this::scanMore);
            long bytes = keys.stream().mapToLong(key -> (long) key.length + KEY_OVERHEAD_BYTES).sum();
            allowance.hold(bytes);
            heldBytes += bytes;
            return Optional.of(keys.stream().filter(key -> seen.add(ByteBuffer.wrap(key))).toList());
        }

        private List<byte[]> scanMore() {
            ScanResult<byte[]> page = connections
                    .call(redis -> redis.scan(cursor, new ScanParams().count(KEYS_PER_COMMAND)));
            cursor = page.getCursorAsBytes();
            isScanned = page.isCompleteIteration();
            return page.getResult();
        }

        void release() {
            allowance.hold(-heldBytes);
            heldBytes = 0;
        }
    }
}
