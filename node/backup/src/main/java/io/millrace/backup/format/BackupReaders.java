package io.millrace.backup.format;

import io.millrace.backup.place.BackupPlace;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.call.PeerCalls;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** Opens backups for reading, and lets other nodes read those that are open here. One for each node; for any thread. */
public final class BackupReaders {
    private final BackupSites sites;
    private final NodeInfo self;
    private final PeerCalls calls;
    private final Ticker ticker;
    private final Map<String, BackupReader> open = new ConcurrentHashMap<>();

    /** Begins to serve other nodes. */
    public BackupReaders(BackupSites sites, NodeInfo self, PeerCalls calls, Ticker ticker) {
        this.sites = sites;
        this.self = self;
        this.calls = calls;
        this.ticker = ticker;
        calls.serve(BackupRelay.SERVICE, call -> BackupRelay.serve(call, this::find, ticker));
    }

    public BackupSites sites() {
        return sites;
    }

    /**
     * The caller closes it.
     *
     * @param base the setting {@code base_backup}
     * @throws UserException the backup or one of its holders is not there, or it is damaged, too new, or needs another password
     */
    public BackupReader open(BackupPlace place, Optional<String> password, Optional<BackupPlace> base) {
        BackupReader reader = openAlone(place, password, base);
        try {
            reader.head().holders().forEach(holder -> reader.placeOf(holder.id()));
            return reader;
        } catch (RuntimeException e) {
            reader.close();
            throw e;
        }
    }

    /** As {@link #open}, but a holder that is not there is an error only when its files are read. */
    public BackupReader openAlone(BackupPlace place, Optional<String> password, Optional<BackupPlace> base) {
        BackupHead head;
        try (BackupSite site = sites.open(place)) {
            head = site.requireHead();
        }
        Optional<BackupKey> key = head.key()
                .map(recipe -> password.flatMap(recipe::unlock)
                        .orElseThrow(() -> new UserException(ErrorCode.WRONG_PASSWORD, "Backup " + place
                                + " is encrypted, and "
                                + (password.isEmpty() ? "needs the setting password" : "the password is wrong"))));
        BackupHolders holders = new BackupHolders(sites, place, head, Map.of());
        try {
            holders.search(base);
        } catch (RuntimeException e) {
            holders.close();
            throw e;
        }
        String id = UUID.randomUUID().toString();
        BackupReader reader = new BackupReader(new ReaderHandle(id, self, place, head, holders.places(), key), holders,
                Optional.empty(),
                sites.places().secretKey(), () -> open.remove(id));
        open.put(id, reader);
        return reader;
    }

    /** A second reader of a backup that some node has open, from {@link BackupReader#handle}. The caller closes it. */
    public BackupReader join(byte[] encoded) {
        ReaderHandle handle = ReaderHandle.CODEC.decode(encoded);
        return new BackupReader(handle, new BackupHolders(sites, handle.place(), handle.head(), handle.holders()),
                open.containsKey(handle.id()) ? Optional.empty() : Optional.of(new BackupRelay(handle, calls, ticker)),
                sites.places().secretKey(), () -> {});
    }

    private BackupReader find(String id) {
        BackupReader reader = open.get(id);
        if (reader == null) {
            throw new UserException(ErrorCode.ABORTED,
                    "The statement that read the backup on node " + self.name() + " has ended");
        }
        return reader;
    }
}
