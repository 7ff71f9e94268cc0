package io.millrace.server.main;

import io.millrace.backup.feature.BackupFeature;
import io.millrace.database.feature.Feature;
import io.millrace.folders.feature.FoldersFeature;
import io.millrace.incremental.feature.IncrementalFeature;
import io.millrace.jobs.feature.JobsFeature;
import io.millrace.lake.feature.LakeFeature;
import io.millrace.pipelines.feature.PipelinesFeature;
import io.millrace.rebalance.feature.RebalanceFeature;
import io.millrace.server.config.ConfigInForce;
import io.millrace.server.warmup.WarmUpFeature;
import java.util.List;

/** The features that a node has. Each of them can be taken off this list. */
final class NodeFeatures {
    private NodeFeatures() {}

    static List<Feature> all(ConfigInForce config) {
        return List.of(new LakeFeature(), new PipelinesFeature(), new RebalanceFeature(), new JobsFeature(),
                new IncrementalFeature(), new FoldersFeature(),
                new WarmUpFeature(),
                new BackupFeature(() -> config.get().backups(), () -> config.get().schedule()));
    }
}
