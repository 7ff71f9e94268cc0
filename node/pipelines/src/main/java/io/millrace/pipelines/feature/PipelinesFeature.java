package io.millrace.pipelines.feature;

import io.millrace.coordination.member.ClusterLevel;
import io.millrace.coordination.member.RecentLevel;
import io.millrace.database.feature.Feature;
import io.millrace.database.feature.FeatureContext;
import io.millrace.database.feature.FeatureRegistry;
import io.millrace.pipelines.state.ClusterPipelines;
import io.millrace.pipelines.topic.TopicFunctions;
import io.millrace.sql.table.TopicTables;
import io.millrace.storage.replica.ReplicaContext;

/** The table functions that look at topics and propose pipelines, and {@code system.kafka_pipelines} with its history. */
public final class PipelinesFeature implements Feature {
    @Override
    public void register(FeatureContext node, FeatureRegistry registry) {
        ReplicaContext context = node.storage().context();
        registry.provide(TopicTables.class, new TopicFunctions(node.catalog(), node.tables(), node.services(),
                new RecentLevel(new ClusterLevel(context.znodes()), context.ticker())));
        ClusterPipelines pipelines = new ClusterPipelines(node.facts(), node.tables(), node.services());
        registry.addSystemTables(pipelines.systemTables());
        registry.whenOpen(_ -> registry.keep(pipelines.start()));
    }
}
