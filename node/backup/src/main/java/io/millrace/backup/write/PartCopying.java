package io.millrace.backup.write;

import io.millrace.backup.format.BackupFile;
import io.millrace.backup.format.BackupSite;
import io.millrace.backup.operation.BackupWatch;
import io.millrace.backup.place.BackupPlace;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.cut.Cut;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.call.PeerLostException;
import io.millrace.storage.cut.CutPart;
import io.millrace.storage.object.CopyPace;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Step 5 of one BACKUP: has each file copied by a node that has its parts, or by another if that fails. For the threads of its streams. */
final class PartCopying {
    private static final Logger LOG = LoggerFactory.getLogger(PartCopying.class);
    private static final int STREAMS_PER_NODE = 4;
    private static final int MAX_STREAMS = 64;
    /** Each stream to S3 holds a buffer in the memory of the node that writes it, and a few nodes may have all large parts. */
    private static final int MAX_STREAMS_OF_ONE_NODE = 8;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration TURN_POLL = Duration.ofMillis(20);

    private final ArchiveNode node;
    private final CopySource files;
    private final BackupSite site;
    private final Function<PartGroup, FileRequest> orders;
    private final CopyPace bandwidth;
    private final CopyStreams streams;
    private final BackupWatch watch;
    private final Map<String, Peer> peers = new HashMap<>();
    private final Map<PartId, BackupFile> copied = new ConcurrentHashMap<>();

    private static final class Peer {
        final NodeInfo info;
        final Queue<PeerCall> idle = new ConcurrentLinkedQueue<>();
        final AtomicInteger streamCount = new AtomicInteger();
        volatile boolean wasLost;

        Peer(NodeInfo info) {
            this.info = info;
        }
    }

    PartCopying(ArchiveNode node, CopySource files, BackupSite site, Cut cut, Function<PartGroup, FileRequest> orders,
            CopyPace bandwidth,
            CopyStreams streams, BackupWatch watch) {
        this.node = node;
        this.files = files;
        this.site = site;
        this.orders = orders;
        this.bandwidth = bandwidth;
        this.streams = streams;
        this.watch = watch;
        Stream.concat(cut.shards().stream().flatMap(shard -> shard.liveNodes().stream()), Stream.of(node.self()))
                .forEach(info -> peers.put(info.name(), new Peer(info)));
    }

    /** @return where each part now lies */
    Map<PartId, BackupFile> copy(List<PartGroup> groups) {
        try {
            // The largest first, so that no stream is left alone with one at the end. That also mixes the shards.
            streams.run(groups.stream().sorted(Comparator.comparingLong(PartGroup::sizeBytes).reversed()).toList(),
                    Math.min(MAX_STREAMS, STREAMS_PER_NODE * (site.place().isShared() ? peers.size() : 1)),
                    (group, buffer) -> copy(group, buffer, new Progress()));
            return copied;
        } finally {
            peers.values().forEach(peer -> peer.idle.forEach(PeerCall::close));
        }
    }

    private void copy(PartGroup group, byte[] buffer, Progress progress) {
        FileRequest order = orders.apply(group);
        Map<String, RuntimeException> failures = new TreeMap<>();
        for (Deque<Peer> waiting = new ArrayDeque<>(candidates(group.parts().getFirst())); !waiting.isEmpty();) {
            Peer peer = waiting.remove();
            RuntimeException failure = tryOn(peer, order, buffer, progress).orElse(null);
            if (failure == null) {
                copied.putAll(order.pieces());
                progress.keep(group.sizeBytes());
                watch.copied(group.parts().size(), 0);
                node.failpoints().reach(BackupFailpoints.AFTER_FILE);
                return;
            }
            LOG.warn("Node {} could not copy {} to backup {}: {}", peer.info.name(), order.name(), site.place(),
                    failure.getMessage());
            if (failures.put(peer.info.name(), failure) == null && failure instanceof PeerLostException) {
                waiting.add(peer); // it may have been only the connection
            }
        }
        if (group.parts().size() == 1) {
            throw noCopy(group.parts().getFirst().fact(), failures);
        }
        group.split().forEach(one -> copy(one, buffer, progress)); // each node may lack another of them
    }

