package io.millrace.server.health;

import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** Finds the parts that no other live replica has. It asks only about parts that were not seen elsewhere before. Owned by one thread. */
final class OnlyCopies {
    private final Replicas replicas;
    /** By table and other replica. */
    private Map<UUID, Map<String, Set<PartId>>> seenElsewhere = Map.of();

    OnlyCopies(Replicas replicas) {
        this.replicas = replicas;
    }

    /** One line for each table that has some. */
    List<String> find(Catalog catalog) {
        List<String> found = new ArrayList<>();
        Map<UUID, Map<String, Set<PartId>>> seen = new HashMap<>();
        for (TableReplica replica : replicas.all()) {
            Map<String, Set<PartId>> byPeer = new HashMap<>(seenElsewhere.getOrDefault(replica.tableId(), Map.of()));
            seen.put(replica.tableId(), byPeer);
            int count = count(replica, byPeer);
            if (count > 0) {
                found.add(
                        count + (count == 1 ? " part of " : " parts of ") + Readiness.name(catalog, replica.tableId()));
            }
        }
        seenElsewhere = seen;
        return found;
    }

    private static int count(TableReplica replica, Map<String, Set<PartId>> byPeer) {
        Set<PartId> only = localParts(replica);
        if (only.isEmpty()) {
            return 0;
        }
        List<String> peers = replica.changes().livePeers();
        byPeer.keySet().retainAll(peers);
        byPeer.values().forEach(only::removeAll);
        for (String peer : peers) {
            if (!only.isEmpty()) {
                Set<PartId> theirs = replica.changes().localPartsOf(peer);
                byPeer.put(peer, theirs);
                only.removeAll(theirs);
            }
        }
        only.retainAll(localParts(replica)); // others may have merged some meanwhile
        return only.size();
    }

    private static Set<PartId> localParts(TableReplica replica) {
        return replica.storage()
                .partSet()
                .stream()
                .filter(part -> part.state() == PartState.LOCAL && !part.fact().isCold())
                .map(PartRecord::partId)
                .collect(Collectors.toCollection(HashSet::new));
    }
}
