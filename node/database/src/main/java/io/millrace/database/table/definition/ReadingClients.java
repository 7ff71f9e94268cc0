package io.millrace.database.table.definition;

import io.millrace.coordination.ledger.Ledgers;
import io.millrace.ingest.block.BlockSink;
import io.millrace.ingest.consume.HistoryReader;
import io.millrace.ingest.consume.KafkaTableConsumer;
import io.millrace.ingest.seek.SeekCommand;
import io.millrace.ingest.seek.TableSeek;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.source.KafkaConnection;
import io.millrace.ingest.source.LogProbe;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;

/** Makes what reads the topics of a table. Any thread. */
public interface ReadingClients {
    Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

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

        @Override
        public List<TableSeek.Moved> seek(KafkaTableSettings settings, KafkaClientConfig config, String clientId,
                Ledgers ledgers, SeekCommand order) {
            try (KafkaConnection own = new KafkaConnection(config, settings.group(), clientId, clientId, 1, 1,
                    ANSWER_TIMEOUT); LogProbe probe = own.newProbe().orElseThrow()) {
                return new TableSeek(ledgers, settings.group(), own, probe, InstantSource.system())
                        .run(settings.topics(), order);
            }
        }
    };

    /** Not started yet. */
    KafkaTableConsumer consumer(KafkaTableConsumer.Identity identity, KafkaTableSettings settings,
            KafkaClientConfig config, BlockSink sink, KafkaTableConsumer.Environment environment);

    HistoryReader historyReader(KafkaTableSettings settings, KafkaClientConfig config, String clientId);

    /** Looks up the offsets that the command means, and moves the ledgers there. */
    List<TableSeek.Moved> seek(KafkaTableSettings settings, KafkaClientConfig config, String clientId, Ledgers ledgers,
            SeekCommand order);
}
