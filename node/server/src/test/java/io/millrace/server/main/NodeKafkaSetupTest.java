package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.configfile.ConfigFiles;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.definition.KafkaSetup;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.kafka.KafkaDefinition;
import io.millrace.ingest.budget.CommitBudget;
import io.millrace.ingest.budget.IngestBudget;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.NodeConfigParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeKafkaSetupTest {
    @TempDir
    private Path dir;

    private Map<String, Object> consumer(String arguments) throws IOException {
        NodeConfig config = NodeConfigParser.parse(ConfigFiles.load(Files.writeString(dir.resolve("config.yaml"), """
                placement: {availability_zone: zone-b}
                kafka: {client_rack: of-node, fetch_min_bytes: 1}
                named_collections:
                  plain: {kafka_num_consumers: 2}
                  nested:
                    kafka:
                      consumer:
                        kafka_topic: [{name: other, fetch_min_bytes: 2}, {name: t, fetch_min_bytes: 3}]
                """)));
        Catalog catalog = Catalogs.after("CREATE NAMED COLLECTION made AS kafka.consumer.client.rack = 'of-sql'",
                "CREATE TABLE q (n UInt8) ENGINE = Kafka(" + arguments
                        + ", kafka_broker_list = 'localhost:1', kafka_topic_list = 't', kafka_group_name = g, kafka_format = CSV)");
        KafkaSetup setup = new NodeKafkaSetup(() -> config, () -> catalog, IngestBudget.unlimited(),
                new CommitBudget(50));
        TableEntry table = Catalogs.table(catalog, "q");
        KafkaTableSettings settings = KafkaDefinition.of(table, new Macros(Map.of()), setup,
                KafkaTableSettings.SessionDefaults.CLICKHOUSE);
        return new KafkaClientConfig(KafkaDefinition.section(table, settings, setup), settings).consumer();
    }

    @Test
    void theSectionOfACollectionReplacesThatOfTheNode() throws IOException {
        assertThat(consumer("plain")).containsEntry("client.rack", "of-node");
        assertThat(consumer("nested")).doesNotContainKey("client.rack").containsEntry("fetch.min.bytes", "3");
        assertThat(consumer("made")).containsEntry("client.rack", "of-sql");
    }

    @Test
    void theRackIsTheConfiguredZone() throws IOException {
        assertThat(consumer("plain, kafka_autodetect_client_rack = 'AWS_ZONE_ID'")).containsEntry("client.rack",
                "zone-b");
    }

    private static Map<String, String> formatSettings(String type, String format) {
        NodeConfig config = NodeConfigParser.parse(ConfigFiles.empty());
        Catalog catalog = Catalogs.after("CREATE TABLE q (n " + type + ") ENGINE = Kafka('localhost:1', 't', 'g', '"
                + format
                + "') SETTINGS input_format_try_infer_dates = 'yes', output_format_orc_compression_block_size = '1M'");
        return KafkaDefinition
                .of(Catalogs.table(catalog, "q"), new Macros(Map.of()),
                        new NodeKafkaSetup(() -> config, () -> catalog, IngestBudget.unlimited(), new CommitBudget(50)),
                        KafkaTableSettings.SessionDefaults.CLICKHOUSE)
                .formatSettings();
    }

    @Test
    void settingsThatLevel4IgnoredCountOnlyForNewerTypesAndFormats() {
        assertThat(formatSettings("UInt8", "CSV")).doesNotContainKeys("input_format_try_infer_dates",
                "output_format_orc_compression_block_size");
        assertThat(formatSettings("Array(JSON)", "CSV")).containsKey("input_format_try_infer_dates");
        assertThat(formatSettings("UInt8", "ORC")).containsKey("output_format_orc_compression_block_size");
    }
}
