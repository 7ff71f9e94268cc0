package io.millrace.database.feature;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.meter.Meters;
import io.millrace.database.cut.Cuts;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.system.NodeFacts;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.storage.cut.NodeCuts;
import java.util.function.Supplier;

/** What a feature builds its objects from. It is only for {@link Feature#register}; those objects take only the services that they use. */
public record FeatureContext(LiveTables tables, TableServices services, Supplier<Catalog> catalog,
        CurrentCatalog currentCatalog, NodeFacts facts,
        QueryResources resources, Cuts cuts, NodeCuts heldCuts, Meters meters) {
    public StorageServices storage() {
        return services.storage();
    }
}
