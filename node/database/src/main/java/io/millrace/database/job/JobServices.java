package io.millrace.database.job;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.statement.StatementSettings;
import io.millrace.database.statement.insert.BackgroundInsert;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.mergetree.MergeTreeSource;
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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What the jobs of one node share. */
record JobServices(LiveTables tables, CurrentCatalog catalog, QueryResources resources, JobZnodes znodes) {
    /** For the end of a query that must fail rather than miss a row. */
    static final String ALL_ROWS = AllRows.CLAUSE + ", final = 0";

    private static final Duration DDL_TIMEOUT = Duration.ofSeconds(10);

    StorageServices storage() {
        return tables.services().storage();
    }

    ReplicaContext node() {
        return storage().context();
    }

    Deadline deadline(Duration time) {
        return Deadline.after(storage().ticker(), time);
    }

    Deadline ddlDeadline() {
        return deadline(DDL_TIMEOUT);
    }

    /** Waits until this node has applied all statements that are logged. */
    Catalog currentCatalog(Duration timeout, QueryContext context) {
        return Retry.doubling(Duration.ofMillis(2), Duration.ofMillis(200))
                .call(deadline(timeout), List.of(RetriableException.class), () -> {
                    context.checkRunning();
                    return catalog.require();
                }, (last, _) -> notRun(last));
    }

    static UserException notRun(RuntimeException cause) {
        return new UserException(ErrorCode.KEEPER_EXCEPTION,
                "The statement was not run, and may be sent again. Cause: " + cause.getMessage(), cause);
    }

    long nowMs() {
        return node().clock().millis();
    }

    void reach(String failpoint) {
        node().failpoints().reach(failpoint);
    }

    /** In the order of the shards. */
    List<TablePath> logsOf(TableEntry table) {
        return tables.inserts().shards().logsOf(table);
    }

    /** The shards that the cluster has now. Adds the operations that fail if that changes. */
    List<String> shardsFor(List<ZnodeOp> transaction) {
        transaction.addAll(storage().topologies().checkOfShards());
        return storage().topologies().fresh().names();
    }

    TableEngine engineOf(TableEntry table) {
        return tables.engine(table.uuid()).orElseThrow(() -> notOpen(table));
    }

    MergeTreeSource mergeTree(TableEntry table) {
        return (MergeTreeSource) engineOf(table).rows();
    }

    TableMerges mergesOf(TableEntry table) {
        return storage().merging().merges().find(table.uuid()).orElseThrow(() -> notOpen(table));
    }

    private static RetriableException notOpen(TableEntry table) {
        return new RetriableException("table " + table.name() + " is not open on this node");
    }

    /** With the node's rights and the settings of the query. Close its allowance. */
    QueryContext contextOf(Query query, String database) {
        return BackgroundInsert.context(StatementSettings.forJob(query), tables.services(), database, resources);
    }

    /** Runs a query whose columns are all of the type String. */
    List<List<String>> ask(String sql, TableResolver resolver) {
        return read(sql, resolver, JobServices::texts);
    }

    /** As {@link #ask}, but a node that does not answer is left out. */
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
    <T> T read(String sql, TableResolver resolver, Function<Stream<Block>, T> reader) {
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

    /** How a query reads a table in all shards. */
    String inAllShards(String table) {
        return storage().isOneShard() ? table : "cluster(default, " + table + ")";
    }
}
