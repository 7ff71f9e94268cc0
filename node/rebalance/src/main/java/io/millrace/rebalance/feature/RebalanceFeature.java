package io.millrace.rebalance.feature;

import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.meter.Meters;
import io.millrace.database.feature.Feature;
import io.millrace.database.feature.FeatureContext;
import io.millrace.database.feature.FeatureRegistry;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.table.LiveTables;
import io.millrace.rebalance.move.LiveMoves;
import io.millrace.rebalance.run.RebalanceWork;
import io.millrace.rebalance.run.Rebalancer;
import io.millrace.sql.syntax.SystemAction;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** Moves rows between shards when shards are added or removed. */
public final class RebalanceFeature implements Feature {
    @Override
    public void register(FeatureContext node, FeatureRegistry registry) {
        register(node.tables(), node.catalog(), node.resources(), node.meters(), registry);
    }

    /** For the simulation, which has no whole node. */
    public static void register(LiveTables tables, Supplier<Catalog> catalog, QueryResources resources, Meters meters,
            FeatureRegistry registry) {
        LiveMoves moves = new LiveMoves(tables, tables.services());
        moves.serve();
        new RebalanceWork(tables, tables.services(), catalog, resources, moves).serve();
        Rebalancer rebalancer = new Rebalancer(tables.services(), catalog, meters);
        registry.provide(Rebalancer.class, rebalancer);
        registry.addSystemTables(List.of(RebalanceTable.of(rebalancer)));
        registry.whenOpen(open -> {
            RebalanceStatements statements = new RebalanceStatements(rebalancer);
            open.statements().add(Set.of(SystemAction.START_SHARD_REBALANCE), statements::start);
            open.statements().add(Set.of(SystemAction.STOP_SHARD_REBALANCE), (_, call) -> statements.stop(call));
            registry.keep(rebalancer).follow();
        });
    }
}
