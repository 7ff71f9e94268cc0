package io.millrace.incremental.feature;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.ddl.DdlService;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.database.feature.Feature;
import io.millrace.database.feature.FeatureContext;
import io.millrace.database.feature.FeatureRegistry;
import io.millrace.database.refresh.IncrementalRounds;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.system.RefreshStatus;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.incremental.round.RoundServices;
import io.millrace.incremental.round.ViewRound;
import io.millrace.incremental.statement.CreateIncrementalView;
import io.millrace.incremental.statement.RoundExplanation;
import io.millrace.incremental.statement.ViewChecks;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Adds {@code REFRESH … INCREMENTAL} to a node: views that stay equal to their query while rows are inserted, replaced and deleted. */
public final class IncrementalFeature implements Feature {

    private static final Duration DDL_TIMEOUT = Duration.ofSeconds(30);

    @Override
    public void register(FeatureContext node, FeatureRegistry registry) {
        register(node.tables(), node.currentCatalog(), node.resources(), node.facts()::viewRefreshes, registry);
    }

    /** Registers the feature with a node that is put together without a {@link FeatureContext}, as the nodes of the simulation tests are. */
    public static void register(LiveTables tables, CurrentCatalog catalog, QueryResources resources,
            Supplier<List<RefreshStatus>> statuses, FeatureRegistry registry) {
        AtomicReference<@Nullable DdlService> ddl = new AtomicReference<>();
        RoundServices services = new RoundServices(tables, catalog.applied(), sql -> {
            DdlService open = Optional.ofNullable(ddl.get())
                    .orElseThrow(() -> new RetriableException("this node is starting"));
            var _ = open.execute((DdlStatement) SqlParser.parse(sql).statement(), Catalog.DEFAULT_DATABASE, DDL_TIMEOUT,
                    _ -> List.of());
        });
        registry.provide(IncrementalRounds.class, call -> new ViewRound(services, call).run());
        registry.addDdlHook(new ViewChecks(tables, catalog.applied(), resources));
        registry.whenOpen(open -> {
            ddl.set(open.ddl().ddl());
            open.statements()
                    .addFirst(DdlStatement.CreateMaterializedView.class,
                            new CreateIncrementalView(tables, catalog.applied(), open.statements()));
            open.statements().addFirst(Statement.Explain.class, new RoundExplanation(tables, catalog.applied()));
            StorageServices storage = tables.services().storage();
            registry.keep(storage.context()
                    .loops()
                    .create(LoopSpec
                            .of("view-cursors", "releasing the cursors of stopped views", OnFailure.RETRY,
                                    CursorRelease.INTERVAL)
                            .light(),
                            new CursorRelease(storage, catalog, statuses))
                    .start());
        });
    }
}
