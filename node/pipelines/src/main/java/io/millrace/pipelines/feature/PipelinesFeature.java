package io.millrace.pipelines.feature;

import io.millrace.database.feature.Feature;
import io.millrace.database.feature.FeatureContext;
import io.millrace.database.feature.FeatureRegistry;
import io.millrace.pipelines.mirror.CreateMirroredDatabase;
import io.millrace.pipelines.mirror.MirrorCommands;
import io.millrace.pipelines.mirror.Mirrors;
import io.millrace.pipelines.state.ClusterPipelines;
import io.millrace.pipelines.topic.TopicFunctions;
import io.millrace.pipelines.verify.Verifications;
import io.millrace.pipelines.verify.Verifier;
import io.millrace.pipelines.verify.VerifyMirror;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.SystemAction;
import io.millrace.sql.table.TopicTables;
import java.util.Set;

/** The table functions that look at topics and propose pipelines, mirrors, and {@code system.kafka_pipelines} with its history. */
public final class PipelinesFeature implements Feature {
    @Override
    public void register(FeatureContext node, FeatureRegistry registry) {
        registry.provide(TopicTables.class, new TopicFunctions(node.catalog(), node.tables(), node.services()));
        Mirrors mirrors = new Mirrors(node.catalog(), node.tables(), node.services());
        Verifications verifications = new Verifications(node.storage());
        ClusterPipelines pipelines = new ClusterPipelines(node.facts(), node.tables(), node.services(), mirrors,
                verifications);
        registry.addSystemTables(pipelines.systemTables());
        registry.whenOpen(open -> {
            registry.keep(pipelines.start());
            open.statements().add(MirrorCommands.ACTIONS, new MirrorCommands(mirrors));
            open.statements().add(Set.of(SystemAction.VERIFY_MIRROR), new VerifyMirror(mirrors, verifications));
            open.statements().addFirst(DdlStatement.CreateDatabase.class, new CreateMirroredDatabase(mirrors));
        });
        registry.whenServing(statements -> {
            registry.keep(mirrors.start(statements));
            registry.keep(Verifier.start(mirrors.node(), verifications, node.resources(), node.meters()));
        });
    }
}
