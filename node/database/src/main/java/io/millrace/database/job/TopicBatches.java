package io.millrace.database.job;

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

/** Steps 2 and 3 of a job whose source is a Kafka table, for the share of this node's shard. Owned by the job's thread. */
final class TopicBatches implements AutoCloseable {
    private final JobServices shared;
    private final Batches batches;
    private @Nullable HistoryReader reader;
    /** What the reader was made of. */
    private @Nullable KafkaAccess opened;

    TopicBatches(JobServices shared, Batches batches) {
        this.shared = shared;
        this.batches = batches;
    }

    private String shard() {
        return shared.storage().macros().shard();
    }

    TopicShare shareOf(Job job) {
        return job.progress().shares().getOrDefault(shard(), TopicShare.NONE);
    }

    private KafkaAccess access(JobScene scene) {
        return ((KafkaEngine) shared.engineOf(scene.source())).access();
    }

    private HistoryReader reader(JobScene scene) {
        KafkaAccess access = access(scene);
        if (reader == null || !access.equals(opened)) {
            close();
            reader = access.newHistoryReader();
            opened = access;
        }
        return reader;
    }

    /** The share with the topic partitions that no share has yet, and that this shard consumes. */
    TopicShare claimed(JobScene scene) {
        KafkaTableSettings settings = access(scene).settings();
        Ledgers ledgers = shared.tables().services().kafka().ledgers();
        Set<String> taken = scene.job()
                .progress()
                .shares()
                .values()
                .stream()
                .flatMap(share -> share.cursors().stream())
                .map(TopicShare.Cursor::ledger)
                .collect(Collectors.toSet());
        TopicShare share = shareOf(scene.job());
        List<TopicShare.Cursor> cursors = new ArrayList<>(share.cursors());
        List<String> unowned = new ArrayList<>();
        boolean isComplete = true;
        String cluster = reader(scene).cluster();
        for (SourceRange held : reader(scene).holdings()) {
            LedgerKey key = ledgers.names().find(cluster, settings.group(), held.topic(), held.topicPartition());
            if (taken.contains(key.path()) || !settings.reading().share().covers(held.topicPartition())) {
                continue;
            }
            Optional<LedgerState> ledger = ledgers.read(key)
                    .map(Versioned::value)
                    .filter(found -> !TopicIds.areOfTwo(found.topicId(), held.topicId()));
            Optional<String> home = ledger.flatMap(this::homeOf);
            if (home.equals(Optional.of(shard()))) {
                long first = Math.min(held.firstOffset(), ledger.orElseThrow().nextOffset());
                cursors.add(new TopicShare.Cursor(key.path(), held.topicId(), first, first, first));
            } else {
                isComplete = false;
                if (home.isEmpty()) {
                    unowned.add(held.topic() + "-" + held.topicPartition());
                }
            }
        }
        return new TopicShare(cursors, isComplete, share.isInFirstRound(), share.isNear(),
                share.report()
                        .waiting(shared.storage().nodeName(),
                                unowned.isEmpty() ? "" : "no consumer has taken " + unowned.getFirst() + " yet"),
                share.skippedCount());
    }

    /** Claims what is new, and returns whether that was nothing. Ask just before a cut, since a topic may have got partitions. */
    boolean isStillComplete(JobScene scene) {
        TopicShare share = shareOf(scene.job());
        TopicShare now = claimed(scene);
        boolean isSame = share.isComplete() && now.isComplete() && now.cursors().equals(share.cursors());
        if (!isSame) {
            write(scene, now);
        }
        return isSame;
    }

    /** The rows of a topic partition belong where its consumer puts them. */
    private Optional<String> homeOf(LedgerState ledger) {
        Topology topology = shared.storage().topologies().current();
        return topology.find(ledger.shard())
                .or(() -> topology.shardOf(ledger.owner().split("/", 2)[0]))
                .map(Shard::name)
                .filter(topology.names()::contains);
    }

