package io.millrace.database.statement.insert;

import io.millrace.database.resource.QueryResources;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.insert.TableWriter;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.execution.SelectResult;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.type.Block;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Consumer;

/** The steps of INSERT SELECT for a stored query that no client sends. Its SETTINGS count for all of the work. */
public final class BackgroundInsert {
    private BackgroundInsert() {}

    /** Close its allowance when the work is done. */
    public static QueryContext context(List<Setting> clause, TableServices services, String database,
            QueryResources resources) {
        QueryContext server = services.contexts().get();
        SettingValues settings = server.settings().withStored(clause);
        String zone = settings.text(FormatSetting.SESSION_TIMEZONE);
        return resources.newContext(server.principal(), settings)
                .now(server.now())
                .serverZone(zone.isEmpty() ? server.serverZone() : ZoneId.of(zone))
                .currentDatabase(database)
                .hostName(server.hostName())
                .uptimeSeconds(server.uptimeSeconds())
                .macros(services.storage().macros().ofNode())
                .build();
    }

    public static TableWriter.Options options(Query query, QueryContext context) {
        return Inserts.options(new Statement.InsertSource.FromQuery(query), context.settings());
    }

    /** Runs the query, and passes its rows on in blocks of the size that an INSERT would write. */
    public static void read(Query query, QueryContext context, TableResolver tables, Consumer<Block> out) {
        long blockRows = context.settings().get(QuerySettings.MIN_INSERT_BLOCK_SIZE_ROWS);
        long blockBytes = Math.min(context.settings().get(QuerySettings.MIN_INSERT_BLOCK_SIZE_BYTES),
                Inserts.mostBlockBytes(context));
        try (SelectResult result = SelectExecutor.execute(query, context, tables)) {
            BlockGatherer gathered = new BlockGatherer(result.schema(), context.allowance());
            for (Block block = result.next(); block != null; block = result.next()) {
                gathered.add(block);
                if (gathered.rowCount() >= blockRows || gathered.sizeBytes() >= blockBytes) {
                    flush(gathered, out);
                }
            }
            flush(gathered, out);
        }
    }

    private static void flush(BlockGatherer gathered, Consumer<Block> out) {
        if (gathered.rowCount() > 0) {
            Allowance.ask(gathered.sizeBytes());
            out.accept(gathered.take());
            gathered.clear();
        }
    }
}
