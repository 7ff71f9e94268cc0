package io.millrace.server.table.engine;

import io.millrace.server.catalog.TableEntry;
import io.millrace.server.table.definition.Definitions;
import io.millrace.server.table.definition.TableServices;
import io.millrace.server.table.kafka.KafkaDefinition;
import io.millrace.server.table.mergetree.AddedColumns;
import io.millrace.server.table.mergetree.MergeTreeDefinition;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.storage.replica.ReplicaSpec;
import io.millrace.values.type.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Makes what runs of what the catalog says of a table. Without a state of its own. */
public final class TableOpener {
    private final TableServices services;
    private final TableResolver resolver;

    /** @param resolver where views find their tables */
    public TableOpener(TableServices services, TableResolver resolver) {
        this.services = services;
        this.resolver = resolver;
    }

    /** @param previous the table under its earlier entry, whose runtime is kept; null to start one */
    public LiveTable open(TableEntry entry, @Nullable LiveTable previous) {
        return switch (entry.kind()) {
            case MERGE_TREE -> mergeTree(entry, (MergeTreeTable) previous);
            case MEMORY -> new MemoryTable(entry, Definitions.of(entry, List.of()),
                    previous instanceof MemoryTable m ? m.rows() : new MemoryTable.Rows());
            case KAFKA -> KafkaTable.of(entry,
                    KafkaDefinition.of(entry, services.macros(), services.kafkaDefaults()), services);
            case NULL, MATERIALIZED_VIEW -> new PlainTable(entry, Definitions.of(entry, List.of()));
            case VIEW -> new ViewTable(entry, query -> viewDefinition(entry, query));
            case UNREADABLE -> {
                entry.requireReadable();
                throw new IllegalStateException("readable: " + entry);
            }
        };
    }

    private MergeTreeTable mergeTree(TableEntry entry, @Nullable MergeTreeTable previous) {
        MergeTreeDefinition meaning = MergeTreeDefinition.of(entry, services.macros());
        var replica = previous != null
                ? previous.replica()
                : services.replicas()
                        .open(new ReplicaSpec(entry.uuid(), meaning.path(), meaning.replica(), meaning.layout(),
                                SqlText.format(entry.create())));
        if (previous != null) {
            replica.updateLayout(meaning.layout());
        }
        return new MergeTreeTable(entry, meaning, mergeTreeDefinition(entry, meaning), replica,
                new AddedColumns(entry, meaning.layout(), services.contexts()));
    }

    public static TableDefinition mergeTreeDefinition(TableEntry entry, MergeTreeDefinition meaning) {
        return Definitions.of(entry, List.of(), meaning.sortingKey(), meaning.primaryKey(), meaning.partitionKey());
    }

    private TableDefinition viewDefinition(TableEntry view, Query query) {
        Schema schema = SelectExecutor.describe(query, services.contexts().get(), resolver);
        TableDefinition shape = Definitions.of(view, List.of());
        return new TableDefinition(shape.database(), shape.name(), shape.uuid(), shape.engine(),
                schema.fields().stream().map(f -> ColumnDefinition.plain(f.name(), f.type())).toList(), List.of(),
                List.of(),
                List.of(), null);
    }
}
