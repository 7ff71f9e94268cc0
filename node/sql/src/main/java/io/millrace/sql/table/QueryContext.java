package io.millrace.sql.table;

import io.millrace.sql.access.Principal;
import io.millrace.sql.access.Rights;
import io.millrace.sql.function.FunctionContext;
import io.millrace.sql.function.FunctionRegistry;
import io.millrace.sql.function.ValueSettings;
import io.millrace.sql.function.builtin.BuiltInFunctions;
import io.millrace.sql.settings.Profile;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * One query's context. Built by the port or the consumer that runs the query; read by its thread. {@link #cancel} and the counters may be
 * used from any thread.
 */
public final class QueryContext implements FunctionContext {
    private final Builder made;
    private final Instant now;
    private final SettingValues settings;
    /** The query that this one is a part of, with settings of its own; null at the top. */
    private final @Nullable QueryContext whole;
    private final boolean hasGuards;
    private final Acting acting;
    private final boolean isForStoredKeys;
    private final LongAdder readRows = new LongAdder();
    private final LongAdder readBytes = new LongAdder();

    private QueryContext(Builder made, SettingValues settings, @Nullable QueryContext whole, Instant now,
            boolean hasGuards, Acting acting) {
        this(made, settings, whole, now, hasGuards, acting, whole != null && whole.isForStoredKeys);
    }

    private QueryContext(Builder made, SettingValues settings, @Nullable QueryContext whole, Instant now,
            boolean hasGuards, Acting acting, boolean isForStoredKeys) {
        this.isForStoredKeys = isForStoredKeys;
        this.acting = acting;
        this.hasGuards = hasGuards;
        this.now = now;
        this.made = made;
        this.settings = settings;
        this.whole = whole;
    }

    /** The context of a subquery with a SETTINGS clause. What it reads counts here too. */
    public QueryContext withSettings(SettingValues changed) {
        // A definer's constraints must not stop ingestion, and a reader's must not change what a definer's view shows.
        boolean isOwn = !isOfPolicy() && principal().identity().equals(made.principal.identity());
        return withNodesSettings(isOwn ? profile().held(changed) : changed);
    }

    /** The same for what the node sets to get a right answer. The user's constraints do not change that. */
    public QueryContext withNodesSettings(SettingValues changed) {
        return new QueryContext(made, made.profileLimits.held(settings.with(changed)), this, now, hasGuards, acting);
    }

    /** For binding a function as another node did, whose statement had these settings. */
    public FunctionContext forBinding(SettingValues theirs) {
        if (made.nodeZone != null && !settings.text(FormatSetting.SESSION_TIMEZONE).isEmpty()
                && theirs.text(FormatSetting.SESSION_TIMEZONE).isEmpty()) {
            // The function was bound apart from the session, and must not get the session's zone here.
            return forPolicy(principal(), currentDatabase(), theirs);
        }
        return new QueryContext(made, theirs, this, now, hasGuards, acting);
    }

    public QueryContext forStoredKeys() {
        return new QueryContext(made, forStoredParts().settings, this, now, hasGuards, acting, true);
    }

    /** For the expressions of indexes and projections, whose values parts keep. */
    public QueryContext forStoredParts() {
        return new QueryContext(made, settings.without(ValueSettings::isIgnoredInParts), this, now, hasGuards, acting);
    }

    @Override
    public boolean isForStoredKeys() {
        return isForStoredKeys;
    }

    /** For opening a scan only to see how it would be read. */
    public QueryContext withoutGuards() {
        return new QueryContext(made, settings, this, now, false, acting);
    }

    /** The context of the whole statement. */
    QueryContext outermost() {
        return whole == null ? this : whole.outermost();
    }

    @Override
    public Profile profile() {
        return rights().profile();
    }

    public ProfileLimits profileLimits() {
        return made.profileLimits;
    }

    /** The same at another time. */
    public QueryContext withNow(Instant time) {
        return new QueryContext(made, settings, this, time, hasGuards, acting);
    }

