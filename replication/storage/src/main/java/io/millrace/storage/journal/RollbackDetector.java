package io.millrace.storage.journal;

import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.LogTail;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.Znodes;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Finds that ZooKeeper was rolled back although no log lacks an entry that this node has applied: by a ledger that is behind what the node
 * has seen, or by a commit of its own whose parts are still prepared. It compares values, not versions or transaction numbers, which start
 * again in another ensemble.
 */
public final class RollbackDetector {

    /** How many ledgers one check reads. */
    static final int LOOKED_AT = 32;

    private static final int BATCH = 500;

    private final Journal journal;
    private final Znodes znodes;

    public RollbackDetector(Journal journal, Znodes znodes) {
        this.journal = journal;
        this.znodes = znodes;
    }

    /**
     * Describes the difference if ZooKeeper has gone back. A server that lags shows that too. A cluster that was recovered has another id,
     * so it never does. Any thread.
     *
     * @throws RetriableException not known now
     */
    public Optional<String> difference() {
        Optional<ZnodeCopy> znodeCopy = journal.znodeCopy()
                .filter(own -> Members.readClusterId(znodes).equals(Optional.of(own.clusterId())));
        if (znodeCopy.isEmpty()) {
            return Optional.empty();
        }
        SortedMap<String, LedgerState> seen = znodeCopy.get().ledgers();
        LedgerStates.advance(seen, journal.seen(znodeCopy.get().clusterId()));
        List<Intent> applied = journal.lastIntents(LOOKED_AT)
                .stream()
                .filter(intent -> intent.isApplied() && intent.clusterId().equals(znodeCopy.get().clusterId()))
                .toList();
        applied.forEach(intent -> LedgerStates.advance(seen, intent.ledgers()));
        Map<String, LedgerState> now = read(znodes, seen.keySet());
        return seen.entrySet()
                .stream()
                .flatMap(each -> goneBack(each.getKey(), each.getValue(), now.get(each.getKey())).stream())
                .findFirst()
                .or(() -> lostInsert(applied));
    }

    /** Finds a lost insert. Its replica would delete the parts, as those of a commit that was never made. */
    private Optional<String> lostInsert(List<Intent> applied) {
        return applied.stream()
                .flatMap(intent -> intent.entries().stream())
                .filter(each -> each.index().isPresent() && isPrepared(each) && isMissing(each))
                .findFirst()
                .map(each -> "the log of " + each.path() + " in ZooKeeper lacks entry " + each.index().getAsLong()
                        + ", which this node has committed: ZooKeeper was restored from an older copy");
    }

    private boolean isPrepared(Intent.Entry sent) {
        return sent.entry() instanceof LogEntry.PartsAdded added
                && added.parts()
                        .stream()
                        .limit(1)
                        .anyMatch(part -> journal.isPrepared(UUID.fromString(sent.incarnation()), part.partId()));
    }

    private boolean isMissing(Intent.Entry sent) {
        return switch (LogTail.read(znodes, sent.path(), sent.incarnation(), sent.index().getAsLong(), 1)) {
            case LogTail.NotReached _ -> true;
            case LogTail.Entries found -> !found.entries().getLast().entry().token().equals(sent.entry().token());
            case LogTail.NoTable _,LogTail.Truncated _ -> false;
        };
    }

    /** A lost change of owner does no harm, and a ledger that somebody has deleted is no proof. */
    private static Optional<String> goneBack(String path, LedgerState seen, @Nullable LedgerState now) {
        boolean isBack = now != null && LedgerStates.ORDER.compare(now, seen) < 0
                && (now.nextOffset() != seen.nextOffset() || !now.counters().equals(seen.counters()));
        return now != null && isBack
                ? Optional.of("ZooKeeper has the ledger " + path + " at offset " + now.nextOffset()
                        + ", although this node has seen it at "
                        + seen.nextOffset() + " later: ZooKeeper was restored from an older copy")
                : Optional.empty();
    }

    /** Those of the ledgers that exist. */
    static SortedMap<String, LedgerState> read(Znodes znodes, Collection<String> ledgers) {
        Map<String, String> texts = new HashMap<>();
        ledgers.stream().gather(Gatherers.windowFixed(BATCH)).forEach(paths -> {
            List<Optional<Znode>> found = znodes.readAll(paths);
            for (int i = 0; i < paths.size(); i++) {
                String path = paths.get(i);
                found.get(i).ifPresent(znode -> texts.put(path, znode.text()));
            }
        });
        return LedgerStates.among(texts);
    }
}
