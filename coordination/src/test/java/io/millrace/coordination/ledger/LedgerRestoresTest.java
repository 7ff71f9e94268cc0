package io.millrace.coordination.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LedgerRestoresTest {
    private static final Instant CUT = Instant.ofEpochMilli(1_700_000_000_000L);
    private static final LedgerKey FIRST = new LedgerKey("group", "events", 0);
    private static final long ROOM = 500_000;
    /** Several requests' worth. */
    private static final int MANY = 4000;

    private final MemoryZnodes znodes = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH)).connect();
    private final AtomicLong tokens = new AtomicLong();
    private final Ledgers ledgers = new Ledgers(znodes, new ManualTicker(), Duration.ofSeconds(2),
            () -> "t" + tokens.incrementAndGet());
    private final LedgerRestores restores = ledgers.restores();

    private static List<GroupRestore> to(long offset, int ledgerCount) {
        Map<LedgerKey, LedgerState> wanted = new LinkedHashMap<>();
        for (int i = 0; i < ledgerCount; i++) {
            wanted.put(new LedgerKey("group", "events", i), new LedgerState("id", offset, 2, LedgerState.RESTORE, 1,
                    new Counters(offset, offset, 0, 0, 0, 0), List.of(), "saved"));
        }
        return List.of(new GroupRestore("group", List.of("events"), CUT, wanted));
    }

    private List<Long> offsets() {
        return ledgers.readGroup("group", _ -> true).values().stream().map(LedgerState::nextOffset).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, MANY})
    void nothingChangesBeforeTheOperationsAreAppliedAndEverythingAfter(int ledgerCount) {
        var _ = ledgers.takeOwnership(FIRST, "one", "id", 9);
        var _ = ledgers.takeOwnership(FIRST, "two", "id", 9);

        List<ZnodeOp> ops = restores.ops(to(5, ledgerCount), ROOM);
        restores.finish();
        assertThat(offsets()).containsExactly(9L);
        assertThat(restores.cutOf("group", "events"::equals)).isEmpty();

        znodes.multi(ops);
        restores.finish();
        assertThat(offsets()).hasSize(ledgerCount).containsOnly(5L);
        assertThat(ledgers.read(FIRST).orElseThrow().value().epoch()).isEqualTo(3);
        assertThat(restores.cutOf("group", "events"::equals)).contains(CUT);
        assertThat(restores.cutOf("group", "other"::equals)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aConsumerThatStartsInBetweenMakesTheTransactionFail(boolean hasLedger) {
        if (hasLedger) {
            var _ = ledgers.takeOwnership(FIRST, "one", "id", 9);
        }
        List<ZnodeOp> ops = restores.ops(to(5, 1), ROOM);
        var _ = ledgers.takeOwnership(FIRST, "two", "id", 9);

        assertThatThrownBy(() -> znodes.multi(ops)).isInstanceOf(ZnodeConflictException.class);
        znodes.multi(restores.ops(to(5, 1), ROOM));
        assertThat(offsets()).containsExactly(5L);
    }

    @Test
    void piecesThatWereNeverDueDoNotMixWithLaterOnes() {
        List<ZnodeOp> abandoned = restores.ops(to(5, 1000), 0);
        List<ZnodeOp> later = restores.ops(to(7, 2), 0);

        assertThatThrownBy(() -> znodes.multi(abandoned)).isInstanceOf(ZnodeConflictException.class);
        znodes.multi(later);
        restores.finish();
        assertThat(offsets()).containsExactly(7L, 7L);
    }

    @Test
    void duePiecesAreAppliedBeforeALaterRestore() {
        znodes.multi(restores.ops(to(5, 2), 0));
        znodes.multi(restores.ops(to(7, 1), ROOM));
        restores.finish();

        assertThat(offsets()).containsExactly(7L, 5L);
    }

    @ParameterizedTest
    @EnumSource(MultiFault.class)
    void aPieceIsAppliedOnceWhateverHappensToTheRequest(MultiFault fault) {
        znodes.multi(restores.ops(to(5, 1), 0));
        znodes.failNextMulti(fault);

        restores.finish();

        assertThat(ledgers.read(FIRST).orElseThrow().version()).isZero();
        assertThat(offsets()).containsExactly(5L);
    }

    @Test
    void aSecondRestoreKeepsWhatTheFirstHasFoundDelivered() throws IOException {
        DeliveredRecords records = restores.delivered();
        znodes.multi(records.adding(Map.of(FIRST, new DeliveredOffsets("id", Map.of("db.lake", 90L, "db.out", 90L)))));
        znodes.multi(records.adding(Map.of(FIRST, new DeliveredOffsets("id", Map.of("db.out", 70L, "db.new", 70L)))));

        DeliveredOffsets both = records.read(FIRST).orElseThrow();
        assertThat(both.outputsThatHave(70)).containsExactlyInAnyOrder("db.lake", "db.out");
        assertThat(List.of(both.nextEndAfter(69), both.nextEndAfter(70), both.nextEndAfter(90)))
                .containsExactly(70L, 90L, Long.MAX_VALUE);
        assertThat(znodes.read(DeliveredRecords.deleting(FIRST).path()).orElseThrow().text())
                .isEqualTo(golden("delivered"));
        znodes.multi(records.deletingAny(List.of(FIRST, new LedgerKey("other", "events", 0))));
        assertThat(records.read(FIRST)).isEmpty();
    }

    @Test
    void textsAreThoseOfTheGoldenFiles() throws IOException {
        GroupRestore piece = to(5, 1).getFirst();
        RestoredTopics topics = RestoredTopics.NONE.with(List.of("events", "^logs-.*"), CUT);
        String due = ((ZnodeOp.SetData) restores.ops(List.of(piece), 0).getFirst()).text();
        assertThat(piece.encode()).isEqualTo(golden("group-restore"));
        assertThat(GroupRestore.decode(golden("group-restore"), "golden")).isEqualTo(piece);
        assertThat(topics.encode()).isEqualTo(golden("restored-topics"));
        assertThat(RestoredTopics.decode(golden("restored-topics"), "golden")).isEqualTo(topics);
        assertThat(due).isEqualTo(golden("restored-ledgers-due"));
    }

    private static String golden(String format) throws IOException {
        try (InputStream in = LedgerRestoresTest.class.getResourceAsStream("/golden/" + format + "-v1.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
