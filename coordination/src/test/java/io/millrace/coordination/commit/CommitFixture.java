package io.millrace.coordination.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.commit.CommitOutcome.Committed;
import io.millrace.coordination.commit.TargetResult.Logged;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.IndexedEntry;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.TableSchema;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.znode.FaultyZnodes;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;

/** Two tables, a committer whose requests can be lost, and blocks to commit. */
abstract class CommitFixture {
    static final TablePath T1 = new TablePath("/tables/t1/01");
    static final TablePath T2 = new TablePath("/clickhouse/tables/01/t2");
    static final LedgerKey P0 = new LedgerKey("group", "topic", 0);
    static final LedgerKey P1 = new LedgerKey("group", "topic", 1);
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    final ManualTicker ticker = new ManualTicker();
    FaultyZnodes znodes;
    Znodes other;
    Tables tables;
    Ledgers ledgers;
    WriterFence fence;
    Committer committer;
    private int tokens;
    final List<String> reached = new ArrayList<>();

    /** A new client of the same tree. */
    protected abstract Znodes connect();

    /** Gives the client a new session, at once. */
    protected abstract void renewSession(Znodes client);

    @BeforeEach
    void prepare() {
        Znodes inner = connect();
        znodes = new FaultyZnodes(inner);
        other = connect();
        tables = new Tables(other);
        assertThat(tables.create(T1, "i1", new TableSchema(0, "a"))).isTrue();
        assertThat(tables.create(T2, "i2", new TableSchema(0, "b"))).isTrue();
        ledgers = new Ledgers(other, ticker, TIMEOUT, this::newToken);
        fence = WriterFence.open(znodes, ticker, "n1", "inst", "run1", TIMEOUT);
        committer = new Committer(znodes, fence, TIMEOUT, reached::add);
    }

    String newToken() {
        return "token-" + ++tokens;
    }

    Versioned<LedgerState> own(LedgerKey key) {
        return ledgers.takeOwnership(key, "n1/c1", "topic-id", 0);
    }

    static LedgerAdvance advance(String token, LedgerKey key, Versioned<LedgerState> from, int messages) {
        LedgerState state = from.value();
        return new LedgerAdvance(key, from,
                state.advanced(token, state.nextOffset() + messages, 1, new Counters(messages, messages, 0, 0, 0, 0)));
    }

    /** Of a writer that has followed the log to its end, or whose table is gone. */
    LogPosition endOf(TablePath table) {
        return tables.head(table)
                .map(head -> new LogPosition(table, head.value().incarnation(), new TableLog(other, table).end()))
                .orElseGet(() -> new LogPosition(table, "gone", TableLog.START));
    }

    TargetCommit target(String token, TablePath table, long hash) {
        return new TargetCommit(endOf(table), new LogEntry.PartsAdded(token, "r1", "", 0,
                hash < 0 ? Optional.empty() : Optional.of(new BlockHash(0, hash)), List.of(part(token, hash))));
    }

    static PartFact part(String token, long hash) {
        return PartFact.inserted(new PartId(token.hashCode(), hash), "all", 1, 1, new ContentChecksum(1, 1), "f", 0,
                List.of(new SourceRange("topic-id", "topic", 0, 0, 1)));
    }

    BlockCommit kafkaBlock(Versioned<LedgerState> p0, long hash) {
        String token = newToken();
        return new BlockCommit(token, List.of(advance(token, P0, p0, 10)),
                List.of(target(token, T1, hash), target(token, T2, hash)));
    }

    List<IndexedEntry> log(TablePath table) {
        TableLog log = new TableLog(other, table);
        return log.newReader().read(log.firstKeptIndex() - 1, 1000);
    }

    List<String> tokensIn(TablePath table) {
        return log(table).stream().map(each -> each.entry().token()).toList();
    }

    static long indexOf(CommitOutcome outcome, int target) {
        return ((Logged) ((Committed) outcome).targets().get(target)).logIndex();
    }

    /** Makes the next log index of a table skip some, where the implementation can. */
    protected void skipSequence(TablePath table) {}

    /** The kinds of commit that differ in how their token is found. */
    enum Shape {
        LEDGER_AND_HASHES, HASH_ONLY, LEDGER_ONLY, LEDGER_WITHOUT_HASH, NEITHER, TWICE_THE_SAME_TABLE;
    }

    BlockCommit block(Shape shape) {
        String token = newToken();
        return switch (shape) {
            case LEDGER_AND_HASHES -> kafkaBlock(own(P0), 1);
            case HASH_ONLY -> new BlockCommit(token, List.of(), List.of(target(token, T1, 1)));
            case LEDGER_ONLY -> new BlockCommit(token, List.of(advance(token, P0, own(P0), 10)), List.of());
            case LEDGER_WITHOUT_HASH -> new BlockCommit(token, List.of(advance(token, P0, own(P0), 10)),
                    List.of(target(token, T1, -1)));
            case NEITHER -> new BlockCommit(token, List.of(), List.of(target(token, T1, -1)));
            case TWICE_THE_SAME_TABLE -> new BlockCommit(token, List.of(),
                    List.of(target(token, T1, -1), target(token, T1, -1)));
        };
    }

    void assertAppliedOnce(BlockCommit block, CommitOutcome outcome) {
        Committed committed = (Committed) outcome;
        for (TablePath table : List.of(T1, T2)) {
            List<Long> expected = new ArrayList<>();
            for (int i = 0; i < block.targets().size(); i++) {
                if (block.targets().get(i).table().equals(table)) {
                    expected.add(((Logged) committed.targets().get(i)).logIndex());
                }
            }
            assertThat(log(table)).filteredOn(each -> each.entry().token().equals(block.token()))
                    .extracting(IndexedEntry::index)
                    .containsExactlyElementsOf(expected);
        }
        for (LedgerAdvance advance : block.ledgers()) {
            Versioned<LedgerState> now = ledgers.read(advance.key()).orElseThrow();
            assertThat(now.value()).isEqualTo(advance.next());
            assertThat(committed.ledgerVersions()).containsEntry(advance.key(), now.version());
        }
    }

    void cutConnectionAfter(MultiFault first) {
        znodes.failNext(first);
        for (int i = 0; i < 200; i++) {
            znodes.failNext(MultiFault.NOT_SENT);
        }
    }

    TableChange drop(int structure) {
        return new TableChange(endOf(T1), new LogEntry.PartsDropped(newToken(), "r1", List.of(), "test"),
                Map.of("all", structure), OptionalInt.empty(), List.of());
    }
}
