package io.millrace.lake.feature;

import io.millrace.catalog.definition.TableKind;
import io.millrace.database.feature.Feature;
import io.millrace.database.feature.FeatureContext;
import io.millrace.database.feature.FeatureRegistry;
import io.millrace.database.table.engine.TableEngines;
import io.millrace.lake.iceberg.IcebergTables;
import io.millrace.lake.table.IcebergEngine;
import java.util.Map;

/** The engines IcebergS3 and IcebergLocal. */
public final class LakeFeature implements Feature {
    public LakeFeature() {
        IcebergTables.initializeLibrary();
    }

    @Override
    public Map<TableKind, TableEngines.Factory> engines() {
        return Map.of(TableKind.ICEBERG, IcebergEngine::new);
    }

    @Override
    public void register(FeatureContext node, FeatureRegistry registry) {
        registry.addDdlHook(new LakeStatements(node.tables(), node.services()));
    }
}
