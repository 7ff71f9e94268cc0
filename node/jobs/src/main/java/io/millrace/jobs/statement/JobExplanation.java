package io.millrace.jobs.statement;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.KafkaKeyTables;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.need.RequestScope;
import io.millrace.database.statement.need.StatementNeeds;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.kafka.KafkaAccess;
import io.millrace.ingest.consume.HistoryReader;
import io.millrace.ingest.settings.DeduplicationSettings;
import io.millrace.jobs.runner.JobServices;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobTableNames;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.JobStatement;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Runs EXPLAIN for a statement that would start a job, and says what the job would read and write. It changes nothing. Thread-safe. */
public record JobExplanation(JobServices services, JobStatements statements,
        PopulateByJob populate) implements StatementTask<Statement.Explain> {
    @Override
    public boolean takes(Statement.Explain explain, QueryContext context) {
        return explain.kind() == Statement.ExplainKind.PLAN && (explain.statement() instanceof JobStatement.Rebuild
                || explain.statement() instanceof JobStatement.Reprocess
                || (explain.statement() instanceof DdlStatement.CreateMaterializedView view
                        && populate.takes(view, context)));
    }

    @Override
    public QueryResult run(Statement.Explain explain, StatementCall call) {
        QueryContext context = call.context();
        Catalog catalog = services.catalog().applied().get();
        RequestScope scope = new RequestScope(context, catalog, services.tables()::collections);
        StatementNeeds.check(explain.statement(), scope);
        JobProposal proposal = explain.statement() instanceof DdlStatement.CreateMaterializedView view
                ? populate.propose(view, context).orElseThrow()
                : statements.propose(services.node().newUuid(), (JobStatement) explain.statement(), catalog, context);
        scope.require(JobTableNames.nameOf(proposal.source(), catalog), Privilege.SELECT);
        scope.requireWhole(JobTableNames.nameOf(proposal.source(), catalog));
        return call.texts(List.of("explain"),
                lines(proposal, catalog, context.principal()).stream().map(List::of).toList());
    }

    private List<String> lines(JobProposal proposal, Catalog catalog, Principal reader) {
        Function<List<TableEntry>, String> names = tables -> tables.isEmpty() ? "none"
                : JobTableNames.listed(tables, catalog, reader);
        TableEntry source = proposal.source();
        List<String> lines = new ArrayList<>();
        lines.add("Reads: " + names.apply(List.of(source)) + ", "
                + (source.kind() == TableKind.KAFKA ? messages(source) : size(source, Set.of())));
        if (KafkaKeyTables.deduplicates(source)) {
            lines.add("Leaves out: the repeats that consumers have dropped. Messages that none has read with "
                    + DeduplicationSettings.KEY + " are not checked");
        }
        switch (proposal.subject().work()) {
            case Job.Populate _ -> lines.add("Writes: "
                    + (proposal.written().isEmpty() ? "the view's own table" : names.apply(proposal.written())));
            case Job.Rebuild(long keepSeconds) -> {
                lines.add("Writes: a second copy, on every replica. The former table stays for " + keepSeconds
                        + " s after the swap");
                lines.add("Views that follow: " + names.apply(catalog.tables()
                        .filter(view -> view.kind().isView() && (view.target().equals(Optional.of(source.name()))
                                || ViewSources.of(view).equals(Optional.of(source.name()))))
                        .toList()));
                lines.add("New definition: "
                        + SqlText.format(proposal.shadows().orElseThrow().tables().findFirst().orElseThrow().create()));
            }
            case Job.Reprocess work -> {
                for (Job.Target target : work.targets()) {
                    TableEntry table = catalog.byUuid(target.table()).orElseThrow();
                    lines.add("Replaces: " + names.apply(List.of(table)) + ", "
                            + (target.partitions().isEmpty() ? "all partitions"
                                    : "partitions " + String.join(", ", new TreeSet<>(target.partitions())))
                            + ", now " + size(table, target.partitions()) + ". It needs room for two more copies");
                }
                lines.add("Keep their old rows: " + names.apply(proposal.leftAlone()));
            }
        }
        lines.add("Free on this node: " + services
                .ask("SELECT formatReadableSize(" + services.node().store().room().freeBytes() + ")", services.tables())
                .getFirst()
                .getFirst());
        return lines;
    }

    /**
     * Describes the number of rows and the size of some table partitions, in all shards together. The rows are counted by a query of the
     * table itself, because only such a query makes a replica catch up.
     */
    private String size(TableEntry table, Set<String> partitions) {
        UnaryOperator<String> whole = name -> ShardPaths.isOneLog(table) ? name : services.inAllShards(name);
        UnaryOperator<String> isChosen = column -> partitions.isEmpty() ? "1"
                : partitions.stream().map(SqlText::string).collect(Collectors.joining(", ", column + " IN (", ")"));
        services.tables().catchUp(table);
        String rows = services
                .ask("SELECT toString(count()) FROM " + whole.apply(SqlText.name(table.name())) + " WHERE "
                        + isChosen.apply("_partition_id") + " SETTINGS final = 0", services.tables())
                .getFirst()
                .getFirst();
        return rows + " rows in "
                + services.ask("SELECT formatReadableSize(sum(bytes_on_disk)) FROM " + whole.apply("system.parts")
                        + " WHERE active AND database = " + SqlText.string(table.database()) + " AND table = "
                        + SqlText.string(table.name().name()) + " AND " + isChosen.apply("partition_id"),
                        services.tables()).getFirst().getFirst();
    }

    private String messages(TableEntry table) {
        KafkaAccess access = ((KafkaEngine) services.engineOf(table)).access();
        try (HistoryReader topics = access.newHistoryReader()) {
            List<SourceRange> held = topics.holdings();
            return "up to " + held.stream().mapToLong(range -> range.endOffsetExclusive() - range.firstOffset()).sum()
                    + " messages in " + held.size() + " topic partitions";
        }
    }
}
