package io.millrace.backup.write;

import io.millrace.backup.format.BackupSite;
import io.millrace.backup.operation.BackupWatch;
import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.time.Deadline;
import io.millrace.storage.object.CopyPace;
import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.object.ObjectWriter;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets one run at a time work on a place, whichever cluster it is of. No clocks are compared: an owner is dead if it is this node and has
 * ended, or if its heartbeat stops while another waits. For any thread.
 */
final class PlaceLocks {
    static final String FOLDER = "locks/";

    private static final Logger LOG = LoggerFactory.getLogger(PlaceLocks.class);
    private static final JsonCodec<Holder> CODEC = JsonCodec.of("backup-lock", 1, Holder.class);
    private static final Pattern LOCK = Pattern.compile("lock-\\d{1,9}");
    private static final Pattern BEAT = Pattern.compile("beat-[0-9a-f]{32}");
    private static final Duration BEAT_INTERVAL = Duration.ofSeconds(2);
    private static final Duration DEAD_AFTER = Duration.ofSeconds(15);
    private static final Duration POLL = Duration.ofMillis(250);

    private final ArchiveNode node;
    private final Set<String> running = ConcurrentHashMap.newKeySet();

    private record Holder(String run, String node, String installation) {}

    PlaceLocks(ArchiveNode node) {
        this.node = node;
    }

    static String encode(String run, NodeInfo holder) {
        return CODEC.text(new Holder(run, holder.name(), holder.installationId()));
    }

    static boolean isLocked(ObjectStore store, String folder) {
        return store.children(folder + FOLDER).stream().anyMatch(LOCK.asMatchPredicate());
    }

