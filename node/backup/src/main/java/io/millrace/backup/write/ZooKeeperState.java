package io.millrace.backup.write;

import io.millrace.catalog.definition.KeeperMapDefinition;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.keyvalue.ZnodeMap;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Gatherers;

/** Reads the state from ZooKeeper; in rescue mode it returns nothing. For any thread. */
record ZooKeeperState(ReplicaContext node, Ledgers ledgers) implements UncutState {
    private static final int KEYS_PER_READ = 256;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Override
    public boolean readKeeperRows(TableEntry table, Consumer<byte[]> to) {
        if (isInRescue()) {
            return false;
        }
        ZnodeMap map = new ZnodeMap(node.znodes(), node.fence(), KeeperMapDefinition.of(table).mapId());
        read(map::keys).stream()
                .gather(Gatherers.windowFixed(KEYS_PER_READ))
                .forEach(keys -> read(() -> map.get(keys)).forEach(to));
        return true;
    }

    @Override
    public String kafkaClusterOf(LedgerKey ledger) {
        return isInRescue() ? ledger.cluster() : read(() -> ledgers.names().clusterOf(ledger));
    }

    private boolean isInRescue() {
        return node.fence().rescue().isOn();
    }

    private <T> T read(Supplier<T> reading) {
        return Retry.every(Duration.ofMillis(200))
                .call(Deadline.after(node.ticker(), TIMEOUT), List.of(RetriableException.class),
                        reading, (last, _) -> new UserException(ErrorCode.FAILED_TO_SYNC_BACKUP_OR_RESTORE,
                                "The backup needs ZooKeeper, which cannot be read: " + last.getMessage(), last));
    }
}
