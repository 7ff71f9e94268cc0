package io.millrace.storage.replica;

import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.meter.Counter;
import io.millrace.storage.store.MetaSpace;
import io.millrace.storage.table.PartSetChange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Reports each lost part of one table once, and counts the losses that the log has declared. For any thread. */
public final class PartLosses {
    static final String SPACE = "losses";
    private static final Logger LOG = LoggerFactory.getLogger(PartLosses.class);
    private static final int MAX_RANGES_TOLD = 20;

    private final ReplicaSpec spec;
    private final Counter meter;
    private final MetaSpace space;
    private final String key;
    /** Reported, but not declared yet. */
    private final Set<PartId> reported = ConcurrentHashMap.newKeySet();
    private final AtomicLong declaredCount;

    PartLosses(ReplicaSpec spec, ReplicaContext context) {
        this.spec = spec;
        this.meter = context.meters().lost;
        this.space = context.store().space(SPACE);
        this.key = spec.tableId().toString();
        byte[] stored = space.get(key);
        this.declaredCount = new AtomicLong(stored == null ? 0 : ByteBuffer.wrap(stored).getLong());
    }

    /** Says which rows are missing, and which messages had them. */
    public static String describe(PartFact part) {
        String ranges = part.sourceRanges()
                .stream()
                .limit(MAX_RANGES_TOLD)
                .map(range -> range.topic() + "/" + range.topicPartition() + " offsets " + range.firstOffset() + " to "
                        + (range.endOffsetExclusive() - 1))
                .collect(Collectors.joining(", "));
        return "no replica has a good copy of its " + part.rowCount() + " rows, "
                + (ranges.isEmpty() ? "which do not come from Kafka" : "read from " + ranges)
                + (part.sourceRanges().size() > MAX_RANGES_TOLD ? " and others" : "");
    }

    /** The part is lost, but still in the part set. */
    void found(PartFact part) {
        if (reported.add(part.partId())) {
            meter.increment();
            LOG.error(
                    "Part {} ({}) of {} is lost: {}. Queries that may need these rows fail."
                            + " While system.replication_queue lists the part, you can restore it: put a valid copy"
                            + " into store/quarantine/{}.sst of a node and restart that node",
                    part.name(), part.partId(), spec.path(), describe(part), part.partId());
        }
    }

    /** Adds the new count to the change that applies these entries. */
    void record(List<LogEntry.PartLost> entries, PartSetChange change) {
        if (!entries.isEmpty()) {
            change.put(space, key, ByteBuffer.allocate(Long.BYTES).putLong(declaredCount() + entries.size()).array());
        }
    }

    void applied(LogEntry.PartLost entry) {
        declaredCount.incrementAndGet();
        boolean isNews = !reported.remove(entry.part());
        if (isNews) {
            meter.increment();
        }
        LOG.atLevel(isNews ? Level.ERROR : Level.INFO)
                .log("Replica {} declared a part of {} lost: {}", entry.replica(), spec.path(), entry.reason());
    }

    /** The declarations that this replica has applied. A clone skips entries, so replicas may differ. */
    public long declaredCount() {
        return declaredCount.get();
    }

    void delete() {
        if (declaredCount() > 0) {
            space.delete(key);
        }
    }
}
