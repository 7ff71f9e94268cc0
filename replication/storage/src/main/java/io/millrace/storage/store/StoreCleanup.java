package io.millrace.storage.store;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.Medium;
import io.millrace.storage.medium.PartDirectory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes files and records agree at start, before anybody else uses the store. */
record StoreCleanup(PartStore store, Medium medium, Quarantine quarantine) {
    private static final Logger LOG = LoggerFactory.getLogger(StoreCleanup.class);

    void run() {
        store.reach(OpenFailpoints.CLEAR_BEFORE);
        medium.clear(PartDirectory.TMP); // step 1
        store.reach(OpenFailpoints.CLEAR_AFTER);
        try {
            new TableTombstones(store).clear();
        } catch (RetriableException e) { // a node with a full disk must start
            LOG.warn("Prepared parts of dropped tables stay until the next start: {}", e.getMessage());
        }
        Map<PartId, PartState> recorded = new HashMap<>();
        Set<PartId> tails = new HashSet<>();
        for (PartRecord record : store.records()) {
            if (!record.fact().isCold()) {
                recorded.put(record.partId(), record.state());
            } else if (record.state().hasBytes()) {
                tails.add(record.partId());
            }
        }
        Set<PartId> here = new LinkedHashSet<>(medium.ingested());
        Set<PartId> pending = new HashSet<>();
        if (store.hasSecondLayout()) {
            store.unsynced()
                    .restore(part -> recorded.containsKey(part) && !here.contains(part));
            medium.list(PartDirectory.PARTS).stream().filter(here::add).forEach(pending::add);
            pending.forEach(store.pending()::add);
        }
        for (PartId part : List.copyOf(here)) {
            PartState state = recorded.get(part);
            if (state == null) {
                LOG.info("removing part {}: it has no record", part);
                store.deletion().delete(List.of(part)); // step 2
                here.remove(part);
            } else if (!state.hasBytes()) {
                LOG.info("part {}: quarantined, because it is not recorded as local", part);
                quarantine.putAside(part); // step 2
                here.remove(part);
            }
        }
        keepLost(recorded, here);
        for (PartId part : medium.list(PartDirectory.TAILS)) {
            if (!tails.contains(part)) {
                medium.delete(PartDirectory.TAILS, part); // step 2
            }
        }
        store.reach(OpenFailpoints.REMOVE_AFTER);
        medium.matchNames(pending); // step 3
        store.statistics().keepOnly(part -> here.contains(part) || tails.contains(part));
        for (PartId part : medium.list(PartDirectory.QUARANTINE)) {
            if (!recorded.containsKey(part) || here.contains(part)) {
                quarantine.discard(part); // step 3
            }
        }
        store.reach(OpenFailpoints.MATCH_AFTER);
    }

    /** A link may be all that is left of a part. */
    private void keepLost(Map<PartId, PartState> recorded, Set<PartId> here) {
        recorded.forEach((part, state) -> {
            if (state.hasBytes() && !here.contains(part)) {
                LOG.warn("part {}: recorded as local, but missing from the database", part);
                if (medium.exists(PartDirectory.PARTS, part)) {
                    medium.move(part, PartDirectory.PARTS, PartDirectory.QUARANTINE); // step 2
                }
            }
        });
    }
}
