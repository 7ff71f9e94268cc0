package io.millrace.backup.offsets;

import io.millrace.backup.format.BackupManifest;
import io.millrace.backup.operation.BackupWatch;
import io.millrace.backup.operation.RestoreSettings;
import io.millrace.backup.plan.RestorePlan;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.table.definition.KafkaSetup;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.kafka.KafkaFeed;
import io.millrace.database.table.kafka.KafkaFeeds;
import io.millrace.ingest.seek.GroupDescription;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Plans the Kafka side of one RESTORE. Owned by its thread. The methods block while they ask the brokers, and throw
 * {@link io.millrace.coordination.failure.RetriableException} if ZooKeeper does not answer.
 */
public final class OffsetPlanner {
    /** Longer than the session timeout of Millrace's consumers. */
    private static final Duration MEMBERS_TIME_OUT = Duration.ofSeconds(15);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final TableServices services;
    private final BackupManifest backup;
    private final RestoreSettings settings;
    private final BackupWatch watch;
    private final Map<String, GroupDescription> silentBrokers = new HashMap<>();

    public OffsetPlanner(TableServices services, BackupManifest backup, RestoreSettings settings, BackupWatch watch) {
        this.services = services;
        this.backup = backup;
        this.settings = settings;
        this.watch = watch;
    }

    /**
     * Step 1, and again step 5, once no node consumes the {@code held} tables. Then its refusals count, and its operations are the ones
     * to publish. It moves no position.
     */
    public OffsetPlan plan(RestorePlan plan, Set<UUID> held) {
        services.kafka().ledgers().restores().finish();
        Deadline deadline = Deadline.after(services.storage().ticker(), MEMBERS_TIME_OUT);
        while (true) {
            PresentPositions present = new AskedPositions(services.under(plan.after()), silentBrokers,
                    watch::checkCancelled);
            OffsetDecision decision = OffsetDecision.of(
                    OffsetCase.of(backup, plan, settings, present, shards(), this::read), held,
                    services.storage().context().clock().instant());
            if (decision.hasStrangers() && !settings.isDryRun() && !deadline.isPassed()) {
                watch.phase("waiting for the members of a consumer group to time out");
                if (deadline.sleep(PAUSE)) {
                    continue;
                }
            }
            return new OffsetPlan(decision, present, services.kafka().ledgers());
        }
    }

    private List<String> shards() {
        return Stream
                .concat(services.storage().topologies().fresh().shards().stream().map(Shard::name),
                        Stream.of(services.storage().macros().shard()))
                .distinct()
                .toList();
    }

    private KafkaFeeds read(Catalog catalog, List<String> shards) {
        KafkaSetup setup = services.kafka().setup().under(catalog);
        return new KafkaFeeds(catalog,
                table -> KafkaFeed.of(table, services.storage().macros(), setup, services.kafka().defaults(), shards));
    }
}
