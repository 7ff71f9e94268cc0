package io.millrace.jobs.feature;

import io.millrace.database.feature.Feature;
import io.millrace.database.feature.FeatureContext;
import io.millrace.database.feature.FeatureRegistry;
import io.millrace.database.statement.StatementTasks;
import io.millrace.database.statement.define.ExactPopulation;
import io.millrace.database.statement.define.LoggedDdl;
import io.millrace.database.table.insert.InsertCopies;
import io.millrace.jobs.runner.FormerTables;
import io.millrace.jobs.runner.JobRunners;
import io.millrace.jobs.runner.JobServices;
import io.millrace.jobs.statement.IncompleteAnswers;
import io.millrace.jobs.statement.JobExplanation;
import io.millrace.jobs.statement.JobRefusals;
import io.millrace.jobs.statement.JobStatements;
import io.millrace.jobs.statement.JobTable;
import io.millrace.jobs.statement.PopulateByJob;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.JobStatement;
import io.millrace.sql.syntax.Statement;
import java.util.List;

/**
 * Adds REBUILD TABLE, REPROCESS VIEW and an exact POPULATE to a node. Each runs as a background job that processes every stored row exactly
 * once while inserts go on.
 */
public final class JobsFeature implements Feature {
    @Override
    public void register(FeatureContext node, FeatureRegistry registry) {
        register(JobServices.of(node.tables(), node.currentCatalog(), node.resources()), registry);
    }

    /** Registers the jobs with a node that is put together without a {@link FeatureContext}, as the nodes of the simulation tests are. */
    public static void register(JobServices services, FeatureRegistry registry) {
        JobRunners runners = new JobRunners(services);
        registry.provide(InsertCopies.class, new FormerTables(services));
        registry.provide(ExactPopulation.class,
                (logged, inexact) -> new PopulateByJob(services, logged, runners::join, inexact));
        registry.addSystemTables(List.of(JobTable.of(services, runners::openedCatalog)));
        registry.whenCatalogOpened(runners::follow);
        registry.whenOpen(open -> {
            LoggedDdl logged = open.ddl();
            JobStatements statements = new JobStatements(services, logged, runners::join);
            StatementTasks tasks = open.statements();
            tasks.addFirst(DdlStatement.class, new JobRefusals(services.catalog().applied()));
            tasks.addFirst(JobStatement.class, statements);
            tasks.addFirst(Statement.Explain.class, new JobExplanation(services, statements,
                    new PopulateByJob(services, logged, runners::join, logged::run)));
            tasks.addFirst(Statement.SelectStatement.class, new IncompleteAnswers(tasks, runners::openedCatalog));
            registry.keep(runners).start(logged.ddl());
        });
    }
}
