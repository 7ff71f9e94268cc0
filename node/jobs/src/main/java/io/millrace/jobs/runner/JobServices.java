package io.millrace.jobs.runner;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.deadletter.DeadLetterTables;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.round.LogRounds;
import io.millrace.database.statement.StatementSettings;
import io.millrace.database.statement.insert.BackgroundInsert;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.distributed.AwayShards;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.jobs.state.JobZnodes;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.AllRows;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.StringColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Gives the jobs of one node their access to tables, queries and ZooKeeper. Thread-safe. */
public record JobServices(LiveTables tables, CurrentCatalog catalog, QueryResources resources, JobZnodes znodes) {
    /** The SETTINGS clause for a query that must fail rather than miss a row. */
    public static final String ALL_ROWS = AllRows.CLAUSE + ", final = 0";

    private static final Duration DDL_TIMEOUT = Duration.ofSeconds(10);

    public static JobServices of(LiveTables tables, CurrentCatalog catalog, QueryResources resources) {
        ReplicaContext node = tables.services().storage().context();
        return new JobServices(tables, catalog, resources, new JobZnodes(node.znodes(), node.fence()));
    }

    public TableServices tableServices() {
        return tables.services();
    }

    public StorageServices storage() {
        return tables.services().storage();
    }

    LogRounds rounds() {
        return new LogRounds(node());
    }

    String ownShard() {
        return storage().macros().shard();
    }

    /** Returns the log that a MergeTree table has in this node's shard. */
    TablePath ownLogOf(TableEntry table) {
        return mergeTree(table).replica().path();
    }

    public ReplicaContext node() {
        return storage().context();
    }

    public Deadline deadline(Duration time) {
        return Deadline.after(storage().ticker(), time);
    }

    public Deadline ddlDeadline() {
        return deadline(DDL_TIMEOUT);
    }

    /** Returns the catalog once this node has applied all statements of the DDL log, and waits for that up to the timeout. */
    public Catalog currentCatalog(Duration timeout, QueryContext context) {
        return Retry.doubling(Duration.ofMillis(2), Duration.ofMillis(200))
                .call(deadline(timeout), List.of(RetriableException.class), () -> {
                    context.checkRunning();
                    return catalog.require();
                }, (last, _) -> notRun(last));
    }

    /** Returns the error for a statement that has changed nothing, because ZooKeeper could not be asked. */
    public static UserException notRun(RuntimeException cause) {
        return new UserException(ErrorCode.KEEPER_EXCEPTION,
                "The statement was not run, and may be sent again. Cause: " + cause.getMessage(), cause);
    }

    public long nowMs() {
        return node().links().clock().millis();
    }

    public void reach(String failpoint) {
        node().failpoints().reach(failpoint);
    }

    /**
    * Returns a check for the transaction that puts a job's cursors into the logs of these shards. A cursor forbids changes of rows, so it
    * must not overtake an ON CLUSTER statement that was acknowledged while one of the shards was stopped.
    *
    * @throws RetriableException one of the shards has such a statement to run
    */
    ZnodeOp afterClusterStatements(Set<String> shards) {
        return storage().orders()
                .settled(shards)
                .orElseThrow(() -> new RetriableException(
                        "an ON CLUSTER statement has to run first; see system.distributed_ddl_queue"));
    }

    /** Returns the logs of a table in all shards, in the order of the shards. */
    public List<TablePath> logsOf(TableEntry table) {
        return tables.inserts().shards().logsOf(table);
    }

    /**
     * Returns the shards that the cluster has now. It also adds operations to the transaction that make it fail if a shard is added or
     * removed before it commits.
     */
    List<String> shardsFor(List<ZnodeOp> transaction) {
        transaction.addAll(storage().topologies().checkOfShards());
        return storage().topologies().fresh().names();
    }

    /**
     * Refuses a job if a shard that has left the cluster may have rows that it reads or replaces. Before a cutover, call it after the logs
     * that take part are chosen: a shard that leaves then has either taken part, or is found here.
     *
     * @throws UserException HAVE_DEPENDENT_OBJECTS (630) if there is such a shard
     */
    public void requireNoShardAway(TableEntry source, List<TableEntry> written, Catalog catalog) {
        // A replay of that shard's dead letters would add messages again that a job has read from the topic.
        Stream<TableEntry> letters = catalog.entry(DeadLetterTables.LETTERS)
                .filter(_ -> source.kind() == TableKind.KAFKA)
                .stream();
        new AwayShards(storage(), catalog).requireNoRowsOf(
                Stream.of(Stream.of(source), written.stream(), letters).flatMap(each -> each).distinct().toList());
    }

    public TableEngine engineOf(TableEntry table) {
        return tables.engine(table.uuid()).orElseThrow(() -> notOpen(table));
    }

    public MergeTreeSource mergeTree(TableEntry table) {
        return (MergeTreeSource) engineOf(table).rows();
    }

    TableMerges mergesOf(TableEntry table) {
        return storage().merging().merges().find(table.uuid()).orElseThrow(() -> notOpen(table));
    }

    private static RetriableException notOpen(TableEntry table) {
        return new RetriableException("table " + table.name() + " is not open on this node");
    }

    /**
     * Returns a query context that has the rights of the node itself, and the settings of the query. The caller must close the context's
     * allowance, which accounts for its memory.
     */
    QueryContext contextOf(Query query, String database) {
        return BackgroundInsert.context(StatementSettings.forJob(query), tables.services(), database, resources);
    }

    /** Runs a query whose columns are all of the type String, and returns its rows. */
    public List<List<String>> ask(String sql, TableResolver resolver) {
        return read(sql, resolver, JobServices::texts);
    }

    /** Works like {@link #ask} for a query over all nodes, but leaves out the nodes that do not answer. */
    List<List<String>> askRunningNodes(String sql, TableResolver resolver) {
        return read(sql + " SETTINGS skip_unavailable_shards = 1", resolver, QueryContext::allowPartialAnswer,
                JobServices::texts);
    }

    private static List<List<String>> texts(Stream<Block> rows) {
        return rows.map(
                row -> row.columns().stream().map(column -> ((StringColumn) Columns.full(column)).stringAt(0)).toList())
                .toList();
    }

    /** Runs a query, and gives the reader each of its rows as a block. */
    public <T> T read(String sql, TableResolver resolver, Function<Stream<Block>, T> reader) {
        return read(sql, resolver, _ -> {}, reader);
    }

    private <T> T read(String sql, TableResolver resolver, Consumer<QueryContext> prepare,
            Function<Stream<Block>, T> reader) {
        Query query = ((Statement.SelectStatement) SqlParser.parse(sql).statement()).query();
        QueryContext context = contextOf(query, Catalog.DEFAULT_DATABASE);
        prepare.accept(context);
        try (Allowance _ = context.allowance();
                SelectResult result = SelectExecutor.execute(query, context, resolver)) {
            return reader.apply(Stream.generate(result::next)
                    .takeWhile(Objects::nonNull)
                    .flatMap(block -> IntStream.range(0, block.rowCount()).mapToObj(row -> block.slice(row, row + 1))));
        }
    }

    /** Returns the text by which the FROM clause of a query reads a table in all shards. */
    public String inAllShards(String table) {
        return storage().isOneShard() ? table : "cluster(default, " + table + ")";
    }
}
