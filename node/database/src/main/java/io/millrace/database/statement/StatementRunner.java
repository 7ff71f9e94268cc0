package io.millrace.database.statement;

import io.millrace.catalog.access.Principals;
import io.millrace.catalog.access.Profiles;
import io.millrace.catalog.ddl.CatalogHolder;
import io.millrace.catalog.definer.Invoker;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.zkrecovery.RescueMode;
import io.millrace.database.activity.Activity;
import io.millrace.database.activity.TrackedQuery;
import io.millrace.database.audit.AuditTrail;
import io.millrace.database.limit.Exemptions;
import io.millrace.database.limit.SessionCounts;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.session.ClientFacts;
import io.millrace.database.session.DatabaseConfig;
import io.millrace.database.session.QueryProgress;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.QueryService;
import io.millrace.database.statement.need.RequestScope;
import io.millrace.database.statement.need.StatementNeeds;
import io.millrace.database.table.CurrentReplicas;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.asyncinsert.AsyncInserts;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.ParsedStatement;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.ToTimeCalls;
import io.millrace.sql.table.ProfileLimits;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The path that every statement takes: merge its settings, parse it, check its principal, and hand it to its {@link StatementTask}.
 * Thread-safe; each call runs on the caller's thread.
 */
public final class StatementRunner implements QueryService {
    /** Longer data of an INSERT are inserted as they come, block by block. */
    private static final int MAX_HELD_BYTES = 4 << 20;

    private final Supplier<DatabaseConfig> config;
    private final StatementTasks tasks;
    private final CatalogHolder catalog;
    private final LiveTables tables;
    private final RescueMode rescue;
    private final AsyncInserts asyncInserts;
    private final QueryResources resources;
    private final Activity activity;
    private final AuditTrail audit;
    private final QueryMeters meters;
    private final SessionCounts sessions = new SessionCounts();
    private final Instant startedAt = Instant.now();

    public StatementRunner(Supplier<DatabaseConfig> config, StatementTasks tasks, CatalogHolder catalog,
            LiveTables tables, RescueMode rescue, AsyncInserts asyncInserts, QueryResources resources,
            Activity activity,
            AuditTrail audit, Meters meters) {
        this.config = config;
        this.tasks = tasks;
        this.catalog = catalog;
        this.tables = tables;
        this.rescue = rescue;
        this.asyncInserts = asyncInserts;
        this.resources = resources;
        this.activity = activity;
        this.audit = audit;
        this.meters = new QueryMeters(meters);
        meters.gauge("ClickHouseMetrics_Query", "Running statements.", activity::runningCount);
        activity.idleLimits().note(config.get().profile());
        Profiles profiles = tables.principals().profiles();
        profiles.configured()
                .byName()
                .keySet()
                .forEach(name -> activity.idleLimits().note(profiles.named(name).values()));
    }

    @Override
    public QueryResult execute(QueryRequest request) {
        StatementLife life = lifeOf(request);
        QueryResult result;
        try {
            result = execute(request, life);
        } catch (RuntimeException | Error e) {
            life.end(QueryProgress.NONE, e);
            throw e;
        }
        life.endWith(result);
        return result;
    }

    private StatementLife lifeOf(QueryRequest request) {
        return new StatementLife(meters.newStatement(), activity.track(request), new AuditedStatement(audit, request));
    }

    private QueryResult execute(QueryRequest request, StatementLife life) {
        Principals principals = tables.principals();
        Principal admitted = principals.admit(request.principal());
        ClientFacts client = request.session().client();
        DatabaseConfig node = config.get();
        if (client.door() != ClientFacts.Interface.LOCAL) { // a forwarded statement was counted on the node that received it
            life.chargeTo(activity.quotas().open(principals::directory, admitted, client, node.zone()));
        }
        StatementSettings merged = new StatementSettings(principals.profiles(), admitted, request.session().settings());
        SentStatement text = read(request, merged, life);
        ParsedStatement parsed = text.parsed();
        SettingValues settings = merged.values();
        if (client.door() == ClientFacts.Interface.HTTP && !Exemptions.makesRoom(parsed.statement(), settings)) {
            life.occupy(sessions.take(admitted));
        }
        Principal principal = merged.principal();
        if (StatementNeeds.isWrite(parsed.statement())) {
            principal.requireWrite();
        }
        SyntaxLimits.check(parsed.statement(), settings);
        activity.idleLimits().note(settings);
        QueryContext context = context(request, node, principal, settings, merged.limits());
        merged.noticeUnknown(context);
        life.tracked().settings(RowsResult.settingsOf(context));
        life.begin(parsed.statement(), context);
        request.link().started(context);
        return context.allowance()
                .during(() -> run(
                        new StatementCall(context, request.session(), request.link(), text, request.guard())));
    }

