package io.millrace.backup.write;

import io.millrace.backup.format.BackupHead;
import io.millrace.backup.format.BackupSite;
import io.millrace.backup.format.BackupSites;
import io.millrace.backup.place.BackupPlace;
import io.millrace.storage.object.ObjectStore;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Finds the backups at and below a place. Owned by one thread. */
final class BackupListing {
    private final BackupSites sites;
    private final ObjectStore store;
    private final List<ListedBackup> found = new ArrayList<>();

    private BackupListing(BackupSites sites, ObjectStore store) {
        this.sites = sites;
        this.store = store;
    }

    static List<ListedBackup> of(BackupSites sites, BackupPlace folder) {
        try (ObjectStore store = sites.stores().apply(folder)) {
            BackupListing listing = new BackupListing(sites, store);
            if (isZip(folder)) {
                listing.addZip(folder);
            } else {
                listing.search(folder, "");
            }
            return listing.found.stream().sorted(Comparator.comparing(each -> each.place().path())).toList();
        }
    }

    private static boolean isZip(BackupPlace place) {
        return !place.isShared() && place.name().endsWith(BackupSite.ZIP);
    }

    /** All through one store, because opening one in S3 takes its time. */
    private void search(BackupPlace place, String folder) {
        Allowance.checkCurrent();
        List<String> names = store.children(folder);
        List<String> ids = new ArrayList<>();
        Set<String> zips = new HashSet<>();
        for (String entry : names) {
            String name = entry.replaceFirst("/$", "");
            if (name.chars().anyMatch(each -> each < ' ' || each == '\\') || Set.of("", ".", "..").contains(name)) {
                continue; // no statement can name it
            }
            BackupPlace child = place.child(name.replaceFirst("(?<=\\.zip)\\.work$", ""));
            if (isZip(child)) {
                if (zips.add(child.name())) {
                    addZip(child);
                }
            } else if (entry.endsWith("/") && BackupSite.isFolderOfBackup(store, folder, name)) {
                ids.add(folder + name);
            } else if (entry.endsWith("/")) {
                searchIfReadable(child, folder + entry);
            }
        }
        if (!place.name().isEmpty()
                && (!ids.isEmpty() || (names.contains(PlaceLocks.FOLDER) && PlaceLocks.isLocked(store, folder)))) {
            add(place, () -> store.get(folder + BackupHead.NAME).map(bytes -> BackupHead.decode(bytes, place)), store,
                    folder, ids);
        }
    }

    /** A folder that this node may not read must not hide the others. Most mounted disks have one. */
    private void searchIfReadable(BackupPlace place, String folder) {
        try {
            search(place, folder);
        } catch (UserException e) {
            if (e.code() != ErrorCode.CANNOT_OPEN_FILE && e.code() != ErrorCode.NOT_ENOUGH_SPACE) {
                throw e;
            }
            if (!place.name().equals("lost+found")) {
                addUnreadable(place, e);
            }
        }
    }

    private void addUnreadable(BackupPlace place, UserException why) {
        found.add(new ListedBackup(place, ListedBackup.State.UNREADABLE, Optional.empty(),
                String.valueOf(why.getMessage())));
    }

    private void addZip(BackupPlace place) {
        try (BackupSite site = sites.open(place)) {
            add(place, site::head, site.store(), "", site.ids());
        } catch (UserException e) {
            addUnreadable(place, e);
        }
    }

    /** @param ids with the folder before them */
    private void add(BackupPlace place, Supplier<Optional<BackupHead>> reading, ObjectStore in, String folder,
            List<String> ids) {
        Optional<BackupHead> head;
        try {
            head = reading.get();
        } catch (UserException e) {
            if (e.code() != ErrorCode.BACKUP_DAMAGED && e.code() != ErrorCode.BACKUP_VERSION_NOT_SUPPORTED) {
                throw e;
            }
            addUnreadable(place, e);
            return;
        }
        if (head.isPresent() && WorkNote.read(in, folder + head.get().id()).filter(WorkNote::isDeleting).isEmpty()) {
            found.add(new ListedBackup(place, ListedBackup.State.FINISHED, head, ""));
        } else if (head.isEmpty() && (ids.isEmpty() ? PlaceLocks.isLocked(in, folder)
                : ids.stream().anyMatch(id -> WorkNote.read(in, id).filter(note -> !note.isDeleting()).isPresent()))) {
            found.add(new ListedBackup(place, ListedBackup.State.UNFINISHED, Optional.empty(), ""));
        } else if (!ids.isEmpty()) {
            found.add(new ListedBackup(place, ListedBackup.State.DELETED, Optional.empty(), ""));
        }
    }
}
