package io.millrace.backup.offsets;

import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.member.ClusterLevel;
import io.millrace.database.table.definition.KafkaServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.kafka.KafkaDefinition;
import io.millrace.database.table.kafka.KafkaFeed;
import io.millrace.ingest.seek.GroupDescription;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.source.KafkaConnection;
import io.millrace.ingest.source.LogProbe;
import io.millrace.ingest.source.OutsideView;
import io.millrace.values.error.UserException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Asks ZooKeeper and the brokers, each question once. Owned by one thread. */
final class AskedPositions implements PresentPositions {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final TableServices services;
    /** Why brokers did not answer, by broker list. Shared by the plans of a RESTORE, so that it waits for them only once. */
    private final Map<String, GroupDescription> silent;
    private final Runnable checkCancelled;
    private final Map<String, Map<LedgerKey, LedgerState>> ledgers = new HashMap<>();
    private final Map<List<String>, GroupDescription> looks = new HashMap<>();
    /** The path of a Kafka cluster's ledgers, by cluster, group and topic. */
    private final Map<List<String>, String> paths = new HashMap<>();

    /** @param services under the catalog that the RESTORE leads to */
    AskedPositions(TableServices services, Map<String, GroupDescription> silent, Runnable checkCancelled) {
        this.services = services;
        this.silent = silent;
        this.checkCancelled = checkCancelled;
    }

    @Override
    public Map<LedgerKey, LedgerState> ledgers(String group) {
        return ledgers.computeIfAbsent(group, _ -> services.kafka().ledgers().readGroup(group, _ -> true));
    }

    @Override
    public LedgerKey locate(String cluster, String group, String topic, int topicPartition) {
        LedgerKey own = new LedgerKey(cluster, group, topic, topicPartition);
        return ledgers(group).containsKey(own) ? own
                : own.in(paths.computeIfAbsent(List.of(cluster, group, topic),
                        _ -> services.kafka().ledgers().names().find(cluster, group, topic, topicPartition).cluster()));
    }

    @Override
    public GroupDescription look(KafkaFeed table, String group) {
        return looks.computeIfAbsent(List.of(table.name().toString(), group),
                _ -> Objects.requireNonNullElseGet(silent.get(table.brokers()), () -> ask(table, group)));
    }

    private GroupDescription ask(KafkaFeed table, String group) {
        checkCancelled.run();
        KafkaServices kafka = services.kafka();
        KafkaTableSettings settings = KafkaDefinition.of(table.table(), services.storage().macros(), kafka.setup(),
                kafka.defaults());
        KafkaClientConfig config = new KafkaClientConfig(
                KafkaDefinition.section(table.table(), settings, kafka.setup()), settings);
        String client = "millrace-restore-" + table.name();
        try (KafkaConnection brokers = new KafkaConnection(config, group, client, client, 1, 1, TIMEOUT);
                LogProbe probe = brokers.newProbe().orElseThrow();
                OutsideView view = brokers.newView(settings.topics()).orElseThrow()) {
            GroupDescription look = GroupDescription.ask(settings.topics(), brokers, probe, view);
            if (look instanceof GroupDescription.Unknown unknown && unknown.isSilent()) {
                silent.put(table.brokers(), look);
            }
            return look;
        } catch (UserException | UncheckedIOException e) {
            return new GroupDescription.Unknown(String.valueOf(e.getMessage()), false); // such as a missing certificate
        }
    }

    @Override
    public boolean canWithhold() {
        return new ClusterLevel(services.storage().context().znodes()).behind().isEmpty();
    }
}
