package io.millrace.database.refresh;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.DroppedTable;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.FencedWrite;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.sql.settings.RefreshSettings;
import io.millrace.sql.syntax.RefreshClause;
import io.millrace.storage.replica.ReplicaContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where the state of one view is kept. Any thread.
 *
 * @param isOfNode   each node has a state of its own, not each shard
 * @param isVolatile the rows end with the process, so what an earlier process has done does not count
 */
record RefreshZnode(ReplicaContext node, String path, boolean isOfNode, boolean isVolatile) {
    private static final String ROOT = "/refreshes";
    /** Other children may belong to a table whose path starts with the same word. */
    private static final Pattern NAME = Pattern.compile("[-0-9a-f]{36}[.](shard|node)[.].*");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    static RefreshZnode of(TableEntry view, Catalog catalog, StorageServices storage) {
        RefreshClause clause = view.refresh().orElseThrow();
        boolean isInMemory = view.target()
                .flatMap(catalog::entry)
                .filter(target -> target.kind() == TableKind.MEMORY)
                .isPresent();
        boolean isOfNode = isInMemory || RefreshSettings.of(clause).isOnAllReplicas();
        String owner = isOfNode ? "node." + storage.nodeName() : "shard." + storage.macros().shard();
        return new RefreshZnode(storage.context(), ROOT + "/" + view.uuid() + "." + ZnodeName.escape(owner),
                isOfNode, isInMemory && !clause.isAppend());
    }

    /** Deletes the states of views that are gone for good. */
    static void sweep(ReplicaContext node, CurrentCatalog current) {
        List<String> names = node.znodes().children(ROOT); // first, so that the catalog is newer than each of them
        if (orphans(names, current.applied().get()).isEmpty()) {
            return;
        }
        try {
            orphans(names, current.require()).forEach(
                    name -> node.fence().writeOnce(List.of(new ZnodeOp.Delete(ROOT + "/" + name, Znodes.ANY_VERSION))));
        } catch (UnknownOutcomeException e) {
            throw new RetriableException("the states of dropped views may still be there", e);
        }
    }

    private static List<String> orphans(List<String> names, Catalog catalog) {
        Set<String> kept = Stream.concat(catalog.tables(), catalog.dropped().stream().map(DroppedTable::table))
                .map(table -> table.uuid().toString())
                .collect(Collectors.toSet());
        return names.stream()
                .filter(NAME.asMatchPredicate())
                .filter(name -> !kept.contains(name.split("\\.", 2)[0]))
                .toList();
    }

    Optional<Versioned<RefreshState>> read() {
        String instance = node.fence().instanceId();
        return node.znodes().read(path).map(found -> {
            RefreshState state = RefreshState.decode(found.text(), path);
            boolean isVoid = isVolatile && !state.attempt().instance().equals(instance);
            return new Versioned<>(isVoid ? RefreshState.first(instance, 0, Map.of()) : state, found.version());
        });
    }

    /** Does nothing if another was first. */
    void create(RefreshState first) {
        node.znodes().ensurePath(ROOT);
        write(() -> List.of(new ZnodeOp.Create(path, first.encode(), ZnodeOp.CreateMode.PERSISTENT)), first);
    }

    /** Compare and set. Returns false if the state has another version. */
    boolean replace(Versioned<RefreshState> before, RefreshState next) {
        return replace(before, next, List::of);
    }

    /**
     * The same, with more operations in the transaction. After a lost reply it may return false although it was applied.
     *
     * @throws RetriableException not applied
     */
    boolean replace(Versioned<RefreshState> before, RefreshState next, Supplier<List<ZnodeOp>> others) {
        return write(() -> Stream
                .concat(Stream.of(new ZnodeOp.SetData(path, next.encode(), before.version())), others.get().stream())
                .toList(), next);
    }

    private boolean write(Supplier<List<ZnodeOp>> ops, RefreshState next) {
        try {
            return node.fence().write(new FencedWrite<Boolean>() {
                @Override
                public List<ZnodeOp> ops() {
                    return ops.get();
                }

                @Override
                public Boolean applied(List<String> paths) {
                    return true;
                }

                @Override
                public Optional<Boolean> find() {
                    return read().filter(found -> found.value().equals(next)).map(_ -> true);
                }
            }, Deadline.after(node.ticker(), TIMEOUT));
        } catch (ZnodeConflictException e) {
            if (e.opIndex() > 0) {
                throw new RetriableException(e.path() + " was changed during the commit", e);
            }
            return false;
        }
    }
}
