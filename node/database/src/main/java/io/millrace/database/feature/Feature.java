package io.millrace.database.feature;

import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.engine.TableEngines;
import java.util.Map;

/** An optional module of a node. The server has the list of all features. */
public interface Feature {
    /** The feature's table engines. Called first, because tables cannot be created without them. */
    default Map<TableKind, TableEngines.Factory> engines() {
        return Map.of();
    }

    /** Called once for each start of the node, on the thread {@code startup}, before the first table is opened. */
    void register(FeatureContext node, FeatureRegistry registry);
}
