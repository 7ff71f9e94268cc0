package io.millrace.pipelines.feature;

import io.millrace.database.feature.Feature;
import io.millrace.database.feature.FeatureContext;
import io.millrace.database.feature.FeatureRegistry;
import io.millrace.pipelines.mirror.CreateMirroredDatabase;
import io.millrace.pipelines.mirror.MirrorCommands;
import io.millrace.pipelines.mirror.Mirrors;
import io.millrace.pipelines.state.ClusterPipelines;
import io.millrace.pipelines.topic.TopicFunctions;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.TopicTables;

/** The table functions that look at topics and propose pipelines, mirrors, and {@code system.kafka_pipelines} with its history. */
public final class PipelinesFeature implements Feature {
    @Override
    public void register(FeatureContext node, FeatureRegistry registry) {
        registry.provide(TopicTables.class, new TopicFunctions(node.catalog(), node.tables(), node.services()));
        Mirrors mirrors = new Mirrors(node.catalog(), node.tables(), node.services());
        ClusterPipelines pipelines = new ClusterPipelines(node.facts(), node.tables(), node.services(), mirrors);
        registry.addSystemTables(pipelines.systemTables());
        registry.whenOpen(open -> {
            registry.keep(pipelines.start());
            open.statements().add(MirrorCommands.ACTIONS, new MirrorCommands(mirrors));
            open.statements().addFirst(DdlStatement.CreateDatabase.class, new CreateMirroredDatabase(mirrors));
        });
        registry.whenServing(statements -> registry.keep(mirrors.start(statements)));
    }
}
