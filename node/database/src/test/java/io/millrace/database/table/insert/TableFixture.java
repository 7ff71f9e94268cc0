package io.millrace.database.table.insert;

import io.millrace.catalog.definer.Definers;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.meter.Meters;
import io.millrace.database.table.definition.KafkaServices;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.engine.TableEngines;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.call.NodeCalls;
import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.LongColumnBuilder;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.number.NumberType;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/** The tables of a catalog, live without a node; blocks of UInt64 columns. */
public final class TableFixture implements TableResolver {
    public static final ZoneId ZONE = ZoneOffset.UTC;
    public static final Supplier<QueryContext> CONTEXTS = () -> QueryContext.builder(Principal.NODE)
            .serverZone(ZONE)
            .build();

    /** Enough for engines that are not opened. */
    private static final TableServices SERVICES = new TableServices(
            new ServerDefaults(CONTEXTS, ZONE, null, Path.of("user_files")),
            new StorageServices(null, null, null, null, new Macros(Map.of()), NodeCalls.alone("n1"), null, () -> true),
            new KafkaServices(null, new KafkaTableSettings.SessionDefaults(false, Duration.ofSeconds(1),
                    Duration.ofSeconds(1), 1000, 1000), 100, null, Meters.NONE));

    private final Catalog catalog;
    private final Map<UUID, TableEngine> tables = new HashMap<>();

    public TableFixture(Catalog catalog) {
        this.catalog = catalog;
    }

    TableEngine live(TableEntry entry) {
        return tables.computeIfAbsent(entry.uuid(), id -> TableEngines.BUILT_IN.of(entry, SERVICES, this));
    }

    InsertPlan plan(String table) {
        return new InsertPlanner(catalog, this::live, this, ZONE, CONTEXTS, Definers.NONE)
                .plan(catalog.require(QualifiedName.of("default", table)));
    }

    @Override
    public Optional<TableSource> table(String database, String name) {
        return catalog.attached(QualifiedName.of(database, name)).map(entry -> live(entry).rows());
    }

    @Override
    public boolean databaseExists(String database) {
        return catalog.database(database).isPresent();
    }

    /** One row. */
    public static Block row(Map<String, Long> values) {
        List<Field> fields = new ArrayList<>();
        List<Column> columns = new ArrayList<>();
        values.forEach((name, value) -> {
            fields.add(new Field(name, NumberType.UINT64));
            columns.add(column(value));
        });
        return new Block(new Schema(fields), columns, 1);
    }

    static Column column(long... values) {
        LongColumnBuilder builder = new LongColumnBuilder(values.length);
        for (long value : values) {
            builder.append(value);
        }
        return builder.build();
    }

    /** A value of a UInt64 column. */
    static long value(Block block, String column, int row) {
        Column full = block.column(column).gather(new int[] {row}, 1);
        return ((LongColumn) full).valueAt(0);
    }

    public static TableEngine closedEngine(TableEntry entry) {
        return TableEngines.BUILT_IN.of(entry, SERVICES, new TableFixture(Catalog.EMPTY));
    }
}
