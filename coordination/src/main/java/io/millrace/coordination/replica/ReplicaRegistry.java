package io.millrace.coordination.replica;

import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.ephemeral.Hold;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeConflictException.Kind;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The replicas of one table. Stateless; for any thread. */
public final class ReplicaRegistry {
    private final Znodes znodes;
    private final TablePath table;

    public ReplicaRegistry(Znodes znodes, TablePath table) {
        this.znodes = znodes;
        this.table = table;
    }

    /**
     * Enters a replica, with nothing applied, or finds it as it was. Harmless to repeat.
     *
     * @return what is published of it
     * @throws ConflictException  the replica belongs to another node
     * @throws TableGoneException there is no such table
     * @throws RetriableException try again
     */
    public ReplicaState register(String replica, String node) {
        String path = path(replica);
        Optional<Znode> found = znodes.read(path);
        if (found.isEmpty()) {
            ReplicaState first = new ReplicaState(node, -1, "");
            try {
                znodes.multi(List.of(new ZnodeOp.Create(path, ReplicaState.CODEC.text(first), CreateMode.PERSISTENT)));
                return first;
            } catch (ZnodeConflictException e) {
                if (e.kind() == Kind.NO_NODE) {
                    throw new TableGoneException(table);
                }
                found = znodes.read(path);
            } catch (UnknownOutcomeException e) {
                throw new RetriableException("replica " + replica + " of " + table + " may not be registered yet", e);
            }
        }
        ReplicaState state = found.map(znode -> ReplicaState.CODEC.parse(znode.text(), path))
                .orElseThrow(
                        () -> new RetriableException("replica " + replica + " of " + table + " was removed just now"));
        if (!state.node().equals(node)) {
            throw new ConflictException("replica " + replica + " of " + table + " belongs to node " + state.node()
                    + ", not to " + node + "; choose another replica name, or remove the replica if that node is gone");
        }
        return state;
    }

    /** Shows that the replica lives, and again after each loss of the session, until the hold is closed. */
    public Hold showAlive(Ephemerals ephemerals, String replica, ReplicaOwner owner) {
        String path = alive(replica);
        return ephemerals.hold(path, ReplicaOwner.CODEC.text(owner), found -> ReplicaOwner.CODEC.parse(found, path)
                .installationId()
                .equals(
                        owner.installationId()));
    }

    /**
     * Publishes how far the replica is. The replica's own applier alone calls this, one call at a time. A superseded process publishes
     * nothing: what it has applied is not on its successor's disk.
     *
     * @throws ConflictException  the replica was removed
     * @throws io.millrace.coordination.fence.SupersededException another instance of this node has started
     * @throws RetriableException not published, or perhaps; the next call publishes more
     */
    public void publishApplied(WriterFence fence, String replica, long appliedIndex, String stateHash) {
        String path = path(replica);
        List<Optional<Znode>> read = znodes.readAll(List.of(path, table.log()));
        Optional<Znode> found = read.getFirst();
        if (found.isEmpty() || read.getLast().isEmpty()) {
            throw new ConflictException("replica " + replica + " of " + table + " was removed");
        }
        LogHead head = LogHead.CODEC.parse(read.getLast().orElseThrow().text(), table.log());
        ReplicaState before = ReplicaState.CODEC.parse(found.get().text(), path);
        ReplicaState next = new ReplicaState(before.node(), appliedIndex, stateHash);
        if (next.equals(before)) {
            return;
        }
        try {
            fence.writeOnce(List.of(head.sameLife(table),
                    new ZnodeOp.SetData(path, ReplicaState.CODEC.text(next), found.get().version())));
        } catch (ZnodeConflictException | UnknownOutcomeException e) {
            throw new RetriableException("applied index " + appliedIndex + " of " + path + " may not be published", e);
        }
    }

    /** All replicas, by name. */
    public List<ReplicaStatus> list() {
        List<String> names = znodes.children(table.replicas()).stream().map(ZnodeName::unescape).sorted().toList();
        List<String> paths = new ArrayList<>();
        names.forEach(name -> {
            paths.add(path(name));
            paths.add(alive(name));
        });
        List<Optional<Znode>> found = znodes.readAll(paths);
        List<ReplicaStatus> out = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            boolean isAlive = found.get(2 * i + 1).isPresent();
            String name = names.get(i);
            found.get(2 * i)
                    .ifPresent(
                            znode -> out.add(
                                    new ReplicaStatus(name, ReplicaState.CODEC.parse(znode.text(), path(name)),
                                            isAlive)));
        }
        return out;
    }

    /** One replica, if it is entered; two reads, however many there are. */
    public Optional<ReplicaStatus> find(String replica) {
        List<Optional<Znode>> found = znodes.readAll(List.of(path(replica), alive(replica)));
        return found.getFirst()
                .map(znode -> new ReplicaStatus(replica, ReplicaState.CODEC.parse(znode.text(), path(replica)),
                        found.getLast().isPresent()));
    }

    /** The lowest applied index of the live replicas; empty when none lives, and then nothing may be truncated. */
    public OptionalLong lowestAppliedOfLive() {
        return list().stream().filter(ReplicaStatus::isAlive).mapToLong(each -> each.state().appliedIndex()).min();
    }

    /**
     * Removes a replica unless it is alive. Harmless to repeat.
     *
     * @throws ConflictException  it is alive
     * @throws RetriableException perhaps not removed; call again
     */
    public void removeStopped(String replica) {
        try {
            znodes.multi(List.of(new ZnodeOp.Delete(path(replica), Znodes.ANY_VERSION)));
        } catch (ZnodeConflictException e) {
            if (e.kind() != Kind.NO_NODE) {
                throw new ConflictException("replica " + replica + " of " + table + " is alive", e);
            }
        } catch (UnknownOutcomeException e) {
            throw new RetriableException("replica " + replica + " of " + table + " may not be removed yet", e);
        }
    }

    private String path(String replica) {
        return table.replicas() + "/" + ZnodeName.escape(replica);
    }

    private String alive(String replica) {
        return path(replica) + "/alive";
    }

    /** Whether the table may have parts, by what its replicas have published. Log entries that none has reported on may have added some. */
    public boolean mayHaveParts() {
        Optional<ReplicaState> furthest = list().stream()
                .map(ReplicaStatus::state)
                .max(Comparator.comparingLong(ReplicaState::appliedIndex));
        return furthest.filter(ReplicaState::hasParts).isPresent() || new TableLog(znodes, table).lastIndex()
                .orElse(TableLog.START) > furthest.map(ReplicaState::appliedIndex).orElse(TableLog.START);
    }
}
