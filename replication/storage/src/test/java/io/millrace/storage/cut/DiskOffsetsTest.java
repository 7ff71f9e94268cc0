package io.millrace.storage.cut;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerPosition;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.CommitScope;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.IndexedEntry;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.table.TablePath;
import io.millrace.storage.journal.TailPiece;
import io.millrace.storage.journal.ZnodeCopy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class DiskOffsetsTest {
    private static final UUID BUSY = new UUID(1, 1);
    private static final UUID RARE = new UUID(2, 2);
    private static final LedgerKey KEY = new LedgerKey("a group", "topic", 0);

    private final List<TailPiece> tails = new ArrayList<>();

    private static LedgerState state(long nextOffset, long inserted, long epoch) {
        return new LedgerState("id", nextOffset, 0, "owner", epoch, new Counters(inserted, inserted, 0, 0, 0, 0),
                List.of(), "token");
    }

    private void commit(long nextOffset, int logCount, UUID... appliedBy) {
        CommitScope scope = new CommitScope(logCount,
                List.of(LedgerPosition.of(KEY, 1, state(nextOffset, nextOffset, 1), 0)), Optional.empty());
        LogEntry entry = new LogEntry.PartsAdded("token-" + nextOffset, "r", "", 0, Optional.empty(), List.of(), scope);
        for (UUID table : appliedBy) {
            tails.add(TailPiece.applied(table, TablePath.of(table, "01"), 0, nextOffset - 1,
                    List.of(new IndexedEntry(nextOffset, entry, 0, 0))));
        }
    }

    private DiskOffsets offsets(LedgerState copied, UUID... tables) {
        ZnodeCopy znodeCopy = new ZnodeCopy("cluster", List.of(), 0, List.of(),
                new TreeMap<>(Map.of(KEY.path(), new ZnodeCopy.Value(copied.encode(), 0, 0))),
                new TreeMap<>());
        return new DiskOffsets(tails, Map.of(), Optional.of(znodeCopy), Set.of(tables));
    }

    private static long offsetOf(DiskOffsets offsets) {
        return Objects.requireNonNull(offsets.ledgers().get(KEY)).nextOffset();
    }

    @Test
    void aLedgerStandsAfterTheLastCommitThatTheTablesHave() {
        commit(10, 2, BUSY, RARE);
        commit(20, 1, BUSY);

        DiskOffsets both = offsets(state(30, 30, 1), BUSY, RARE);

        assertThat(offsetOf(both)).isEqualTo(20);
        assertThat(both.of(RARE, List.of(), _ -> true).doubts()).isEmpty();
        assertThat(offsetOf(offsets(state(30, 30, 1), RARE))).isEqualTo(10);
    }

    @Test
    void theZnodeCopyTellsOfASeekAndOfAnIdleTable() {
        assertThat(offsetOf(offsets(state(7, 7, 1), BUSY))).isEqualTo(7);
        commit(10, 1, BUSY);
        assertThat(offsetOf(offsets(state(500, 10, 2), BUSY))).isEqualTo(500);
    }

    @Test
    void aBlockThatHasReachedOnlySomeTablesIsNamed() {
        commit(10, 2, BUSY, RARE);
        commit(20, 2, BUSY);

        DiskOffsets both = offsets(state(0, 0, 1), BUSY, RARE);

        assertThat(both.of(BUSY, List.of(), _ -> true).doubts()).isEmpty();
        assertThat(both.of(RARE, List.of(), _ -> true).doubts()).singleElement()
                .asString()
                .contains("before offset 20");
        assertThat(both.of(RARE, List.of(), _ -> true).mayRepeat()).isFalse();
        assertThat(both.of(RARE, List.of(), _ -> false).doubts()).isEmpty();
        assertThat(offsets(state(0, 0, 1), RARE).of(RARE, List.of(), _ -> true).doubts()).isEmpty();
    }

    @Test
    void rowsThatTheJournalDoesNotAccountForAreNamed() {
        commit(10, 1, BUSY);
        PartFact cloned = PartFact.inserted(new PartId(1, 1), "all", 1, 1, new ContentChecksum(1, 1), "f", 0,
                List.of(new SourceRange("id", "topic", 0, 10, 15)));

        assertThat(offsets(state(0, 0, 1), BUSY).of(BUSY, List.of(cloned), _ -> true).doubts()).singleElement()
                .asString()
                .contains("before 15");
        assertThat(offsets(state(0, 0, 1), BUSY).of(BUSY, List.of(cloned), _ -> true).mayRepeat()).isTrue();
        assertThat(new DiskOffsets(tails, Map.of(), Optional.empty(), Set.of(BUSY)).of(BUSY, List.of(), _ -> true)
                .mayRepeat()).isTrue();
        assertThat(new DiskOffsets(tails, Map.of(), Optional.empty(), Set.of(BUSY)).of(BUSY, List.of(), _ -> true)
                .doubts()).singleElement()
                .asString()
                .contains("not known");
    }
}