    /** A copy with the rights and the name of another principal. The node's own work stays without guards. */
    public QueryContext as(Principal other) {
        return new QueryContext(made, settings, this, now, hasGuards, acting.as(other));
    }

    /** The context of a view's query. As in ClickHouse, {@code currentUser()} is still the reader. */
    public QueryContext inside(Definer view) {
        return new QueryContext(made, view.settingsFor(settings), this, now, hasGuards, acting.inView(view));
    }

    /** Whether the node runs a stored definition with the rights of a user. Nobody reads the notices of such work. */
    public boolean isWorkOfDefiner() {
        return made.principal.isNode() && !acting.principal().isNode();
    }

    /** Whether a row policy, or a view with a definer, may keep rows of this table from the user who sent the statement. */
    public boolean mayHideRowsOf(String database, String table) {
        return !made.principal.isNode()
                && (acting.stored() != null || principal().rowFilter(database, table).isPresent());
    }

    /**
     * The context of a condition of the principal's row policies. It has nothing of the session or the statement but these settings. Tables
     * are read as the definer, while functions still tell the name, roles and profile of whom the policy limits.
     *
     * @param database of the policy's table
     */
    public QueryContext forPolicy(Principal definer, String database, SettingValues asked) {
        ZoneId zone = Objects.requireNonNullElse(made.nodeZone, made.serverZone);
        return new QueryContext(made, asked, this, now, false,
                acting.inPolicy(new Definer(definer, asked, zone, database)));
    }

    public boolean isOfPolicy() {
        return acting.limited() != null;
    }

    /** This context for work that another statement pays for. */
    public QueryContext forTask(String database, Allowance allowance) {
        return forTask(database, allowance, Map.of());
    }

    /** The same, with temporary tables. */
    public QueryContext forTask(String database, Allowance allowance, Map<String, TableSource> tables) {
        return builder(made.principal).now(made.now)
                .temporaryTables(tables)
                .serverZone(made.serverZone)
                .currentDatabase(database)
                .hostName(made.hostName)
                .uptimeSeconds(made.uptimeSeconds)
                .settings(settings)
                .macros(made.macros)
                .allowance(allowance)
                .build()
                .as(acting.principal());
    }

    /** On whose behalf it runs. No SETTINGS clause changes this. */
    public Principal principal() {
        return acting.principal();
    }

    /** The session's temporary tables and the statement's external tables, by name. */
    public Map<String, TableSource> temporaryTables() {
        return acting.stored() == null ? made.temporaryTables : Map.of();
    }

    /** A name without a database means a temporary table first. */
    public Optional<TableSource> temporaryTable(QualifiedName name) {
        return Optional.ofNullable(name.database() == null ? temporaryTables().get(name.name()) : null);
    }

    /** None under a definer: those that a view or policy uses were expanded when it was stored, and a later one is not its author's. */
    public UserFunctions userFunctions() {
        return acting.stored() == null ? made.userFunctions : UserFunctions.NONE;
    }

    /** Where defaults and constraints find their dictionaries. Empty outside a node. */
    public Optional<TableResolver> dictionaries() {
        return Optional.ofNullable(made.dictionaries);
    }

    /** For a context that nobody has used yet. Returns it. */
    public QueryContext useDictionaries(TableResolver tables) {
        made.dictionaries = tables;
        return this;
    }

    /** What a materialized view has kept of its earlier blocks. Empty for other queries. */
    public Optional<SubplanCache.Use> subplans() {
        return Optional.ofNullable(made.subplans);
    }

    /** For a context that nobody has used yet. */
    public void useSubplans(SubplanCache.Use kept) {
        made.subplans = kept;
    }

    /** As many as {@code max_threads} allows. Ask when the query runs, not while it is planned. */
    public Workers workers() {
        long most = made.isOnOneThread ? 1 : settings.get(QuerySettings.MAX_THREADS).orElse(0);
        int cores = made.taskGroup.coreCount();
        return new Workers(made.taskGroup, most <= 0 ? cores : (int) Math.min(most, cores), made.allowance);
    }

