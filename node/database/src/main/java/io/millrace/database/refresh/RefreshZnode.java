package io.millrace.database.refresh;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.DroppedTable;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.StoredValue;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeName;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.sql.settings.RefreshSettings;
import io.millrace.sql.syntax.RefreshClause;
import io.millrace.storage.replica.ReplicaContext;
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
    private static final Pattern NAME = Pattern.compile("[-0-9a-f]{36}[.]((shard|node)[.].*|shared|cluster)");

    static RefreshZnode of(TableEntry view, Catalog catalog, StorageServices storage) {
        RefreshClause clause = view.refresh().orElseThrow();
        if (clause.isIncremental()) {
            return new RefreshZnode(storage.context(), ROOT + "/" + view.uuid() + ".cluster", false, false);
        }
        boolean isInMemory = view.target()
                .flatMap(catalog::entry)
                .filter(target -> target.kind() == TableKind.MEMORY)
                .isPresent();
        boolean isOfNode = isInMemory || RefreshSettings.of(clause).isOnAllReplicas();
        String owner = isOfNode ? "node." + storage.nodeName() : "shard." + storage.macros().shard();
        return new RefreshZnode(storage.context(), ROOT + "/" + view.uuid() + "." + ZnodeName.escape(owner),
                isOfNode, isInMemory && !clause.isAppend());
    }

    /** Returns the path of the view's {@link SharedSlots}. */
    static String sharedPathOf(TableEntry view) {
        return ROOT + "/" + view.uuid() + ".shared";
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

    private StoredValue<RefreshState> stored() {
        return new StoredValue<>(node.fence(), path, RefreshState.CODEC);
    }

    Optional<Versioned<RefreshState>> read() {
        String instance = node.fence().instanceId();
        return stored().readVersioned()
                .map(found -> isVolatile && !found.value().attempt().instance().equals(instance)
                        ? new Versioned<>(RefreshState.first(instance, 0, Map.of()), found.version())
                        : found);
    }

    /** Does nothing if another node was first. */
    void create(RefreshState first) {
        stored().replace(Optional.empty(), first, List::of);
    }

    boolean replace(Versioned<RefreshState> before, RefreshState next) {
        return replace(before, next, List::of);
    }

    /** See {@link StoredValue#replace}. */
    boolean replace(Versioned<RefreshState> before, RefreshState next, Supplier<List<ZnodeOp>> others) {
        return stored().replace(Optional.of(before), next, others);
    }
}
