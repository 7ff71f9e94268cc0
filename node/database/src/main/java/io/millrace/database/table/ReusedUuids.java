package io.millrace.database.table;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.Znodes;
import io.millrace.database.table.outbox.Outbox;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Looks ahead in the DDL log for a CREATE that names the UUID of a dropped table, as releases up to 0.4 have logged it. Both tables have
 * the same znodes, so a node that applies the DROP late, as each new node does, must keep those that were written after that CREATE. Any
 * thread.
 */
public final class ReusedUuids {
    private static final int BATCH = 256;
    private static final Pattern QUOTED_UUID = Pattern.compile("'([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})'");

    private final Znodes znodes;
    private final DdlLog log;
    private final LongSupplier appliedIndex;
    /** The ids that each statement may give to tables, from the last applied one on. */
    private final NavigableMap<Long, List<UUID>> ahead = new ConcurrentSkipListMap<>();

    public ReusedUuids(Znodes znodes, DdlLog log, LongSupplier appliedIndex) {
        this.znodes = znodes;
        this.log = log;
        this.appliedIndex = appliedIndex;
    }

    /** @throws RetriableException not known now */
    public boolean isOfLaterTable(UUID dropped, String path) {
        Optional<Znode> znode = znodes.read(path); // first, so that the log has all statements from before it
        return znode.isPresent()
                && nextCreation(dropped).flatMap(log::txnAt).filter(txn -> txn <= znode.get().writtenTxn()).isPresent();
    }

    /** The last applied statement counts, since CREATE OR REPLACE drops and creates. */
    private Optional<Long> nextCreation(UUID id) {
        long applied = appliedIndex.getAsLong();
        ahead.headMap(applied).clear();
        long from = Optional.ofNullable(ahead.floorKey(Long.MAX_VALUE))
                .orElseGet(() -> log.txnAt(applied).isPresent() ? applied - 1 : applied);
        try {
            for (var some = log.read(from, BATCH); !some.isEmpty(); some = log.read(some.getLast().index(), BATCH)) {
                some.forEach(each -> ahead.put(each.index(), idsIn(each.statement().statement())));
            }
        } catch (CorruptionException e) {
            throw new RetriableException("the rest of the DDL log cannot be read: " + e.getMessage(), e);
        }
        return ahead.tailMap(applied)
                .entrySet()
                .stream()
                .filter(each -> each.getValue().contains(id))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static List<UUID> idsIn(String statement) {
        return !statement.startsWith("CREATE") && !statement.startsWith("REPLACE") ? List.of()
                : QUOTED_UUID.matcher(statement)
                        .results()
                        .map(match -> UUID.fromString(match.group(1)))
                        .flatMap(id -> Stream.of(id, TableEntry.innerIdOf(id), Outbox.idOf(id)))
                        .toList();
    }
}
