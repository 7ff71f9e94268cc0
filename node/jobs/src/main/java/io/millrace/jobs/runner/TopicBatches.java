package io.millrace.jobs.runner;

import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.table.deduplication.Deduplicator;
import io.millrace.database.table.deduplication.KeyTableReader;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.insert.HistoryWriter;
import io.millrace.database.table.kafka.KafkaAccess;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.ChangeColumns;
import io.millrace.ingest.block.MessageRows;
import io.millrace.ingest.block.RunOrder;
import io.millrace.ingest.consume.HistoryReader;
import io.millrace.ingest.consume.RangeReader;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.source.TopicIds;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobZnodes;
import io.millrace.jobs.state.RunningJob;
import io.millrace.jobs.state.TopicShare;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies the messages of a job whose source is a Kafka table, in batches, from the topic partitions that the job reads in this node's
 * shard. It also finds out which topic partitions those are. The job's thread owns this object.
 */
final class TopicBatches implements AutoCloseable {
    private final JobServices services;
    private final Batches batches;
    private @Nullable HistoryReader reader;
    /** The settings of the Kafka table when the reader was made. The reader is replaced if they change. */
    private @Nullable KafkaAccess opened;

    TopicBatches(JobServices services, Batches batches) {
        this.services = services;
        this.batches = batches;
    }

    private TopicShare shareOf(Job job) {
        return job.shareOf(services.ownShard());
    }

    private KafkaAccess access(RunningJob running) {
        return ((KafkaEngine) services.engineOf(running.source())).access();
    }

    private HistoryReader reader(RunningJob running) {
        KafkaAccess access = access(running);
        if (reader == null || !access.equals(opened)) {
            // The statement has checked the letters against the catalog before the one that has the job.
            if (running.catalog().ddlIndex() > running.job().terms().ddlIndex() + 1) {
                new DeadLetterCheck(services, running.job().fullName(), running.source(), _ -> true)
                        .requireNoneParsable();
            }
            close();
            reader = access.newHistoryReader();
            opened = access;
        }
        return reader;
    }

    /**
     * Returns the topic partitions that the job reads in this shard, extended by those that this shard consumes and that the job has not
     * assigned to any shard yet. Nothing is stored.
     */
    TopicShare claimed(RunningJob running) {
        KafkaTableSettings settings = access(running).settings();
        Ledgers ledgers = services.tableServices().kafka().ledgers();
        Set<String> taken = running.job()
                .progress()
                .shares()
                .values()
                .stream()
                .flatMap(share -> share.cursors().stream())
                .map(TopicShare.Cursor::ledger)
                .collect(Collectors.toSet());
        TopicShare share = shareOf(running.job());
        List<TopicShare.Cursor> cursors = new ArrayList<>(share.cursors());
        List<String> unowned = new ArrayList<>();
        boolean isComplete = true;
        String cluster = reader(running).cluster();
        for (SourceRange held : reader(running).holdings()) {
            LedgerKey key = ledgers.names().find(cluster, settings.group(), held.topic(), held.topicPartition());
            if (taken.contains(key.path()) || !settings.reading().share().covers(held.topicPartition())) {
                continue;
            }
            Optional<LedgerState> ledger = ledgers.read(key)
                    .map(Versioned::value)
                    .filter(found -> !TopicIds.areOfTwo(found.topicId(), held.topicId()));
            Optional<String> home = ledger.flatMap(this::homeOf);
            if (home.equals(Optional.of(services.ownShard()))) {
                long first = Math.min(held.firstOffset(), ledger.orElseThrow().nextOffset());
                cursors.add(new TopicShare.Cursor(key.path(), held.topicId(), first, first, first));
            } else {
                isComplete = false;
                if (home.isEmpty()) {
                    unowned.add(held.topic() + "-" + held.topicPartition());
                }
            }
        }
        return new TopicShare(cursors, isComplete, share.isInFirstRound(), share.isNearEnd(),
                share.report()
                        .waiting(services.storage().nodeName(),
                                unowned.isEmpty() ? "" : "no consumer has taken " + unowned.getFirst() + " yet"),
                share.skippedCount());
    }

    /**
     * Returns whether every topic partition was already assigned to a shard in which the job reads it. If not, it stores the new ones of
     * this shard in the job. Call it just before the job fixes the offsets at which it ends, because a topic may have got more partitions.
     */
    boolean isStillComplete(RunningJob running) {
        TopicShare share = shareOf(running.job());
        TopicShare now = claimed(running);
        boolean isSame = share.isComplete() && now.isComplete() && now.cursors().equals(share.cursors());
        if (!isSame) {
            write(running, now);
        }
        return isSame;
    }

    /**
     * Returns the shard into which the consumer of a topic partition puts its rows, because the older rows belong there too. The result is
     * empty if no consumer has taken the topic partition. A consumer in an emptied shard writes only through Distributed tables, so any shard
     * can read for it, and the first one does.
     */
    private Optional<String> homeOf(LedgerState ledger) {
        Topology topology = services.storage().topologies().current();
        return topology.find(ledger.shard())
                .or(() -> topology.shardOf(ledger.owner().split("/", 2)[0]))
                .map(shard -> topology.find(shard.name()).orElse(topology.shards().getFirst()))
                .map(Shard::name);
    }

