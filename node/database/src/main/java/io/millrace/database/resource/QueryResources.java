package io.millrace.database.resource;

import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;

/** Gives each statement its share of the node's resources. Thread-safe. */
public record QueryResources(MemoryBudget memory, QueryThreads threads, TemporaryDisk disk) {
    /** A context with these settings, with memory, threads and temporary files. Close its allowance when the work is done. */
    public QueryContext.Builder newContext(Principal principal, SettingValues settings) {
        // The node's own work runs under the user name default, but must not share that user's limits with its statements.
        String user = principal.isNode() ? "" : principal.user();
        return QueryContext.builder(principal)
                .settings(settings)
                .allowance(allowance(settings,
                        memory.ofUser(user, settings.get(QuerySettings.MAX_MEMORY_USAGE_FOR_USER))))
                .workerPool(threads.forStatement(settings.get(QuerySettings.USE_CONCURRENCY_CONTROL)))
                .temporaryFiles(disk.forStatement(user, settings));
    }

    /** For work before a statement is known. */
    public Allowance newAllowance(SettingValues settings) {
        return allowance(settings, memory);
    }

    private static Allowance allowance(SettingValues settings, MemoryBudget budget) {
        return new Allowance(budget, settings.get(QuerySettings.MAX_MEMORY_USAGE),
                settings.get(QuerySettings.MAX_EXECUTION_TIME).toNanos(),
                settings.get(QuerySettings.TIMEOUT_OVERFLOW_MODE).equals("break"));
    }
}
