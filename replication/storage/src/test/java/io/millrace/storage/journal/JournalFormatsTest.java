package io.millrace.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.IndexedEntry;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogEntryCodec;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.storage.part.GoldenFile;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A report holds the bytes of each of the journal's records, so its golden file is theirs too. */
final class JournalFormatsTest {

    private static final UUID TABLE = new UUID(1, 2);
    private static final TablePath PATH = TablePath.of(TABLE, "01");
    private static final String LEDGER = new LedgerKey("g", "events", 3).path();
    private static final LedgerState STATE = new LedgerState("id", 12, 1, "n1", 2, new Counters(12, 12, 0, 0, 0, 0),
            List.of(), "token");
    private static final PartFact PART = PartFact.inserted(new PartId(3, 4), "all", 2, 100, new ContentChecksum(5, 6),
            "file", 0,
            List.of(new SourceRange("id", "events", 3, 10, 12)));
    private static final LogEntry ENTRY = new LogEntry.PartsAdded("token", "n1", "", 0, Optional.empty(),
            List.of(PART));
    private static final Intent INTENT = new Intent(
            "cluster", 1000, List.of(new ZnodeOp.SetData(LEDGER, STATE.encode(), 7),
                    new ZnodeOp.Create(PATH.blocks() + "/1", "hash", ZnodeOp.CreateMode.PERSISTENT),
                    new ZnodeOp.Delete("/refreshes/v", 2),
                    new ZnodeOp.Create(PATH.log() + "/" + TABLE + "-0/log-", LogEntryCodec.encode(ENTRY),
                            ZnodeOp.CreateMode.PERSISTENT_SEQUENTIAL)),
            true, List.of(9L));

    private static DiskReport report() {
        SortedMap<String, LedgerState> ledgers = new TreeMap<>(Map.of(LEDGER, STATE));
        NodeInfo node = NodeInfo.of("n1", "disk", "run", "1.0", 5, Map.of("transfer", "n1:9009"), Map.of("shard", "01"))
                .withFormatLevel(7);
        return new DiskReport("n1", "disk",
                List.of(new ReplicaReport(TABLE, PATH, "r1", 9, "hash", 8,
                        List.of(new PartRecord(TABLE, PART, PartState.PREPARED, "token", "", 1000)),
                        List.of(TailPiece.cloned(TABLE, PATH, 900, -1, 8, List.of(PART.partId())),
                                TailPiece.applied(TABLE, PATH, 1001, 8,
                                        List.of(new IndexedEntry(9, ENTRY.at(9), 1000, 77)))))),
                List.of(INTENT, new Intent("cluster", 1002, List.of(), false, List.of())), ledgers,
                Optional.of(new ZnodeCopy("cluster", List.of("former"), 800,
                        List.of(new RememberedNode("n1", "disk", Optional.of(node)),
                                new RememberedNode("n2", "other", Optional.empty())),
                        new TreeMap<>(Map.of(LEDGER, new ZnodeCopy.Value(STATE.encode(), 8, 77))), ledgers)));
    }

    @Test
    void theBytesStayAsTheyAre() throws IOException {
        GoldenFile.check("disk-report-1.bin", report().encode());

        assertThat(DiskReport.decode(GoldenFile.read("disk-report-1.bin"))).isEqualTo(report());
    }

    @Test
    void damageAndLaterVersionsAreNamed() {
        byte[] damaged = report().encode();
        damaged[100] ^= 1;

        assertThatThrownBy(() -> DiskReport.decode(damaged)).isInstanceOf(CorruptionException.class)
                .hasMessageContaining("damaged");
        assertThatThrownBy(() -> DiskReport.decode(new RecordFormat("MJDR", 2).encode(_ -> {})))
                .hasMessageContaining("upgrade the node");
    }

    @Test
    void anIntentTellsItsEntriesAndLedgers() {
        assertThat(INTENT.entries())
                .containsExactly(new Intent.Entry(PATH, TABLE.toString(), ENTRY, OptionalLong.of(9)));
        assertThat(INTENT.ledgers()).isEqualTo(Map.of(LEDGER, STATE));
    }

    @Test
    void beyondTheBoundTheOldestSpansGoWhateverTheCluster() {
        JournalLimits limits = new JournalLimits(Duration.ofSeconds(1), Duration.ofMinutes(1), Duration.ofMinutes(10),
                250);
        SortedMap<Long, Long> spanBytes = new TreeMap<>(Map.of(1L, 100L, 2L, 100L, 3L, 100L, 4L, 100L));

        assertThat(limits.outdated(spanBytes, 4 * Journal.SPAN_MS, Long.MAX_VALUE, 0)).containsExactly(1L, 2L);
    }
}
