package io.millrace.database.table.definition;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.rescue.RescueMode;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.catalog.Catalog;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.replica.BlockInserter;
import io.millrace.storage.replica.Replicas;
import io.millrace.values.text.FormatSettings;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.function.Supplier;

/**
 * What tables need of the node.
 *
 * @param processId unique to this run of the process
 * @param contexts surroundings of views, defaults and keys: the server's, not a session's
 * @param kafka the configuration's section and the named collections
 * @param kafkaDefaults settings of the default profile that Kafka tables read
 * @param maxPartitions table partitions that one block of a Kafka table may touch
 */
public record TableServices(String node, String processId, Path userFilesPath, Replicas replicas,
        BlockInserter inserter, Macros macros,
        Ledgers ledgers, FormatSettings formats, KafkaSetup kafka,
        KafkaTableSettings.SessionDefaults kafkaDefaults,
        long maxPartitions, ZoneId zone, Supplier<QueryContext> contexts, Ticker ticker, Failpoints failpoints,
        Meters meters, MergeServices merging, TableRetention retention) {

    public RescueMode rescue() {
        return inserter.context().fence().rescue();
    }

    /** For checking tables against a catalog that is not in force yet. */
    public TableServices under(Catalog catalog) {
        return new TableServices(node, processId, userFilesPath, replicas, inserter, macros, ledgers, formats,
                kafka.under(catalog),
                kafkaDefaults, maxPartitions, zone, contexts, ticker, failpoints, meters, merging, retention);
    }
}
