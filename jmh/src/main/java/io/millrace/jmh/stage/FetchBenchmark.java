package io.millrace.jmh.stage;

import io.millrace.coordination.log.PartFact;
import io.millrace.jmh.measure.Scratch;
import io.millrace.jmh.measure.Teardown;
import io.millrace.jmh.workload.Workload;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.rocks.StoreOptions;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.Preparation;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.transfer.ClientGuard;
import io.millrace.storage.transfer.PeerAddress;
import io.millrace.storage.transfer.RefusedException;
import io.millrace.storage.transfer.TransferClient;
import io.millrace.storage.transfer.TransferGuard;
import io.millrace.storage.transfer.TransferServer;
import io.millrace.values.type.Block;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** A replica fetching parts from another one over the transfer port, both in this process. Rows a second. */
@OperationsPerInvocation(Stages.BLOCK_ROWS)
@SuppressWarnings("NullAway.Init") // JMH calls open() first
public class FetchBenchmark extends Throughput {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    @Param({"github", "user"})
    public String events = "github";

    private final Teardown teardown = new Teardown();
    private final TransferClient client = new TransferClient(ScratchNode.CLUSTER, TIMEOUT, TIMEOUT, ClientGuard.NONE);
    private List<PartFact> parts;
    private PeerAddress origin;
    private PartStore store;
    private @Nullable StoredPart fetched;
    private int next;

    @Setup
    public void open() throws IOException, RefusedException {
        Stages stages = new Stages(Workload.named(events));
        ScratchNode node = teardown.add(new ScratchNode());
        parts = write(stages, node.store());
        String host = InetAddress.getLoopbackAddress().getHostAddress();
        TransferServer server = teardown.add(
                TransferServer.start(host, 0, ScratchNode.CLUSTER, node.replicas().source(), TIMEOUT,
                        TransferGuard.NONE));
        origin = new PeerAddress(host, server.port(), false);
        Scratch scratch = teardown.add(Scratch.of(null));
        store = teardown.add(PartStore.open(scratch.directory(), StoreOptions.DEFAULT));
        long rows = 0;
        for (int i = 0; i < parts.size(); i++) {
            rows += fetch().manifest().rowCount();
            discard();
        }
        if (rows != stages.rowCount()) {
            throw new IllegalStateException("rows=" + rows + " of " + stages.rowCount());
        }
    }

    private static List<PartFact> write(Stages stages, PartStore store) {
        try (Preparation preparation = store.begin("jmh")) {
            long number = 0;
            for (Block block : stages.decodeAll()) {
                var _ = preparation.write(stages.newPart(++number), block, stages.sortKey(block), null,
                        block.rowCount());
            }
            return preparation.ingest().stream().map(StoredPart::fact).toList();
        }
    }

    /** Removes the fetched parts, since a part that is present is not fetched again. */
    @TearDown(Level.Invocation)
    public void discard() {
        StoredPart part = fetched;
        fetched = null;
        if (part != null) {
            part.doom();
            part.release();
        }
    }

    @TearDown
    public void close() {
        teardown.close();
    }

    /** Checked by the sender, sent, written, synced, checked, taken into the database: what a fetcher does for a part. */
    @Benchmark
    public StoredPart fetch() throws IOException, RefusedException {
        next = (next + 1) % parts.size();
        PartFact part = parts.get(next);
        try (IncomingFile file = store.receive(part.partId())) {
            var _ = client.fetchPart(origin, part.partId(), file, _ -> {});
        }
        StoredPart taken = store.importPart(Stages.TABLE, part);
        fetched = taken;
        return taken;
    }
}
