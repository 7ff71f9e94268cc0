package io.millrace.coordination;

import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.FaultyZnodes;
import io.millrace.coordination.znode.Znodes;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;

/** A client whose requests can be lost, and what the tests of the services build on it. */
abstract class ServicesFixture {
    static final Duration TIMEOUT = Duration.ofSeconds(30);
    static final LedgerKey KEY = new LedgerKey("a/group", "topic.1", 3);
    static final TablePath TABLE = new TablePath("/tables/t/01");

    final ManualTicker ticker = new ManualTicker();
    FaultyZnodes znodes;
    Ledgers ledgers;
    private int tokens;

    /** A new client of the same tree. */
    protected abstract Znodes connect();

    /** The service ends the client's session; the client has a new one when this returns. */
    protected abstract void expire(Znodes client);

    @BeforeEach
    void prepare() {
        znodes = new FaultyZnodes(connect());
        ledgers = new Ledgers(znodes, ticker, TIMEOUT, this::newToken);
    }

    String newToken() {
        return "token-" + ++tokens;
    }

    static void await(BooleanSupplier condition) {
        long endNs = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > endNs) {
                throw new AssertionError("the condition did not come true in time");
            }
            Thread.onSpinWait();
        }
    }

    Optional<LedgerKey> claim(String cluster, boolean isOfTopic, boolean isSure) {
        return ledgers.names()
                .claim(cluster, KEY.group(), KEY.topic(), KEY.topicPartition(), _ -> isOfTopic, isSure);
    }

    LoggedStatement statement() {
        return LoggedStatement.of(newToken(), "n1", "CREATE TABLE t", Map.of("database", "default"));
    }

    Deadline deadline() {
        return Deadline.after(ticker, TIMEOUT);
    }

    static NodeInfo node(String name, String installation, String instance) {
        return NodeInfo.of(name, installation, instance, "0.1.0", 1, Map.of("http", name + ":8123"),
                Map.of("shard", "01"));
    }

    Ephemerals ephemerals(Znodes of) {
        return new Ephemerals(of, Duration.ofSeconds(1));
    }
}