    private List<Peer> candidates(CutPart part) {
        record Ranked(Peer peer, int rank) {}
        return Stream.concat(part.nodes().stream(), part.spareNodes().stream())
                .distinct()
                .flatMap(name -> Stream.ofNullable(peers.get(name)))
                .map(peer -> new Ranked(peer, peer.wasLost ? MAX_STREAMS + 2
                        : !part.nodes().contains(peer.info.name()) ? MAX_STREAMS + 1
                                : isSelf(peer) && !site.place().isShared() ? -1 : peer.streamCount.get()))
                .sorted(Comparator.comparingInt(Ranked::rank))
                .map(Ranked::peer)
                .toList();
    }

    private boolean isSelf(Peer peer) {
        return peer.info.name().equals(node.self().name());
    }

    /** @return why that node could not. A failure of this node's writing is thrown */
    private Optional<RuntimeException> tryOn(Peer peer, FileRequest order, byte[] buffer, Progress progress) {
        while (peer.streamCount.getAndUpdate(
                count -> Math.min(count + 1, MAX_STREAMS_OF_ONE_NODE)) == MAX_STREAMS_OF_ONE_NODE) {
            streams.check();
            CopyPace.sleep(node.ticker(), TURN_POLL);
        }
        progress.beginAgain();
        try {
            if (isSelf(peer)) {
                files.copy(order, site.store(), buffer, progress);
            } else {
                ask(peer, order, progress);
            }
            peer.wasLost = false;
            return Optional.empty();
        } catch (PeerLostException e) {
            peer.wasLost = true;
            return Optional.of(e);
        } catch (RetriableException e) {
            return Optional.of(e);
        } finally {
            peer.streamCount.decrementAndGet();
        }
    }

    private void ask(Peer peer, FileRequest order, Progress progress) {
        PeerCall call = Optional.ofNullable(peer.idle.poll())
                .orElseGet(() -> node.calls()
                        .open(peer.info, CopyService.NAME, Deadline.after(node.ticker(), CONNECT_TIMEOUT)));
        try {
            call.send(FileRequest.Sent.CODEC
                    .encode(order.sentFor(Optional.of(site.place()).filter(BackupPlace::isShared))));
            if (site.place().isShared()) {
                for (byte[] asked = next(call); asked.length > 0; asked = next(call)) {
                    progress.accept(ByteBuffer.wrap(asked).getLong());
                    call.send(new byte[0]);
                }
            } else {
                order.write(site.store(), (_, to) -> {
                    for (byte[] bytes = next(call); bytes.length > 0; bytes = next(call)) {
                        files.giveWay(bytes.length);
                        to.write(bytes, bytes.length);
                    }
                }, progress, _ -> new RetriableException("its bytes were changed on the way"));
            }
        } catch (RuntimeException | Error e) {
            call.close();
            throw e;
        }
        peer.idle.add(call);
    }

    private byte[] next(PeerCall call) {
        while (true) {
            streams.check();
            try {
                Optional<byte[]> message = call.poll(Deadline.after(node.ticker(), POLL));
                if (message.isPresent()) {
                    return message.get();
                }
            } catch (UserException e) {
                throw new RetriableException(e.describe(), e); // another node may reach the place
            }
        }
    }

    private UserException noCopy(PartFact part, Map<String, RuntimeException> failures) {
        return new UserException(ErrorCode.CANNOT_BACKUP_TABLE,
                "No node could copy the part " + part.name() + " (" + part.partId() + ") to "
                        + site.place() + ". "
                        + failures.entrySet()
                                .stream()
                                .map(each -> "Node " + each.getKey() + ": " + each.getValue().getMessage() + ". ")
                                .collect(Collectors.joining())
                        + "The same statement resumes the backup");
    }

    /** Holds a group to the bandwidth, and reports each of its bytes once, however often it is tried. Owned by one stream. */
    private final class Progress implements LongConsumer {
        private long keptBytes;
        private long doneBytes;
        private long reportedBytes;

        void beginAgain() {
            doneBytes = keptBytes;
        }

        void keep(long bytes) {
            keptBytes += bytes;
        }

        @Override
        public void accept(long bytes) {
            bandwidth.pass(bytes, streams::check);
            doneBytes += bytes;
            if (doneBytes > reportedBytes) {
                watch.copied(0, doneBytes - reportedBytes);
                reportedBytes = doneBytes;
            }
        }
    }
}
