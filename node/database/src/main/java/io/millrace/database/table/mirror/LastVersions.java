package io.millrace.database.table.mirror;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.database.session.TemporaryTable;
import io.millrace.database.system.TextRows;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.distributed.ReplicaCatchUp;
import io.millrace.formats.debezium.SourceHistory;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.sql.access.Principal;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableOpener;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Gives the rows of one mirror's Kafka table the values that they leave out. Any thread.
 *
 * @param key of the mirror
 */
public record LastVersions(TableEntry queue, List<String> key, Supplier<Catalog> catalog, TableResolver tables,
        TableServices services) {
    private static final String KEYS = "_cdc_keys";

    /** Empty unless the table is that of a mirror with a key. */
    public static Optional<LastVersions> of(TableEntry queue, KafkaTableSettings settings, Supplier<Catalog> catalog,
            TableResolver tables, TableServices services) {
        return settings.reading()
                .debezium()
                .history()
                .map(SourceHistory::key)
                .filter(key -> !key.isEmpty())
                .map(key -> new LastVersions(queue, key, catalog, tables, services));
    }

    /** For dead letters, which cannot wait: such rows stay incomplete. */
    public Block complete(Block rows, Allowance allowance) {
        return complete(rows, allowance::hold, allowance).rows();
    }

    /** @param checkBytes is told how many bytes it has read or made, and throws if that is too much */
    OmittedValues.Completed complete(Block rows, LongConsumer checkBytes) {
        try (Allowance allowance = Allowance.unlimited()) {
            return complete(rows, checkBytes, allowance);
        }
    }

    private OmittedValues.Completed complete(Block rows, LongConsumer checkBytes, Allowance allowance) {
        OmittedValues omitted = new OmittedValues(rows, key);
        if (omitted.isEmpty()) {
            return new OmittedValues.Completed(rows, 0, new BitSet());
        }
        List<Block> stored = read(omitted.keys(), omitted.wanted(), checkBytes, allowance); // step 1
        long readBytes = stored.stream().mapToLong(Block::sizeBytes).sum();
        return omitted.complete(stored, bytes -> checkBytes.accept(2 * readBytes + bytes)); // step 2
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
            // A Distributed table does so by itself, but only if there are several shards.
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

    /** The view may leave a column out of the table. */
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
