package io.millrace.storage.sweep;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.SupersededException;
import io.millrace.coordination.member.ClusterRoot;
import io.millrace.coordination.meter.Counter;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Versioned;
import io.millrace.storage.cold.ColdDisk;
import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.zkrecovery.ClusterSuccessor;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rounds on one disk. Owned by the thread {@code sweep-<disk>}; {@link #state} is for any thread. */
final class DiskSweep {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSweep.class);
    /** Bounds a question to 1.6 MB, and the memory of a round. More garbage than this waits for later rounds. */
    private static final int MAX_OBJECTS = 100_000;

    private final String disk;
    private final ObjectStore objects;
    private final ReplicaContext context;
    private final NeedsPoll poll;
    private final SweptTables tables;
    private final Duration grace;
    private final Counter deleted;
    private Map<ColdObject, Long> unneededAtNs = Map.of();
    private long waitingCount;
    private long deletedCount;
    private long heldSinceNs;
    private Optional<Deadline> pause = Optional.empty();
    private volatile SweepState state = SweepState.NONE;

    DiskSweep(ColdDisk disk, NeedsPoll poll, SweptTables tables, Duration grace, Meters meters) {
        this.disk = disk.name();
        this.objects = disk.objects();
        this.context = poll.context();
        this.poll = poll;
        this.tables = tables;
        this.grace = grace;
        this.deleted = meters.counter("millrace_cold_objects_deleted_total",
                "Objects and unfinished uploads that this node has deleted from a cold disk.", "disk", disk.name());
    }

    SweepState state() {
        return state;
    }

    /** Called while another node has the lease. */
    void rest() {
        pause = Optional.empty();
        unneededAtNs = Map.of();
        state = new SweepState(false, 0, deletedCount, Optional.empty(), Duration.ZERO);
    }

    /** The first round with the lease does not wait, so that other clusters see this one's markers before it has done much. */
    void doRoundIfDue(Duration interval, BooleanSupplier isStopping) {
        if (pause.map(Deadline::isPassed).orElse(true)) {
            doRound(isStopping);
            pause = Optional.of(Deadline.after(context.ticker(), interval));
        }
    }

    void doRound(BooleanSupplier isStopping) {
        Optional<String> objection;
        try {
            objection = sweep();
        } catch (SupersededException e) {
            throw e;
        } catch (UserException | RetriableException | ConflictException | UnknownOutcomeException
                | CorruptionException e) {
            objection = Optional.of(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            // A failed round only keeps objects, so even a bug must not stop the node. A round may also outlive its closed disk.
            if (!isStopping.getAsBoolean() && state.objection().isEmpty()) {
                LOG.warn("Deleting objects of disk {} failed and will be tried again", disk, e);
            }
            objection = Optional.of(e.toString());
        }
        if (state.objection().isEmpty()) {
            heldSinceNs = nowNs();
            objection.ifPresent(why -> LOG.info("Deletions on disk {} are held back: {}", disk, why));
        }
        state = new SweepState(true, waitingCount, deletedCount, objection,
                objection.isEmpty() ? Duration.ZERO : Duration.ofNanos(nowNs() - heldSinceNs));
    }

    /** Returns what holds deletions back. */
    private Optional<String> sweep() {
        context.failpoints().reach(SweepFailpoints.BEFORE_LIST);
        List<FolderUsers> folders = folders().stream().filter(this::isInUse).toList();
        if (folders.isEmpty()) {
            waitingCount = 0;
            return Optional.empty(); // a disk that has only backups gets no marker
        }
        RoundMarkers rounds = new RoundMarkers(context.znodes(), context.fence().instanceId(), objects,
                folders.getFirst().ownId());
        rounds.renew(); // step 1
        folders.forEach(users -> users.mark(objects));
        Set<ColdObject> doubtful = list(folders);
        waitingCount = doubtful.size();
        if (doubtful.isEmpty()) {
            unneededAtNs = Map.of();
            return rounds.objection();
        }
        context.failpoints().reach(SweepFailpoints.AFTER_LIST);
        SweepVerdict verdict = SweepVerdict.of(doubtful, inquire(doubtful, folders, rounds), unneededAtNs, grace); // step 2
        unneededAtNs = verdict.unneededAtNs();
        if (!verdict.due().isEmpty()) {
            context.failpoints().reach(SweepFailpoints.AFTER_ANSWERS);
            delete(verdict.due()); // step 3
            context.failpoints().reach(SweepFailpoints.AFTER_DELETION);
        }
        return verdict.objection();
    }

    private List<FolderUsers> folders() {
        return context.fence().readSettled(() -> {
            if (!(ClusterRoot.read(context.znodes())
                    .map(Versioned::value)
                    .orElse(null) instanceof ClusterRoot.Live own)) {
                throw new RetriableException("ZooKeeper is being recovered or moved");
            }
            List<String> former = ClusterSuccessor.formerIds(context.znodes());
            return Stream.concat(Stream.of(own.id()), former.stream())
                    .distinct()
                    .map(id -> new FolderUsers(id, own.id(), former))
                    .toList();
        });
    }

    private boolean isInUse(FolderUsers users) {
        String folder = users.folderId() + "/";
        return !objects.children(folder).isEmpty() || !objects.unfinished(folder).isEmpty();
    }

    private Set<ColdObject> list(List<FolderUsers> folders) {
        Set<ColdObject> doubtful = new HashSet<>();
        List<ColdObject> batch = new ArrayList<>();
        Runnable sift = () -> {
            poll.withoutNeeded(batch).stream().limit(MAX_OBJECTS - doubtful.size()).forEach(doubtful::add);
            batch.clear();
        };
        Consumer<ColdObject> visitor = object -> {
            if (doubtful.size() < MAX_OBJECTS && batch.add(object) && batch.size() == MAX_OBJECTS) {
                sift.run();
            }
        };
        for (FolderUsers users : folders) {
            String folder = users.folderId() + "/";
            objects.unfinished(folder).forEach(key -> ColdObject.parse(key, true).ifPresent(visitor));
            objects.list(folder, object -> ColdObject.parse(object.key(), false).ifPresent(visitor));
        }
        sift.run();
        return doubtful;
    }

    private SweepVerdict.Findings inquire(Set<ColdObject> doubtful, List<FolderUsers> folders, RoundMarkers rounds) {
        long beganNs = nowNs();
        List<NeedsAnswer> answers = poll.askAll(doubtful);
        Map<UUID, List<TablePath>> logs = tables
                .logsOf(doubtful.stream().map(ColdObject::table).collect(Collectors.toSet()));
        Map<String, String> shared = new HashMap<>();
        Optional<String> twin = rounds.objection();
        for (FolderUsers users : folders) {
            twin.or(() -> users.objection(objects)).ifPresent(why -> shared.put(users.folderId(), why));
        }
        return new SweepVerdict.Findings(answers, logs, shared, beganNs, nowNs());
    }

    private void delete(List<ColdObject> due) {
        objects.delete(due.stream().filter(each -> !each.isUnfinished()).map(ColdObject::key).toList());
        due.stream()
                .filter(ColdObject::isUnfinished)
                .collect(Collectors.groupingBy(ColdObject::clusterId,
                        Collectors.mapping(ColdObject::key, Collectors.toSet())))
                .forEach((id, keys) -> objects.discardUnfinished(id + "/", keys::contains));
        waitingCount -= due.size();
        deletedCount += due.size();
        deleted.add(due.size());
        LOG.info("Deleted {} objects that no node needs from disk {}", due.size(), disk);
    }

    private long nowNs() {
        return context.ticker().nanoTime();
    }
}
