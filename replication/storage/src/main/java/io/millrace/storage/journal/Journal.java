package io.millrace.storage.journal;

import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.store.MetaSpace;
import io.millrace.storage.store.PartState;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.StoreBatch;
import io.millrace.storage.table.PartSetChange;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** The journal's records in one store. It needs neither ZooKeeper nor open tables. Stateless; for any thread. */
public final class Journal {

    /** Log tails and intents are kept, and trimmed, by the span of time in which they were written. */
    static final long SPAN_MS = 10_000;

    private static final String SPACE = "journal";
    private static final String RECORDS = "r/";
    private static final String TAIL = "/t/";
    private static final String INTENT = "/i/";
    private static final String OUTCOME = "/o";
    /** Released versions store the {@link ZnodeCopy} under this key, so the key keeps its older name. */
    private static final String ZNODE_COPY = "mirror";
    private static final String FLOOR = "floor";
    private static final String SEEN = "seen/";
    private static final int SPAN_DIGITS = 16;

    private final PartStore store;
    private final MetaSpace space;

    /** Log tails and intents, the oldest first. */
    public record Records(List<TailPiece> tails, List<Intent> intents) {}

    public Journal(PartStore store) {
        this.store = store;
        this.space = store.space(SPACE);
    }

    /** Makes the log tail's entries durable with the change that raises the applied index. */
    public void add(TailPiece piece, PartSetChange change) {
        change.put(space, spanKey(piece.atMs() / SPAN_MS) + TAIL + piece.tableId() + "/"
                + hex(piece.fromIndexExclusive()) + hex(piece.toIndex()), piece.encode());
    }

    /**
     * @param name sorts after those that this process has given before
     * @return its key
     */
    String add(Intent intent, String name) {
        String key = spanKey(intent.atMs() / SPAN_MS) + INTENT + name;
        store.commitUnsynced(new StoreBatch().put(space, key, intent.encode()));
        return key;
    }

    void applied(String intentKey, List<Long> logIndexes) {
        store.commitUnsynced(new StoreBatch().put(space, intentKey + OUTCOME, Intent.encodeOutcome(logIndexes)));
    }

    void refused(String intentKey) {
        store.commitUnsynced(new StoreBatch().delete(space, intentKey));
    }

    public Records records() {
        return decode(space.scan(RECORDS));
    }

    private static Records decode(Map<String, byte[]> stored) {
        Records records = new Records(new ArrayList<>(), new ArrayList<>());
        stored.forEach((key, value) -> {
            if (key.startsWith(TAIL, RECORDS.length() + SPAN_DIGITS)) {
                records.tails().add(TailPiece.decode(value));
            } else if (!key.endsWith(OUTCOME)) {
                records.intents().add(Intent.decode(value, Optional.ofNullable(stored.get(key + OUTCOME))));
            }
        });
        return records;
    }

    /** The newest of the intents, the oldest first. It reads all records, but decodes only these. */
    List<Intent> lastIntents(int count) {
        SequencedMap<String, byte[]> last = new LinkedHashMap<>();
        space.forEach(RECORDS, (key, value) -> {
            if (key.startsWith(INTENT, RECORDS.length() + SPAN_DIGITS) && last.put(key, value) == null
                    && last.size() > 2 * count) {
                last.pollFirstEntry();
            }
        });
        return decode(last).intents();
    }

    boolean isPrepared(UUID tableId, PartId part) {
        return store.record(tableId, part).filter(record -> record.state() == PartState.PREPARED).isPresent();
    }

    /** The bytes of log tails and intents in each span, by its number. */
    SortedMap<Long, Long> spanBytes() {
        SortedMap<Long, Long> sizes = new TreeMap<>();
        space.forEach(RECORDS, (key, value) -> sizes.merge(
                HexFormat.fromHexDigitsToLong(key, RECORDS.length(), RECORDS.length() + SPAN_DIGITS),
                (long) key.length() + value.length, Long::sum));
        return sizes;
    }

    /** Deletes the records of a span, and raises the floor by what they say. Only the keeper's thread writes the floor. */
    void trim(long span) {
        Map<String, byte[]> stored = space.scan(spanKey(span));
        Records records = decode(stored);
        SortedMap<String, LedgerState> floor = floor();
        records.tails()
                .forEach(piece -> piece.entries()
                        .values()
                        .forEach(entry -> LedgerStates.advance(floor, LedgerStates.of(entry))));
        records.intents()
                .stream()
                .filter(Intent::isApplied)
                .forEach(intent -> LedgerStates.advance(floor, intent.ledgers()));
        StoreBatch batch = new StoreBatch().put(space, FLOOR, LedgerStates.encode(floor));
        stored.keySet().forEach(key -> batch.delete(space, key));
        store.commitUnsynced(batch);
    }

    /** See {@link DiskReport#floor}. */
    public SortedMap<String, LedgerState> floor() {
        return read(FLOOR).map(LedgerStates::decode).orElseGet(TreeMap::new);
    }

    /** Empty if the node has never been in a cluster with this release. */
    public Optional<ZnodeCopy> znodeCopy() {
        return read(ZNODE_COPY).map(ZnodeCopy::decode);
    }

    /** Synced, because trimming relies on it. */
    void put(ZnodeCopy znodeCopy) {
        space.put(ZNODE_COPY, znodeCopy.encode());
    }

    /** Some ledgers as they were in this cluster, more recently than the znode copy has them. */
    SortedMap<String, LedgerState> seen(String clusterId) {
        return read(SEEN + clusterId).map(LedgerStates::decode).orElseGet(TreeMap::new);
    }

    void putSeen(String clusterId, SortedMap<String, LedgerState> ledgers) {
        store.commitUnsynced(new StoreBatch().put(space, SEEN + clusterId, LedgerStates.encode(ledgers)));
    }

    /**
     * Discards log tails, intents and the floor. It is for a node whose history the cluster does not continue, because it has forked or was
     * left out of a recovery. Other nodes keep theirs: until the new logs are applied, a second recovery would need them.
     */
    public void forget() {
        space.deleteAll(RECORDS);
        space.delete(FLOOR);
    }

    /** Notes that this node has {@linkplain #forget forgotten} the journal of a fork, on adopting that cluster. */
    public void noteFork(String clusterId, long nowMs) {
        var _ = add(new Intent(clusterId, nowMs, List.of(), false, List.of()), "fork");
    }

    private Optional<byte[]> read(String key) {
        return Optional.ofNullable(space.get(key));
    }

    private static String spanKey(long span) {
        return RECORDS + hex(span);
    }

    static String hex(long number) {
        return HexFormat.of().toHexDigits(number);
    }
}
