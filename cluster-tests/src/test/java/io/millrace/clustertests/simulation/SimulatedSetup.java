package io.millrace.clustertests.simulation;

import io.millrace.coordination.ledger.Ledgers;
import io.millrace.database.table.definition.KafkaSetup;
import io.millrace.database.table.definition.ReadingClients;
import io.millrace.ingest.block.BlockSink;
import io.millrace.ingest.consume.HistoryReader;
import io.millrace.ingest.consume.KafkaTableConsumer;
import io.millrace.ingest.consume.ResetPolicy;
import io.millrace.ingest.memory.SimulatedRecordSources;
import io.millrace.ingest.produce.KafkaTableProducer;
import io.millrace.ingest.produce.TransactionalTopic;
import io.millrace.ingest.seek.SeekCommand;
import io.millrace.ingest.seek.TableSeek;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.source.LogProbe;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Connects the Kafka tables of one process to the simulated brokers. One thread. */
final class SimulatedSetup implements KafkaSetup, ReadingClients {
    private final World world;
    private final String node;
    private final SimulatedProcess process;
    private final SimulatedThreads threads;
    private final Map<String, SimulatedRecordSources> byGroup = new HashMap<>();

    SimulatedSetup(World world, String node, SimulatedProcess process, SimulatedThreads threads) {
        this.world = world;
        this.node = node;
        this.process = process;
        this.threads = threads;
    }

    private SimulatedRecordSources brokers(KafkaTableSettings settings) {
        return byGroup.computeIfAbsent(settings.group(), group -> world.kafka().connect(group, node, process, threads));
    }

    @Override
    public KafkaSection section() {
        return KafkaSection.EMPTY;
    }

    @Override
    public ReadingClients clients() {
        return this;
    }

    @Override
    public TransactionalTopic topicOf(KafkaTableSettings settings, KafkaTableProducer producer) {
        return world.kafka().output(settings.topics().getFirst()).from(brokers(settings));
    }

    @Override
    public KafkaTableConsumer consumer(KafkaTableConsumer.Identity identity, KafkaTableSettings settings,
            KafkaClientConfig config, BlockSink sink, KafkaTableConsumer.Environment environment) {
        return new KafkaTableConsumer(identity, settings, ResetPolicy.EARLIEST, sink, environment, brokers(settings),
                brokers(settings));
    }

    @Override
    public HistoryReader historyReader(KafkaTableSettings settings, KafkaClientConfig config, String clientId) {
        return new HistoryReader(settings, brokers(settings).newReader(JobWork.TOPIC), brokers(settings));
    }

    @Override
    public List<TableSeek.Moved> seek(KafkaTableSettings settings, KafkaClientConfig config, String clientId,
            Ledgers ledgers, SeekCommand order) {
        try (LogProbe probe = brokers(settings).newSeekProbe()) {
            return new TableSeek(ledgers, settings.group(), brokers(settings), probe, world.clock())
                    .run(settings.topics(), order);
        }
    }
}