    @Override
    public long maxThreads() {
        long written = settings.get(QuerySettings.MAX_THREADS).orElse(0);
        return written == 0 ? made.taskGroup.coreCount() : written;
    }

    /** For a query with a function that only the query's own thread may call. Call it during planning. */
    public void stayOnOneThread() {
        made.isOnOneThread = true;
    }

    /** For a table whose reading has an effect, so that no step reads further than a LIMIT needs. Call it when the scan opens. */
    public void forbidReadingAhead() {
        stayOnOneThread();
        made.mayReadAhead = false;
    }

    public boolean mayReadAhead() {
        return made.mayReadAhead;
    }

    /** The client will see how many rows there were before LIMIT, and may page by that. So a sort counts even those that it could skip. */
    public void showRowsBeforeLimit() {
        made.showsRowsBeforeLimit = true;
    }

    public boolean showsRowsBeforeLimit() {
        return made.showsRowsBeforeLimit;
    }

    /** For a query whose client sees its {@linkplain #notice notices}, and whose result is not stored. */
    public void allowPartialAnswer() {
        made.mayBePartial = true;
    }

    /** Whether settings may leave out shards or accept stale replicas. */
    public boolean mayBePartial() {
        return made.mayBePartial && acting.stored() == null;
    }

    /** How often the query was passed on from node to node; 0 where the client sent it. */
    public int depth() {
        return made.depth;
    }

    /** Empty where nothing may be spilled. */
    public Optional<TemporaryFiles> temporaryFiles() {
        return Optional.ofNullable(made.temporaryFiles);
    }

    /** Memory and time of the query. */
    public Allowance allowance() {
        return made.allowance;
    }

    public static Builder builder(Principal principal) {
        return new Builder(principal);
    }

    @Override
    public Instant now() {
        return now;
    }

    @Override
    public ZoneId serverZone() {
        return acting.stored() == null ? made.serverZone : acting.stored().zone();
    }

    @Override
    public FunctionRegistry functions() {
        return BuiltInFunctions.registry();
    }

    @Override
    public String currentDatabase() {
        return acting.stored() == null ? made.currentDatabase : acting.stored().database();
    }

    @Override
    public String currentUser() {
        return acting.user();
    }

    @Override
    public Rights rights() {
        return acting.described().rights();
    }

    @Override
    public String hostName() {
        return made.hostName;
    }

    @Override
    public String queryId() {
        return made.queryId;
    }

    @Override
    public String initialQueryId() {
        return made.depth == 0 ? made.queryId : made.initialQueryId;
    }

    @Override
    public long uptimeSeconds() {
        return made.uptimeSeconds;
    }

    @Override
    public SettingValues settings() {
        return settings;
    }

    /**
     * The settings, to read a guard from: a limit that keeps clients from costly queries, such as {@code force_primary_key}. The node's
     * own work has none, whatever a profile or a stored query says, so that no guard stops ingestion or keeps a table from opening.
     */
    public SettingValues guards() {
        return hasGuards ? settings : SettingValues.DEFAULTS;
    }

    /** Whether guards hold, also those that are settings of a table. */
    public boolean hasGuards() {
        return hasGuards;
    }

    @Override
    public Optional<String> macro(String name) {
        return Optional.ofNullable(made.macros.get(name));
    }

    /** The text given for {@code {name:Type}}; empty when none was. */
    public Optional<String> parameter(String name) {
        return Optional.ofNullable(parameters().get(name));
    }

    public Map<String, String> parameters() {
        return acting.stored() == null ? made.parameters : Map.of();
    }

    /** Counts rows and bytes that a scan read. */
    public void addRead(long rows, long bytes) {
        readRows.add(rows);
        readBytes.add(bytes);
        if (whole != null) {
            whole.addRead(rows, bytes);
        } else {
            made.usage.addRead(rows, bytes);
        }
    }

    /**
     * Sends the client a notice beside the answer. Call it before the first block is handed on: over HTTP it is a header. Any thread. A
     * repeated text is sent once.
     */
    public void notice(String text) {
        made.usage.addNotice(text);
    }

