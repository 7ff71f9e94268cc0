package io.millrace.jobs.statement;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.FillingViews;
import io.millrace.catalog.definition.ForwardingTables;
import io.millrace.catalog.definition.KafkaKeyTables;
import io.millrace.catalog.definition.ShadowJob;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.alter.ShardChanges;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.PartitionCommand;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Refuses statements that would change or remove rows which a job reads or writes, with a message that names the job. The job's state in
 * ZooKeeper, which every change of the source checks, keeps out what this misses: a statement that began before the job, or one that names
 * the source as its second table. Thread-safe.
 */
public record JobRefusals(Supplier<Catalog> catalog) implements StatementTask<DdlStatement> {
    @Override
    public boolean takes(DdlStatement statement, QueryContext context) {
        return refusalOf(statement, context).isPresent();
    }

    @Override
    public QueryResult run(DdlStatement statement, StatementCall call) {
        throw refusalOf(statement, call.context()).orElseGet(() -> new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                "A job was using the table until just now. Nothing was done; send the statement again"));
    }

    private Optional<UserException> refusalOf(DdlStatement statement, QueryContext context) {
        Stream<QualifiedName> written = switch (statement) {
            case DdlStatement.Truncate truncate -> Stream.of(truncate.name());
            case DdlStatement.Optimize optimize -> Stream.of(optimize.name());
            case DdlStatement.DeleteFrom delete -> Stream.of(delete.name());
            case DdlStatement.AlterTable alter when ShardChanges.changesRows(alter) ->
                Stream.concat(Stream.of(alter.name()),
                        SyntaxTrees.nodes(alter)
                                .flatMap(node -> node instanceof PartitionCommand.MoveTo move ? Stream.of(move.target())
                                        : Stream.empty()));
            default -> Stream.empty();
        };
        boolean isMerge = statement instanceof DdlStatement.Optimize;
        boolean keepsRows = statement instanceof DdlStatement.Optimize optimize && optimize.deduplicateBy() == null;
        Catalog now = catalog.get();
        return written.filter(name -> context.temporaryTable(name).isEmpty())
                .map(name -> name.inDatabase(context.currentDatabase()))
                // A job that reads a Kafka table looks up repeated messages in the key table, where the Kafka table's deduplication records
                // them. So a change of the key table counts as one of the Kafka table.
                .map(name -> KafkaKeyTables.ownerOf(name, now)
                        .filter(_ -> !keepsRows)
                        .map(TableEntry::name)
                        .orElse(name))
                .flatMap(name -> Stream.concat(
                        now.tables()
                                .filter(view -> view.isFilling()
                                        && uses(view, ForwardingTables.of(name, now), isMerge, now))
                                .map(view -> FillingViews.refusal(name, view)),
                        now.jobs()
                                .stream()
                                .filter(job -> !(keepsRows && job.isSwapped()) && uses(job, name, now))
                                .map(job -> job.refusal(name))))
                .findFirst();
    }

    private static boolean uses(ShadowJob job, QualifiedName name, Catalog catalog) {
        return ForwardingTables.of(name, catalog)
                .stream()
                .flatMap(each -> catalog.entry(each).stream())
                .map(table -> table.innerTable().flatMap(catalog::entry).orElse(table))
                .anyMatch(table -> job.uses().contains(table.uuid()));
    }

    /**
     * Whether a statement on these tables would disturb the view that is being populated. A merge disturbs only the tables that the job
     * reads, and not its target.
     */
    private static boolean uses(TableEntry view, List<QualifiedName> tables, boolean isMerge, Catalog catalog) {
        return !Collections.disjoint(tables, FillingViews.readBy(view, catalog))
                || (!isMerge && !Collections.disjoint(tables, FillingViews.writtenBy(view, catalog)));
    }
}
