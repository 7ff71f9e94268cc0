package io.millrace.database.table.definition;

import io.millrace.ingest.block.BlockSink;
import io.millrace.ingest.consume.HistoryReader;
import io.millrace.ingest.consume.KafkaTableConsumer;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaTableSettings;

/** Makes what reads the topics of a table. Any thread. */
public interface ReadingClients {
    /** With Kafka's own clients. */
    ReadingClients KAFKA = new ReadingClients() {
        @Override
        public KafkaTableConsumer consumer(KafkaTableConsumer.Identity identity, KafkaTableSettings settings,
                KafkaClientConfig config, BlockSink sink, KafkaTableConsumer.Environment environment) {
            return new KafkaTableConsumer(identity, settings, config, sink, environment);
        }

        @Override
        public HistoryReader historyReader(KafkaTableSettings settings, KafkaClientConfig config, String clientId) {
            return new HistoryReader(settings, config, clientId);
        }
    };

    /** Not started yet. */
    KafkaTableConsumer consumer(KafkaTableConsumer.Identity identity, KafkaTableSettings settings,
            KafkaClientConfig config, BlockSink sink, KafkaTableConsumer.Environment environment);

    HistoryReader historyReader(KafkaTableSettings settings, KafkaClientConfig config, String clientId);
}
