package io.millrace.backup.restore;

import io.millrace.backup.format.BackupReader;
import io.millrace.backup.load.RowLoader;
import io.millrace.backup.operation.BackupWatch;
import io.millrace.backup.operation.RestoreSettings;
import io.millrace.backup.plan.PlanLine;
import io.millrace.catalog.ddl.StagingLog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.TableServices;
import io.millrace.sql.syntax.BackupElement;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;

/** The RESTOREs of this node. Any thread; a call blocks until its RESTORE has ended. */
public final class Restores {
    private final RestoreRun.Services services;

    /** Serves the calls of other nodes' RESTOREs from now on. */
    public Restores(LiveTables tables, TableServices ofTables, StagingLog log, RowLoader loader) {
        RowSurvey survey = new RowSurvey(tables, ofTables.storage());
        survey.serve();
        this.services = new RestoreRun.Services(tables, ofTables, log, survey, loader);
    }

    /**
     * @param elements with their databases
     * @param timeout for each wait for ZooKeeper or for other nodes
     * @param statementNeeds throws unless the author may run the statement on that catalog
     */
    public record Request(List<BackupElement> elements, RestoreSettings settings, Duration timeout,
            BiConsumer<DdlStatement, Catalog> statementNeeds) {
        public Request {
            elements = List.copyOf(elements);
        }
    }

    /** What {@link #run} would do, or why it would not. Changes nothing. */
    public List<PlanLine> plan(Request wanted, BackupReader reader, QueryContext context, BackupWatch watch) {
        return new RestoreRun(services, wanted, reader, context, watch).dryRun();
    }

    /** @throws UserException nothing was restored, unless the message says otherwise */
    public void run(Request wanted, BackupReader reader, QueryContext context, BackupWatch watch) {
        new RestoreRun(services, wanted, reader, context, watch).run();
    }
}
