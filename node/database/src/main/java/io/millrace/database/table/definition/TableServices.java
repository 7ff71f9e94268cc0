package io.millrace.database.table.definition;

import io.millrace.catalog.definition.Catalog;
import io.millrace.sql.table.QueryContext;
import java.util.function.Supplier;

/** All that an engine of any kind may need of the node. Only code that makes engines takes it; other code takes just what it uses. */
public record TableServices(ServerDefaults server, StorageServices storage, KafkaServices kafka) {

    public Supplier<QueryContext> contexts() {
        return server.contexts();
    }

    /** For checking tables against a catalog that is not in force yet. */
    public TableServices under(Catalog catalog) {
        return new TableServices(server, storage, new KafkaServices(kafka.setup().under(catalog), kafka.defaults(),
                kafka.maxPartitions(), kafka.ledgers(), kafka.meters()));
    }
}