    private QueryResult run(StatementCall call) {
        QueryContext context = call.context();
        Statement parsed = ToTimeCalls.renamed(call.text().parsed().statement(),
                context.settings().get(QuerySettings.USE_LEGACY_TO_TIME));
        Statement statement = parsed instanceof DdlStatement ddl ? context.userFunctions().expand(ddl) : parsed;
        StatementNeeds.check(statement, new RequestScope(context, catalog.catalog(), tables::collections));
        StatementSettings.requireAllowed(statement, context);
        RescueRule.check(statement, rescue, context);
        showAnsweredInserts(statement, context);
        context.usage().waitForKafkaWith(tables.kafkaWaits().of(context)::await);
        context.usage()
                .checkReplicasWith(new CurrentReplicas(tables.services().storage(), tables.reads().currentNames(),
                        context.principal())::require);
        return Invoker.during(context.principal(), () -> tasks.run(statement, call));
    }

    /** Makes a statement see the asynchronous inserts that were answered before it. */
    private void showAnsweredInserts(Statement statement, QueryContext context) {
        // An INSERT with data may join the same batch, so it decides by itself.
        boolean hasData = statement instanceof Statement.Insert insert
                && insert.source() instanceof Statement.InsertSource.InlineData;
        if (hasData || !asyncInserts.hasEarlyAnswers()) {
            return;
        }
        if (statement instanceof DdlStatement) {
            asyncInserts.flushBeforeDdl();
        } else {
            context.usage()
                    .beforeFirstUse(name -> catalog.catalog().attached(name).ifPresent(asyncInserts::flushAnswered));
        }
    }

    @Override
    public void reportRefused(QueryRequest request, UserException reason) {
        lifeOf(request).end(QueryProgress.NONE, reason);
    }

    @Override
    public Place connect(Principal principal) {
        return sessions.take(tables.principals().resolve(principal));
    }

    @Override
    public Allowance newAllowance() {
        return resources.newAllowance(SettingValues.DEFAULTS);
    }

    @Override
    public Principals principals() {
        return tables.principals();
    }

    @Override
    public boolean lacksDatabase(String name) {
        return !tables.databaseExists(name);
    }

    @Override
    public boolean kill(String queryId) {
        Optional<Activity.RunningQuery> query = activity.find(queryId);
        query.ifPresent(running -> running.context().cancel());
        return query.isPresent();
    }

    /** Parses the text, and merges the settings of the request and of the text. */
    private SentStatement read(QueryRequest request, StatementSettings settings, StatementLife life) {
        // The text is read first, so that the log has a statement whose request is refused.
        SentStatement text = read(request, settings.heldWith(request.settings()), life.tracked());
        life.parsed(text.parsed());
        try {
            var _ = settings.change(request.settings());
            settings.read(text.parsed(), !request.session().isOfOtherNode());
            return text;
        } finally {
            // If a setting is wrong, the log shows the settings that came before it.
            life.tracked().settings(settings.values());
        }
    }

    private SentStatement read(QueryRequest request, SettingValues settings, TrackedQuery tracked) {
        try (Allowance parsing = resources.newAllowance(settings)) {
            return parsing.during(() -> SentStatement.read(request.text(), MAX_HELD_BYTES,
                    settings.get(QuerySettings.MAX_QUERY_SIZE), request.parameters(),
                    sent -> tracked.received(sent, settings)));
        }
    }

    private QueryContext context(QueryRequest request, DatabaseConfig node, Principal principal, SettingValues settings,
            ProfileLimits limits) {
        String zone = settings.text(FormatSetting.SESSION_TIMEZONE);
        return resources.newContext(principal, settings)
                .now(Instant.now())
                .serverZone(zone.isEmpty() ? node.zone() : ZoneId.of(zone))
                .nodeZone(node.zone())
                .currentDatabase(request.session().database())
                .hostName(node.nodeName())
                .queryId(request.queryId())
                .uptimeSeconds(Duration.between(startedAt, Instant.now()).toSeconds())
                .parameters(request.parameters())
                .temporaryTables(request.temporaryTables())
                .macros(node.macros())
                .userFunctions(catalog.catalog().functions())
                .profileLimits(limits)
                .build()
                .useDictionaries(tables);
    }
}
