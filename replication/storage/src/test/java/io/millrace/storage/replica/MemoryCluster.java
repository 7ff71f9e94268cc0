package io.millrace.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.failpoint.Failpoints;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.memory.MemoryCalls;
import io.millrace.storage.memory.MemoryDisk;
import io.millrace.storage.transfer.PartTransfers;
import io.millrace.storage.transfer.PartTransfers.HeaderCheck;
import io.millrace.storage.transfer.PartTransfers.PartHeader;
import io.millrace.storage.transfer.PeerAddress;
import io.millrace.storage.transfer.RefusedException;
import io.millrace.storage.transfer.ServedFile;
import io.millrace.storage.transfer.TableState;
import io.millrace.storage.transfer.TransferSource;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/**
 * Nodes whose disks, ZooKeeper and network are in memory. A subclass starts them, and adds the tables and the services of its subject.
 *
 * @param <N> the subject's node
 */
public abstract class MemoryCluster<N extends MemoryNode> implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofMinutes(1);

    public final MemoryCalls calls = new MemoryCalls();
    /** By name. Only these serve parts. */
    public final NavigableMap<String, N> live = new ConcurrentSkipListMap<>();
    /** Of the nodes that start from now on. */
    public MemoryZooKeeper zooKeeper = new MemoryZooKeeper(InstantSource.system());
    /** Is told the failpoints of all nodes, on their threads. */
    public volatile Failpoints failpoints = Failpoints.NONE;
    public volatile boolean canFetch = true;
    /** What would have stopped a node, also one that is no longer live. */
    protected final List<Throwable> faults = new CopyOnWriteArrayList<>();

    public N node(String name) {
        return Objects.requireNonNull(live.get(name), name);
    }

    /** The live nodes of a shard, by name. */
    public List<N> of(String shard) {
        return live.values().stream().filter(node -> node.shard().equals(shard)).toList();
    }

    /** It loses its calls and its session at once, so it cannot clean up what needs either. */
    public MemoryDisk kill(String name) {
        N node = Objects.requireNonNull(live.remove(name));
        node.znodes.disconnect();
        calls.cutOff(name);
        node.close();
        return node.disk;
    }

    public static void await(BooleanSupplier condition) {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, TIMEOUT);
        while (!condition.getAsBoolean()) {
            assertThat(!deadline.isPassed() && deadline.sleep(Duration.ofMillis(1)))
                    .as("the condition within %s", TIMEOUT)
                    .isTrue();
        }
    }

    /** Carries parts and states between the live nodes. */
    final class Wire implements PartTransfers {
        @Override
        public PartHeader fetchPart(PeerAddress peer, PartId part, IncomingFile file, HeaderCheck check)
                throws IOException, RefusedException {
            if (!canFetch) {
                throw new IOException("no fetches now");
            }
            try (ServedFile served = source(peer).part(part)
                    .orElseThrow(() -> new RefusedException(RefusedException.Reason.NOT_HERE, "no part " + part));
                    PartFile opened = served.open()) {
                PartHeader header = new PartHeader(served.sizeBytes(), served.fileChecksum());
                check.accept(header);
                byte[] bytes = new byte[(int) (served.sizeBytes() - file.sizeBytes())];
                file.append(bytes, 0, opened.read(file.sizeBytes(), bytes, 0, bytes.length));
                file.force();
                return header;
            }
        }

        @Override
        public TableState fetchState(PeerAddress peer, UUID table) throws IOException {
            return source(peer).state(table).orElseThrow(() -> new IOException("no state now"));
        }

        private TransferSource source(PeerAddress peer) throws IOException {
            return Optional.ofNullable(live.get(peer.host())).orElseThrow(() -> new IOException("stopped")).replicas
                    .source();
        }
    }

    @Override
    public void close() {
        failpoints = Failpoints.NONE;
        live.values().forEach(MemoryNode::close);
    }
}
