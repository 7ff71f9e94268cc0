package io.millrace.database.table.insert;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.shard.Topology;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TargetColumns;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.engine.TableWrite;
import io.millrace.sql.table.TableDefinition;
import io.millrace.storage.quorum.TableQuorum;
import io.millrace.storage.replica.InsertTarget;
import io.millrace.storage.shardcommit.Intake;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBytes;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Receives the rows that a writer in another shard sends for this shard. The writer has already run the views. This node computes the
 * table's keys, applies the engine's merge rule, and checks the insert limits. Thread-safe.
 *
 * @param engines finds an open table by its UUID
 */
public record ShipmentIntake(Function<UUID, Optional<TableEngine>> engines, ServerDefaults server,
        StorageServices storage) implements Intake {
    /** The transient errors: a consumer waits them out instead of failing its block. */
    private static final Set<ErrorCode> PASSING = EnumSet.of(ErrorCode.TOO_MANY_PARTS, ErrorCode.NOT_ENOUGH_SPACE);

    @Override
    public Taken take(Supplier<byte[]> messages) {
        Shipment shipment = Shipment.CODEC.decode(messages.get());
        Shipment.Terms terms = shipment.terms();
        List<InsertTarget> targets = new ArrayList<>();
        Set<TableQuorum> quorums = new LinkedHashSet<>();
        try (Allowance heap = Allowance.unlimited()) {
            // Read all rows before processing any, so that the writer can go on to the next shard.
            List<List<List<Column>>> pieces = heap.during(() -> shipment.loads()
                    .stream()
                    .map(load -> IntStream.range(0, load.messageCount())
                            .mapToObj(_ -> ColumnBytes.decode(messages.get()))
                            .toList())
                    .toList());
            for (int i = 0; i < pieces.size(); i++) {
                Shipment.Load load = shipment.loads().get(i);
                List<List<Column>> columns = pieces.get(i);
                TableEngine table = engineOf(load);
                TableWrite write = heap.during(
                        () -> table.write(rowsFor(table, load, columns), terms.ranges(), terms.maxPartitions()));
                if (write instanceof TableWrite.Parts parts) {
                    admit(parts, terms);
                    quorums.add(parts.gate().quorum());
                    targets.add(new InsertTarget(parts.replica(),
                            terms.optimize() ? heap.during(() -> parts.merge().apply(parts.rows())) : parts.rows(),
                            load.viewPath(), load.viewVersion(), load.hash()));
                }
            }
        }
        boolean isPlaced = shipment.isPlaced();
        return new Taken(targets, List.copyOf(quorums), () -> {
            Topology topology = storage.topologies().current();
            if (!ShardedBlock.takesRows(topology, topology.ownShard(), isPlaced)) {
                throw new RetriableException("it is being removed from the cluster");
            }
        });
    }

    private TableEngine engineOf(Shipment.Load load) {
        return engines.apply(load.table())
                .orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_TABLE, "Table " + load.name()
                        + " was dropped or detached while rows were being inserted; nothing was inserted anywhere"));
    }

    private static void admit(TableWrite.Parts parts, Shipment.Terms terms) {
        try {
            parts.gate().admit(parts.rows(), terms.limits());
        } catch (UserException e) {
            throw terms.isFromKafka() && PASSING.contains(e.code()) ? new RetriableException(e.describe(), e) : e;
        }
    }

    /**
     * Builds a block with the table's current columns from the columns that the writer sent. If an ALTER has changed the table since the
     * writer planned its insert, the columns are matched by their ids and converted. {@code load} describes the sent columns, and
     * {@code pieces} has their values, one element for each message.
     */
    Block rowsFor(TableEngine table, Shipment.Load load, List<List<Column>> pieces) {
        TableDefinition definition = table.describe();
        Schema stored = definition.storedSchema();
        boolean isSame = Shipment.StoredColumn.of(table.entry(), stored).equals(load.columns());
        List<Field> fields = new ArrayList<>();
        List<Column> columns = new ArrayList<>();
        for (int i = 0; i < load.columns().size(); i++) {
            int at = i;
            Shipment.StoredColumn sent = load.columns().get(at);
            Optional<Field> field = isSame ? Optional.of(stored.field(at))
                    : table.entry().column(sent.id()).map(now -> new Field(now.name(), DataTypes.parse(sent.type())));
            field.ifPresent(found -> {
                fields.add(found);
                columns.add(pieces.size() == 1 ? pieces.getFirst().get(at)
                        : Columns.concat(found.type(), pieces.stream().map(piece -> piece.get(at)).toList()));
            });
        }
        Block rows = new Block(new Schema(fields), columns,
                pieces.stream().mapToInt(piece -> piece.getFirst().rowCount()).sum());
        return isSame ? rows : new TargetColumns(definition, server.zone(), server.contexts()).complete(rows, null);
    }
}
