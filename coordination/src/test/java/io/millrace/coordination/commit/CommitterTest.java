package io.millrace.coordination.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Znodes;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommitterTest extends CommitContract {
    private final MemoryZooKeeper service = new MemoryZooKeeper(InstantSource.fixed(Instant.EPOCH));

    @ParameterizedTest
    @ValueSource(ints = {Integer.MAX_VALUE - 1, -3})
    void commitsGoOnWhenTheVersionOfALedgerOverflows(int version) {
        var _ = own(P0);
        service.setVersion(P0.path(), version);
        for (int i = 0; i < 4; i++) {
            String token = newToken();
            CommitOutcome outcome = committer.commit(new BlockCommit(token,
                    List.of(advance(token, P0, ledgers.read(P0).orElseThrow(), 10 * (i + 1))),
                    List.of(target(token, T1, i + 1))));

            assertThat(((CommitOutcome.Committed) outcome).ledgerVersions())
                    .isEqualTo(Map.of(P0, ledgers.read(P0).orElseThrow().version()));
        }
        assertThat(log(T1)).hasSize(4);
    }

    @Override
    protected Znodes connect() {
        return service.connect();
    }

    @Override
    protected void renewSession(Znodes client) {
        ((MemoryZnodes) client).abandonSession();
    }

    @Override
    protected void skipSequence(TablePath table) {
        String text = service.dump().get(table.log());
        service.skipSequence(LogHead.CODEC.parse(text, table.log()).directory(table), 3);
    }
}
