package io.millrace.database.table.keyvalue;

import io.millrace.catalog.definition.KeeperMapDefinition;
import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.keyvalue.MapKey;
import io.millrace.coordination.keyvalue.ZnodeMap;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.formats.input.RowDecoder;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/** The rows of a KeeperMap table. Key and value in its {@link ZnodeMap} are the key column and the whole row, in RowBinary. Any thread. */
public final class KeeperRows implements TableSource {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final int MAX_ROW_BYTES = 64 << 10;
    private static final int KEYS_PER_READ = 256;

    private final TableDefinition definition;
    private final KeeperMapDefinition meaning;
    private final ZnodeMap map;

    public KeeperRows(TableDefinition definition, KeeperMapDefinition meaning, ReplicaContext node) {
        this.definition = definition;
        this.meaning = meaning;
        this.map = new ZnodeMap(node.znodes(), node.fence(), meaning.mapId());
    }

    /** @throws UserException when the columns cannot be stored */
    public static void check(KeeperMapDefinition meaning) {
        RowBytes.check(meaning.schema());
    }

    @Override
    public TableDefinition definition() {
        return definition;
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        Iterator<List<MapKey>> batches = request.predicate()
                .flatMap(predicate -> predicate.requiredValues(meaning.key()))
                .map(this::keysOf)
                .orElseGet(map::keys)
                .stream()
                .distinct()
                .gather(Gatherers.windowFixed(KEYS_PER_READ))
                .iterator();
        Schema wanted = SmallRows.schema(meaning.schema(), request.columns());
        return BlockStream.of(wanted, () -> {
            if (!batches.hasNext()) {
                return null;
            }
            context.checkRunning();
            Block block = decode(map.get(batches.next()));
            context.addRead(block.rowCount(), block.sizeBytes());
            return SmallRows.pick(block, wanted);
        }, () -> {});
    }

    /** Encodes the rows; writes nothing yet. Of rows with one key, the last counts. */
    public KeeperPut put(Block rows) {
        return new KeeperPut(definition.fullName(), meaning, map, encode(rows));
    }

    /** As {@link #put}, for whole rows in RowBinary, as a backup has them. */
    public KeeperPut putSaved(List<byte[]> rows) {
        return put(decode(rows));
    }

    /** Writes such rows into a map that nobody uses yet. {@code keys_limit} does not hold, since another table may share the map. */
    public void fill(List<byte[]> rows) {
        rows.stream().gather(Gatherers.windowFixed(KEYS_PER_READ)).forEach(batch -> {
            Map<MapKey, byte[]> values = encode(decode(batch));
            write(map, List.copyOf(values.keySet()), keys -> map.planPut(
                    keys.stream().collect(Collectors.toMap(key -> key, values::get)), (_, _) -> {}));
        });
    }

    public void edit(RowEdit edit) {
        change(block -> edit.match(block).rows(), edit.isDelete());
    }

    public void clear() {
        change(block -> block, true);
    }

    /** Deletes the map, also for other tables that share it. */
    public void drop() {
        map.drop(TIMEOUT);
    }

    private void change(UnaryOperator<Block> matching, boolean isDelete) {
        Function<List<byte[]>, Map<MapKey, Optional<byte[]>>> change = values -> {
            Map<MapKey, Optional<byte[]>> changed = new LinkedHashMap<>();
            encode(matching.apply(decode(values)))
                    .forEach((key, row) -> changed.put(key, isDelete ? Optional.empty() : Optional.of(row)));
            return changed;
        };
        List<MapKey> keys = map.keys();
        try {
            keys.stream()
                    .gather(Gatherers.windowFixed(KEYS_PER_READ))
                    .forEach(batch -> write(map, batch, some -> map.planChange(some, change)));
        } catch (RetriableException | UnknownOutcomeException e) {
            throw new UserException(ErrorCode.UNFINISHED,
                    "Some rows of " + definition.fullName() + " may be changed and others not. Cause: "
                            + e.getMessage(),
                    e);
        }
    }

    /** In one transaction, or in halves if ZooKeeper does not take so much. */
    static void write(ZnodeMap map, List<MapKey> keys, Function<List<MapKey>, List<ZnodeOp>> plan) {
        try {
            map.write(() -> {
                Allowance.checkCurrent();
                return plan.apply(keys);
            }, TIMEOUT);
        } catch (RequestTooLargeException e) {
            if (keys.size() < 2) {
                throw e;
            }
            write(map, keys.subList(0, keys.size() / 2), plan);
            write(map, keys.subList(keys.size() / 2, keys.size()), plan);
        }
    }

    private Map<MapKey, byte[]> encode(Block rows) {
        Map<MapKey, byte[]> encoded = new LinkedHashMap<>();
        IntFunction<byte[]> keys = RowBytes.of(keyBlock(rows.column(meaning.key())));
        IntFunction<byte[]> values = RowBytes.of(rows);
        for (int row = 0; row < rows.rowCount(); row++) {
            byte[] value = values.apply(row);
            if (value.length > MAX_ROW_BYTES) {
                throw new UserException(ErrorCode.LIMIT_EXCEEDED,
                        "A row for KeeperMap table " + definition.fullName() + " has " + value.length
                                + " bytes; the limit is " + MAX_ROW_BYTES);
            }
            encoded.put(MapKey.of(keys.apply(row)), value);
            if (encoded.size() > ZnodeMap.MAX_KEYS) {
                throw KeeperPut.tooManyKeys(definition.fullName(), meaning);
            }
        }
        return encoded;
    }

    private List<MapKey> keysOf(Column values) {
        return IntStream.range(0, values.rowCount()).mapToObj(RowBytes.of(keyBlock(values))).map(MapKey::of).toList();
    }

    private Block keyBlock(Column values) {
        return new Block(SmallRows.schema(meaning.schema(), List.of(meaning.key())), List.of(values),
                values.rowCount());
    }

    private Block decode(List<byte[]> rows) {
        RowDecoder decoder = RowBytes.decoder(meaning.schema());
        BlockBuilder block = new BlockBuilder(meaning.schema(), rows.size());
        rows.forEach(row -> decoder.decode(row, 0, row.length, block));
        return block.build();
    }
}