    /** The ledgers of these topic partitions, by their paths. */
    Map<String, Versioned<LedgerState>> ledgersOf(Stream<TopicShare> shares) {
        List<String> paths = shares.flatMap(share -> share.cursors().stream()).map(TopicShare.Cursor::ledger).toList();
        Map<String, Versioned<LedgerState>> found = new HashMap<>();
        shared.node()
                .znodes()
                .readExisting(paths, path -> path)
                .forEach((path, znode) -> found.put(path,
                        new Versioned<>(LedgerState.decode(znode.text(), path), znode.version())));
        return found;
    }

    /** Step 2: a round up to where the consumers are. */
    static TopicShare roundOf(TopicShare share, Map<String, Versioned<LedgerState>> ledgers) {
        return share.with(share.cursors()
                .stream()
                .map(cursor -> cursor.roundUpTo(ledgerOf(cursor, ledgers).value().nextOffset()))
                .toList());
    }

    /** @throws UserException INCORRECT_DATA (117) if it counts for another topic now */
    static Versioned<LedgerState> ledgerOf(TopicShare.Cursor cursor, Map<String, Versioned<LedgerState>> ledgers) {
        return Optional.ofNullable(ledgers.get(cursor.ledger()))
                .filter(ledger -> !TopicIds.areOfTwo(ledger.value().topicId(), cursor.topicId()))
                .orElseThrow(() -> new UserException(ErrorCode.INCORRECT_DATA,
                        "Topic " + cursor.key().topic() + " was created again during the job"));
    }

    void beginRound() {
        batches.beginRound();
    }

    /** If the job has changed, nothing is written, and the next step decides anew. */
    void write(JobScene scene, TopicShare next) {
        shared.znodes().tryReplace(scene.stored(), scene.job().withShare(shard(), next));
    }

    /** Shows in {@code system.jobs} why the job does not go on. */
    void report(JobScene scene, String reason) {
        TopicShare share = shareOf(scene.job());
        write(scene, share.with(share.report().waiting(shared.storage().nodeName(), reason)));
    }

    /** Step 3. Returns the pause after it. */
    Duration copyBatch(JobScene scene) {
        TopicShare share = shareOf(scene.job());
        return batches.copy(scene, share.isInFirstRound(), 0, readerAt(scene, share));
    }

    private Batches.Reader readerAt(JobScene scene, TopicShare share) {
        KafkaAccess access = access(scene);
        HistoryReader topics = reader(scene);
        Optional<KeyTableReader> keys = shared.tables()
                .inserts()
                .deduplicatorOf((KafkaEngine) shared.engineOf(scene.source()), scene.catalog())
                .map(Deduplicator::table);
        boolean mayOmit = MirrorTables.isQueue(scene.source())
                && scene.source().column(ChangeColumns.OMITTED).isPresent();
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
            MessageRows rows = RangeReader.newRows(access.settings(), scene.source().name().name(), access.columns(),
                    wanted,
                    shared.tables().services().server().formats());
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
                    written -> advance(scene.job().id(), share, cursors, batch.skippedCount(), written),
                    Optional.of(share.with(cursors))
                            .filter(rest -> !rest.isBetweenRounds())
                            .map(rest -> readerAt(scene, rest)));
        };
    }

    /** The version that a consumer took such a value from may have been replaced since. */
    private static void requireWholeChanges(Block rows) {
        ArrayColumn omitted = (ArrayColumn) Columns.full(rows.column(ChangeColumns.OMITTED));
        if (IntStream.range(0, rows.rowCount()).anyMatch(row -> omitted.lengthAt(row) > 0)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "A change in the topic leaves out values, which a job cannot look up. Let the view read the mirror's table");
        }
    }

    private Optional<List<ZnodeOp>> advance(UUID job, TopicShare before, List<TopicShare.Cursor> next, long skipped,
            HistoryWriter.Written written) {
        return shared.znodes()
                .read(job)
                .filter(now -> now.value().isRunning() && shareOf(now.value()).cursors().equals(before.cursors()))
                .map(now -> shared.znodes()
                        .replacement(now,
                                now.value()
                                        .withShare(shard(), shareOf(now.value()).advanced(next, skipped, written,
                                                shared.storage().nodeName(), batches.isRoundShort()))))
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