    public QueryUsage usage() {
        return made.usage;
    }

    public long readRows() {
        return readRows.sum();
    }

    public long readBytes() {
        return readBytes.sum();
    }

    public long elapsedNs() {
        return made.allowance.elapsedNs();
    }

    /** Asks the query to stop at its next block. */
    public void cancel() {
        made.allowance.cancel();
    }

    /** @throws UserException QUERY_WAS_CANCELLED (394), TIMEOUT_EXCEEDED (159) */
    public void checkRunning() {
        made.allowance.checkRunning();
    }

    /** Cannot be used after {@link #build}. */
    public static final class Builder {
        private final Principal principal;
        private final QueryUsage usage = new QueryUsage();
        private Instant now = Instant.now();
        private ZoneId serverZone = ZoneId.of("UTC");
        private @Nullable ZoneId nodeZone;
        private String currentDatabase = "default";
        private String hostName = "localhost";
        private String queryId = "";
        private String initialQueryId = "";
        private int depth;
        private boolean mayBePartial;
        private long uptimeSeconds;
        private ProfileLimits profileLimits = ProfileLimits.NONE;
        private SettingValues settings = SettingValues.DEFAULTS;
        private Map<String, String> parameters = Map.of();
        private Map<String, String> macros = Map.of();
        private Map<String, TableSource> temporaryTables = Map.of();
        private UserFunctions userFunctions = UserFunctions.NONE;
        private Allowance allowance = Allowance.unlimited();
        private TaskGroup taskGroup = new TaskGroup(WorkerPool.NONE);
        private boolean isOnOneThread;
        private boolean mayReadAhead = true;
        private boolean showsRowsBeforeLimit;
        private @Nullable TemporaryFiles temporaryFiles;
        private @Nullable TableResolver dictionaries;
        private SubplanCache.@Nullable Use subplans;

        private Builder(Principal principal) {
            this.principal = principal;
        }

        public Builder workerPool(WorkerPool value) {
            this.taskGroup = new TaskGroup(value);
            return this;
        }

        public Builder temporaryFiles(TemporaryFiles value) {
            this.temporaryFiles = value;
            return this;
        }

        public Builder now(Instant value) {
            this.now = value;
            return this;
        }

        public Builder serverZone(ZoneId value) {
            this.serverZone = value;
            return this;
        }

        /** Where the {@link #serverZone} may be a session's. */
        public Builder nodeZone(ZoneId value) {
            this.nodeZone = value;
            return this;
        }

        public Builder currentDatabase(String value) {
            this.currentDatabase = value;
            return this;
        }

        public Builder hostName(String value) {
            this.hostName = value;
            return this;
        }

        public Builder queryId(String value) {
            this.queryId = value;
            return this;
        }

        /** For a fragment; see {@link QueryContext#depth}. */
        public Builder passedOn(String initialId, int times) {
            this.initialQueryId = initialId;
            this.depth = times;
            return this;
        }

        public Builder uptimeSeconds(long value) {
            this.uptimeSeconds = value;
            return this;
        }

        public Builder settings(SettingValues value) {
            this.settings = value;
            return this;
        }

        public Builder parameters(Map<String, String> value) {
            this.parameters = Map.copyOf(value);
            return this;
        }

        public Builder macros(Map<String, String> value) {
            this.macros = Map.copyOf(value);
            return this;
        }

        public Builder temporaryTables(Map<String, TableSource> value) {
            this.temporaryTables = Map.copyOf(value);
            return this;
        }

        public Builder userFunctions(UserFunctions value) {
            this.userFunctions = value;
            return this;
        }

        /** They hold in subqueries and views. The caller applies them to {@link #settings}. */
        public Builder profileLimits(ProfileLimits value) {
            this.profileLimits = value;
            return this;
        }

        /** What the query may use; its creator closes it. */
        public Builder allowance(Allowance value) {
            this.allowance = value;
            return this;
        }

        public QueryContext build() {
            return new QueryContext(this, settings, null, now, !principal.isNode(), Acting.of(principal));
        }
    }
}
