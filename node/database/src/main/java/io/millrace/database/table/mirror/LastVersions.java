package io.millrace.database.table.mirror;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.database.session.TemporaryTable;
import io.millrace.database.system.TextRows;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.distributed.ReplicaCatchUp;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.sql.access.Principal;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableOpener;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Fills in the values that Debezium has left out of its change events, such as a large value that an update did not touch. Each value is
 * looked up in the previous version of its row in the mirror, which is the table that copies the source table. Thread-safe.
 *
 * @param queue the mirror's Kafka table
 * @param key the columns of the mirror's key, by which the previous versions are found
 * @param hasSeveralTables whether several source tables may have the same keys
 * @param formats those with which the Kafka table decodes
 */
public record LastVersions(TableEntry queue, List<String> key, boolean hasSeveralTables, FormatSettings formats,
        Supplier<Catalog> catalog, TableResolver tables,
        TableServices services) {
    private static final String KEYS = "_cdc_keys";
    /** Debezium adds this column to the key when it routes several tables to one topic. */
    private static final String TABLE_IN_KEY = "__dbz__physicalTableIdentifier";

    /**
    * A block as the views must get it.
    *
    * @param waiting see {@link OmittedValues.Completed}
    * @param overwriting the changes that would replace a row of another source table
    */
    record Checked(Block rows, long addedBytes, BitSet waiting, BitSet overwriting) {}

    /**
     * Returns the object that fills in the values which Debezium left out of a Kafka table's messages. The result is empty unless the Kafka
     * table feeds a copy of a source table (a mirror) that has a key, since the values are looked up there by key.
     */
    public static Optional<LastVersions> of(TableEntry queue, KafkaTableSettings settings, Supplier<Catalog> catalog,
            TableResolver tables, TableServices services) {
        return settings.reading()
                .debezium()
                .history()
                .filter(history -> !history.key().isEmpty())
                .map(history -> new LastVersions(queue, history.key(),
                        history.noted().hasSeveralTables() && !history.key().contains(TABLE_IN_KEY),
                        services.server().formats().with(settings.formatSettings()), catalog, tables, services));
    }

    /**
     * Fills in the values that Debezium left out of failed messages (dead letters) that are being processed again. A row that has got a new
     * key takes its values from the delete of its old key, which may be in another topic partition. This method cannot wait for that
     * delete, so such a row is returned incomplete if the delete has not arrived.
     */
    public Block complete(Block rows, Allowance allowance) {
        Checked checked = complete(rows, allowance::hold, allowance);
        if (!checked.overwriting().isEmpty()) {
            throw LookupSink.overwritingError();
        }
        return checked.rows();
    }

    /**
     * Fills in the values that Debezium left out of a block that a consumer has read, from the previous versions of the rows. The result
     * also names the rows that must wait: they have got a new key, and the delete of the old key has not arrived from its topic partition.
     *
     * @param checkBytes is called with the number of bytes that the look-up has read or built so far, and throws if that is too much memory
     */
    Checked complete(Block rows, LongConsumer checkBytes) {
        try (Allowance allowance = Allowance.unlimited()) {
            return complete(rows, checkBytes, allowance);
        }
    }

    private Checked complete(Block rows, LongConsumer checkBytes, Allowance allowance) {
        OmittedValues.Completed completed = withOmitted(rows, checkBytes, allowance);
        KeyConflicts conflicts = new KeyConflicts(rows, key, hasSeveralTables, this::isStoredAsSent, formats);
        if (!conflicts.isEmpty()) {
            // Step 4: compare the changes with the versions that they replace.
            conflicts.judge(
                    read(conflicts.keys(), conflicts.wanted(),
                            bytes -> checkBytes.accept(2 * bytes + completed.addedBytes()), allowance),
                    completed.rows());
        }
        return new Checked(conflicts.applied(completed.rows()), completed.addedBytes(), completed.waiting(),
                conflicts.overwriting());
    }

    private boolean isStoredAsSent(Field column) {
        return MirrorTables.require(queue, catalog.get())
                .target()
                .column(column.name())
                .filter(stored -> TypeTraits.plain(stored.type()).equals(TypeTraits.plain(column.type())))
                .isPresent();
    }

    private OmittedValues.Completed withOmitted(Block rows, LongConsumer checkBytes, Allowance allowance) {
        OmittedValues omitted = new OmittedValues(rows, key);
        if (omitted.isEmpty()) {
            return new OmittedValues.Completed(rows, 0, new BitSet());
        }
        // Step 1: read the stored versions of the rows that lack values.
        List<Block> stored = read(omitted.keys(), omitted.wanted(), checkBytes, allowance);
        long readBytes = stored.stream().mapToLong(Block::sizeBytes).sum();
        // Step 2: take each missing value from the previous version of its row.
        return omitted.complete(stored, bytes -> checkBytes.accept(2 * readBytes + bytes));
    }

    private List<Block> read(Block keys, Schema wanted, LongConsumer checkBytes, Allowance allowance) {
        MirrorTables mirror = MirrorTables.require(queue, catalog.get());
        List<Block> blocks = new ArrayList<>();
        try (TemporaryTable keyTable = TemporaryTable.external(KEYS, keys.schema(), Allowance.unlimited())) {
            keyTable.add(keys);
            QueryContext context = services.server()
                    .contextOf(mirror.view())
                    .forTask(queue.database(), allowance, Map.of(KEYS, keyTable));
            mirror.requireUnfiltered(context.principal());
            // The local replica must have all committed rows before it is read. A Distributed table waits for that by itself, but only if
            // there are several shards.
            ReplicaCatchUp.await(new TableOpener(tables, Principal.NODE).open(mirror.local().name())
                    .orElseThrow(() -> new RetriableException("table " + mirror.local().name() + " is detached")),
                    services.storage());
            try (SelectResult result = SelectExecutor.execute(TextRows.parse(query(mirror.target(), wanted)), context,
                    tables)) {
                long bytes = 0;
                for (Block block = result.next(); block != null; block = result.next()) {
                    bytes += block.sizeBytes();
                    checkBytes.accept(bytes);
                    blocks.add(
                            new Block(wanted, block.columns().stream().map(Columns::full).toList(), block.rowCount()));
                }
            }
        }
        return blocks;
    }

    /**
     * Returns the SELECT that reads all stored versions of the wanted keys. The materialized view that fills the target table may leave a
     * column out of it, and the query gives the type's default for such a column.
     */
    private String query(TableEntry target, Schema wanted) {
        return wanted.fields()
                .stream()
                .map(field -> target.column(field.name()).isPresent()
                        ? "CAST(" + SqlText.identifier(field.name()) + ", " + SqlText.string(field.type().text()) + ")"
                        : "defaultValueOfTypeName(" + SqlText.string(field.type().text()) + ")")
                .collect(Collectors.joining(", ", "SELECT ", " FROM " + SqlText.name(target.name())))
                + key.stream().map(SqlText::identifier).collect(Collectors.joining(", ", " WHERE (", ") IN "))
                + "(SELECT * FROM " + KEYS + ")" + MirrorTables.ALL_ROWS + ", final = 0";
    }
}