    /** @throws UserException BACKUP_ALREADY_EXISTS (598) if a live run has it */
    Held take(BackupSite site, BackupWatch watch) {
        ObjectStore store = site.store();
        Map<Integer, String> dead = read(store);
        if (!dead.isEmpty()) {
            awaitDeath(site, dead, watch);
        }
        Held lock = new Held(site, dead.keySet().stream().mapToInt(number -> number + 1).max().orElse(1));
        try {
            if (!store.putIfAbsent(lock.key, lock.text.getBytes(StandardCharsets.UTF_8))) {
                throw busy(site, "another statement");
            }
            // The numbers begin again when a lock is released, so a third run may have taken a lower one.
            Map<Integer, String> others = read(store);
            others.values().remove(lock.text);
            if (!dead.entrySet().containsAll(others.entrySet())) {
                throw busy(site, "another statement");
            }
            store.delete(store.children(FOLDER)
                    .stream()
                    .filter(LOCK.asMatchPredicate().or(BEAT.asMatchPredicate()))
                    .filter(name -> name.startsWith("beat-") || others.containsKey(numberOf(name)))
                    .map(name -> FOLDER + name)
                    .toList());
            lock.beats = node.threads().start("backup-lock", lock::beat);
            return lock;
        } catch (RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private static int numberOf(String name) {
        return Integer.parseInt(name.substring("lock-".length()));
    }

    private static Map<Integer, String> read(ObjectStore store) {
        Map<Integer, String> locks = new TreeMap<>();
        store.children(FOLDER)
                .stream()
                .filter(LOCK.asMatchPredicate())
                .forEach(name -> text(store, FOLDER + name).ifPresent(text -> locks.put(numberOf(name), text)));
        return locks;
    }

    private static Optional<String> text(ObjectStore store, String key) {
        return store.get(key).map(bytes -> new String(bytes, StandardCharsets.UTF_8));
    }

    private void awaitDeath(BackupSite site, Map<Integer, String> locks, BackupWatch watch) {
        List<Holder> holders = locks.values().stream().flatMap(text -> holder(text).stream()).toList();
        String who = holders.isEmpty() ? "another statement" : "node " + holders.getLast().node();
        if (holders.stream().anyMatch(holder -> running.contains(holder.run()))) {
            throw busy(site, who);
        }
        if (holders.size() == locks.size()
                && holders.stream()
                        .allMatch(holder -> holder.installation().equals(node.self().installationId()))) {
            return;
        }
        watch.phase("waiting for the lock of " + who);
        Map<String, Optional<String>> beats = beats(site.store());
        for (Deadline deadline = Deadline.after(node.ticker(), DEAD_AFTER); !deadline.isPassed();) {
            CopyPace.sleep(node.ticker(), POLL);
            watch.checkCancelled();
            if (read(site.store()).isEmpty()) {
                return;
            }
            if (!beats.entrySet().containsAll(beats(site.store()).entrySet())) {
                throw busy(site, who);
            }
        }
    }

    /** Empty for a lock that is damaged or of a later release. Its heartbeat still shows whether its owner is alive. */
    private static Optional<Holder> holder(String text) {
        try {
            return Optional.of(CODEC.parse(text, FOLDER));
        } catch (CorruptionException e) {
            LOG.warn("The lock of a backup cannot be read: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private static Map<String, Optional<String>> beats(ObjectStore store) {
        return store.children(FOLDER)
                .stream()
                .filter(BEAT.asMatchPredicate())
                .collect(Collectors.toMap(name -> name, name -> text(store, FOLDER + name)));
    }

    private static UserException busy(BackupSite site, String who) {
        return new UserException(ErrorCode.BACKUP_ALREADY_EXISTS,
                "Backup " + site.place() + " is being written or deleted by " + who);
    }

    /** The lock of one run. The thread {@code backup-lock} writes its heartbeat. */
    final class Held implements AutoCloseable {
        private final String run = ArchiveNode.newId();
        private final String text = encode(run, node.self());
        private final Signal closed = node.threads().newSignal();
        private final BackupSite site;
        private final String key;
        private @Nullable Task beats;
        private volatile boolean isLost;

        private Held(BackupSite site, int number) {
            this.site = site;
            this.key = FOLDER + "lock-" + number;
            running.add(run);
        }

        String run() {
            return run;
        }

        private String beatKey() {
            return FOLDER + "beat-" + run;
        }

        private void beat() {
            try {
                for (long count = 1; !closed.awaitBeyond(0, BEAT_INTERVAL) && !isLost; count++) {
                    beat(count);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private void beat(long count) {
            // Not put, which would wait until all files of the run are durable.
            try (ObjectWriter out = isHeld() ? site.store().create(beatKey(), 20) : null) {
                if (out != null) {
                    out.write(ByteBuffer.wrap(Long.toString(count).getBytes(StandardCharsets.UTF_8)));
                    out.commit();
                }
            } catch (UserException e) {
                LOG.warn("The lock of backup {} could not be renewed: {}", site.place(), e.getMessage());
            }
        }

        /** Asks the store. */
        boolean isHeld() {
            if (!isLost && !text(site.store(), key).equals(Optional.of(text))) {
                isLost = true;
            }
            return !isLost;
        }

        /** Asks the store. */
        void require() {
            var _ = isHeld();
            checkNotLost();
        }

        /** Goes by the last heartbeat, without asking the store. */
        void checkNotLost() {
            if (isLost) {
                throw new UserException(ErrorCode.FAILED_TO_SYNC_BACKUP_OR_RESTORE, "The lock of backup " + site.place()
                        + " was removed, or taken over while this node did not answer. Run the statement again");
            }
        }

        @Override
        public void close() {
            closed.raise();
            try {
                if (beats != null && !beats.join(DEAD_AFTER)) {
                    beats.interrupt();
                }
                site.store().delete(isHeld() ? List.of(beatKey(), key) : List.of(beatKey()));
                site.store().sync();
            } catch (UserException e) {
                LOG.warn("The lock of backup {} stays until the next statement takes it over: {}", site.place(),
                        e.getMessage());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                running.remove(run);
            }
        }
    }
}
