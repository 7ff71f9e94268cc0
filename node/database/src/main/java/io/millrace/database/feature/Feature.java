package io.millrace.database.feature;

import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.engine.TableEngines;
import java.util.Map;

/** Something that a node can do without. The server has the list of all. */
public interface Feature {
    /** Asked before anything else, because tables cannot be made without them. */
    default Map<TableKind, TableEngines.Factory> engines() {
        return Map.of();
    }

    /** Called once for each start of the node, on the thread {@code startup}, before the first table is opened. */
    void register(FeatureContext node, FeatureRegistry registry);
}
