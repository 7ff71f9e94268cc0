package io.millrace.database.table.engine;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.sql.table.TableResolver;
import java.util.Map;

/**
 * Makes the engine of a table.
 *
 * @param ofFeatures the engines that the node's features bring
 */
public record TableEngines(Map<TableKind, Factory> ofFeatures) {
    public static final TableEngines BUILT_IN = new TableEngines(Map.of());

    /** Must not fail. */
    @FunctionalInterface
    public interface Factory {
        TableEngine create(TableEntry entry, TableServices services);
    }

    public TableEngines {
        ofFeatures = Map.copyOf(ofFeatures);
    }

    /**
     * Never fails, so that a table with a wrong definition can be dropped.
     *
     * @param resolver where views find their tables
     */
    public TableEngine of(TableEntry entry, TableServices services, TableResolver resolver) {
        ServerDefaults server = services.server();
        StorageServices storage = services.storage();
        return switch (entry.kind()) {
            case MERGE_TREE -> new MergeTreeEngine(entry, server, storage);
            case MEMORY -> new MemoryEngine(entry, server);
            case FILE -> new FileEngine(entry, server);
            case LOG, SET, JOIN, KEY_VALUE -> new BackedEngine(entry, server, storage, resolver);
            case DICTIONARY -> new DictionaryEngine(entry, server, storage, resolver);
            case KEEPER_MAP -> new KeeperMapEngine(entry, server, storage);
            case REDIS -> new RedisEngine(entry, server, storage.ticker());
            case BUFFER, DISTRIBUTED -> new ForwardingEngine(entry, server, resolver);
            case MERGE -> new MergeEngine(entry, server);
            case NULL -> new NullEngine(entry, server);
            case KAFKA -> new KafkaEngine(entry, services);
            case ICEBERG -> ofFeatures.getOrDefault(entry.kind(), (table, _) -> new DisabledEngine(table))
                    .create(entry, services);
            case VIEW -> new ViewEngine(entry, server, resolver);
            case MATERIALIZED_VIEW -> new MaterializedViewEngine(entry, server, resolver);
            case UNREADABLE -> new UnreadableEngine(entry, server, storage);
        };
    }
}