    /**
     * Reads the ledgers, the znodes with the consumers' committed offsets, for the topic partitions that the job reads in the given shards.
     * Returns them by their paths.
     */
    Map<String, Versioned<LedgerState>> ledgersOf(Stream<TopicShare> shares) {
        List<String> paths = shares.flatMap(share -> share.cursors().stream()).map(TopicShare.Cursor::ledger).toList();
        Map<String, Versioned<LedgerState>> found = new HashMap<>();
        services.node()
                .znodes()
                .readExisting(paths, path -> path)
                .forEach((path, znode) -> found.put(path,
                        new Versioned<>(LedgerState.decode(znode.text(), path), znode.version())));
        return found;
    }

    /**
     * Stores which topic partitions the job reads in this shard, and how far it has got. If the job has changed since it was read, nothing
     * is written, and the runner's next step decides anew.
     */
    void write(RunningJob running, TopicShare next) {
        services.znodes().tryReplace(running.stored(), running.job().withShare(services.ownShard(), next));
    }

    /** Stores why the job does not go on in this shard, so that {@code system.jobs} shows it. */
    void report(RunningJob running, String reason) {
        TopicShare share = shareOf(running.job());
        write(running, share.with(share.report().waiting(services.storage().nodeName(), reason)));
    }

    /**
     * Reads the job's next batches of messages from Kafka, writes their rows and commits them. Returns how long the job's thread should
     * pause afterwards.
     */
    Duration copy(RunningJob running) {
        TopicShare share = shareOf(running.job());
        return batches.copy(running, share.isInFirstRound(), 0, readerAt(running, share));
    }

    private Batches.Reader readerAt(RunningJob running, TopicShare share) {
        KafkaAccess access = access(running);
        HistoryReader topics = reader(running);
        Optional<KeyTableReader> keys = services.tables()
                .inserts()
                .deduplicatorOf((KafkaEngine) services.engineOf(running.source()), running.catalog())
                .map(Deduplicator::table);
        boolean mayOmit = MirrorTables.isQueue(running.source())
                && running.source().column(ChangeColumns.OMITTED).isPresent();
        return (writer, limits, context) -> {
            List<SourceRange> holdings = topics.holdings();
            List<TopicShare.Cursor> cursors = new ArrayList<>(
                    share.cursors().stream().map(cursor -> cursor.within(holdings)).toList());
            List<TopicShare.Cursor> open = cursors.stream().filter(cursor -> cursor.next() < cursor.upTo()).toList();
            Set<String> wanted = new HashSet<>(writer.sourceColumns());
            keys.ifPresent(_ -> wanted.addAll(KeyTableReader.placeColumns()));
            if (mayOmit) {
                wanted.add(ChangeColumns.OMITTED);
            }
            MessageRows rows = RangeReader.newRows(access.settings(), running.source().name().name(), access.columns(),
                    wanted,
                    services.tableServices().server().formats());
            List<SourceRange> ranges = open.stream().map(TopicShare.Cursor::rest).toList();
            HistoryReader.Batch batch = topics.read(ranges, rows,
                    new HistoryReader.Limits(limits.rowCount(), limits.sizeBytes()));
            if (mayOmit) {
                requireWholeChanges(batch.rows());
            }
            Block passed = keys
                    .map(table -> RunOrder.without(table.recordedRepeats(batch.rows(), ranges), batch.rows()))
                    .orElse(batch.rows());
            for (int i = 0; i < open.size(); i++) {
                cursors.set(cursors.indexOf(open.get(i)), open.get(i).at(batch.reached().get(i)));
            }
            long heldBytes = passed.sizeBytes();
            context.allowance().hold(heldBytes);
            return new Batches.Batch(() -> List.of(passed), batch.rows().rowCount(), heldBytes,
                    written -> advance(running.job().id(), share, cursors, batch.skippedCount(), written),
                    Optional.of(share.with(cursors))
                            .filter(rest -> !rest.isBetweenRounds())
                            .map(rest -> readerAt(running, rest)));
        };
    }

    /**
     * Fails the job on a change event of a mirrored database table in which Debezium has left out unchanged values. A consumer looks those
     * up in the row's last version, but that version may have been replaced by the time the job reads the change.
     */
    private static void requireWholeChanges(Block rows) {
        ArrayColumn omitted = (ArrayColumn) Columns.full(rows.column(ChangeColumns.OMITTED));
        if (IntStream.range(0, rows.rowCount()).anyMatch(row -> omitted.lengthAt(row) > 0)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "A change in the topic leaves out values, which a job cannot look up. Let the view read the mirror's table");
        }
    }

    /**
     * Returns the operation that moves the job's stored offsets for this shard past a batch. The result is empty if the job has ended or
     * those offsets are no longer where the batch began, and then the batch must not be committed.
     */
    private Optional<List<ZnodeOp>> advance(UUID job, TopicShare before, List<TopicShare.Cursor> next, long skipped,
            HistoryWriter.Written written) {
        return services.znodes()
                .read(job)
                .filter(now -> now.value().isRunning() && shareOf(now.value()).cursors().equals(before.cursors()))
                .map(now -> JobZnodes.replacement(now,
                        now.value()
                                .withShare(services.ownShard(), shareOf(now.value()).advanced(next, skipped, written,
                                        services.storage().nodeName(), batches.isRoundShort()))))
                .map(List::of);
    }

    @Override
    public void close() {
        if (reader != null) {
            reader.close();
            reader = null;
        }
    }
}
