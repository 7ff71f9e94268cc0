package io.millrace.backup.write;

import io.millrace.backup.format.BackupFile;
import io.millrace.backup.format.BackupHead;
import io.millrace.backup.format.BackupLink;
import io.millrace.backup.format.BackupSite;
import io.millrace.backup.operation.BackupWatch;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;

/** The one class that deletes files of backups. It works for one run, which holds the lock of {@code site}. Owned by that run's thread. */
record BackupRemoval(ArchiveNode node, BackupSite site, PlaceLocks.Held lock, BackupWatch watch) {
    private static final int KEYS_PER_DELETE = 1000;

    /** Deletes all that the place has of backups. */
    void dropAll() {
        Optional<BackupHead> head = readableHead();
        boolean isTaken = head.isPresent() || (site.zipPath().isEmpty() && !site.ids().isEmpty() && site.isTaken());
        if (head.isPresent()) {
            note(head.get().id(), head.get().holders()); // step 1
            refuseClaimedZip(head.get().id());
            node.failpoints().reach(BackupFailpoints.DROP_AFTER_NOTE);
        }
        if (isTaken) {
            lock.require();
            deleteManifest(); // step 2
            node.failpoints().reach(BackupFailpoints.DROP_AFTER_MANIFEST);
        }
        site.ids().forEach(this::drop);
        if (site.store()
                .children("")
                .stream()
                .allMatch(name -> name.equals(PlaceLocks.FOLDER) || isEmptyFolder(name))) {
            site.store().discardUnfinished("");
        }
    }

    /** A run that died while it wrote its first file leaves such a folder. */
    private boolean isEmptyFolder(String name) {
        return name.endsWith("/") && BackupHead.isId(name.substring(0, name.length() - 1))
                && site.store().children(name).isEmpty();
    }

    private Optional<BackupHead> readableHead() {
        try {
            return site.head();
        } catch (UserException e) {
            if (e.code() != ErrorCode.BACKUP_DAMAGED || site.zipPath().isPresent() || site.ids().isEmpty()) {
                throw e; // it may be somebody else's file
            }
            watch.notice("The manifest was damaged. If it was an increment, its bases keep the files that it needed");
            return Optional.empty();
        }
    }

    private void refuseClaimedZip(String id) {
        List<Claim> claims = site.zipPath().isPresent() ? Claim.readAll(site.store(), id) : List.of();
        if (!claims.isEmpty()) {
            site.store().delete(List.of(WorkNote.keyOf(id)));
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Backup " + site.place() + " has files of the increments " + claimants(claims)
                            + ", and a .zip can be deleted only as a whole. Drop them first, or remove the .zip and its .work directory by hand if they are gone");
        }
    }

    private static List<String> claimants(List<Claim> claims) {
        return claims.stream().map(claim -> claim.claimant().where()).distinct().sorted().toList();
    }

    void deleteManifest() {
        site.zipPath().ifPresentOrElse(ZipPacking::delete, () -> site.store().delete(List.of(BackupHead.NAME)));
        site.store().sync();
    }

    private WorkNote note(String id, List<BackupLink> holders) {
        Optional<WorkNote> before = WorkNote.read(site.store(), id);
        WorkNote note = new WorkNote(true, Optional.empty(), before.map(WorkNote::holders).orElse(List.of()))
                .with(holders);
        if (!before.equals(Optional.of(note))) {
            lock.require();
            note.write(site.store(), id);
        }
        lock.require(); // a run that took over the lock may have finished this backup
        return note;
    }

    /** Deletes a backup of the place that has no manifest. */
    void drop(String id) {
        WorkNote note = note(id, List.of());
        List<Claim> claims = sweepIfDead(site, id); // step 3
        if (!claims.isEmpty()) {
            watch.notice(
                    "Some files stay in " + site.place() + " until these increments are dropped: " + claimants(claims));
        }
        node.failpoints().reach(BackupFailpoints.DROP_AFTER_SWEEP);
        note.holders().forEach(holder -> release(holder, id, "")); // step 4
        node.failpoints().reach(BackupFailpoints.DROP_AFTER_RELEASE);
        site.store().delete(List.of(WorkNote.keyOf(id)));
    }

    /**
     * Step 8 of BACKUP.
     *
     * @param unneeded keys in its folder
     */
    void tidy(String id, WorkNote note, boolean isResumed, Collection<String> unneeded) {
        if (!unneeded.isEmpty()) {
            // A .zip has its own copy of all files.
            delete(site, id, unneeded, site.zipPath().isPresent() ? List.of() : Claim.readAll(site.store(), id));
        }
        if (isResumed) {
            note.holders().forEach(holder -> release(holder, id, lock.run()));
        }
        site.store().delete(List.of(WorkNote.keyOf(id)));
    }

    /** @return the claims that keep files */
    private List<Claim> sweepIfDead(BackupSite at, String id) {
        // The note is read first, because a run writes its manifest before it deletes its note.
        if (WorkNote.read(at.store(), id).filter(note -> !note.isDeleting()).isPresent() || mayHaveManifest(at, id)) {
            return List.of();
        }
        List<Claim> claims = Claim.readAll(at.store(), id);
        delete(at, id, at.sizesInStore(id).keySet(), claims);
        at.store().discardUnfinished(id + (claims.isEmpty() ? "/" : "/parts/"));
        return claims;
    }

    private static boolean mayHaveManifest(BackupSite at, String id) {
        try {
            return at.head().filter(head -> head.id().equals(id)).isPresent();
        } catch (UserException e) {
            return switch (e.code()) {
                case BACKUP_DAMAGED, BACKUP_VERSION_NOT_SUPPORTED, CANNOT_UNPACK_ARCHIVE -> true;
                default -> throw e;
            };
        }
    }

    private void delete(BackupSite at, String id, Collection<String> keys, List<Claim> claims) {
        keys.stream().filter(key -> {
            String name = key.substring(id.length() + 1);
            return (BackupFile.isName(name) || name.equals(ZipPacking.NAME))
                    && claims.stream().noneMatch(claim -> claim.names().contains(name));
        }).gather(Gatherers.windowFixed(KEYS_PER_DELETE)).forEach(batch -> {
            watch.checkCancelled();
            lock.checkNotLost();
            at.store().delete(batch);
        });
        at.store().sync();
    }

    /** Deletes the claims of a backup in one holder, but for that of one run. */
    private void release(BackupLink link, String id, String keptRun) {
        BackupSite holder;
        try {
            holder = node.sites().open(link.follow(site.place(), node.sites().places(), site.place()));
        } catch (UserException e) {
            watch.notice("The backup " + link.where() + " keeps the files that this one needed: " + e.getMessage());
            return;
        }
        try (holder) {
            holder.store()
                    .delete(Claim.keys(holder.store(), link.id())
                            .stream()
                            .filter(key -> key.startsWith(Claim.keyOf(link.id(), id, ""))
                                    && !key.equals(Claim.keyOf(link.id(), id, keptRun)))
                            .filter(key -> !isOfAnotherCopy(holder, key))
                            .toList());
            holder.store().sync();
            var _ = sweepIfDead(holder, link.id());
        }
    }

    /** A backup that was copied by hand has the id of the original, whose claim must stay. */
    private boolean isOfAnotherCopy(BackupSite holder, String key) {
        Optional<BackupLink> claimant;
        try {
            claimant = Claim.read(holder.store(), key).map(Claim::claimant);
        } catch (UserException e) {
            if (e.code() != ErrorCode.BACKUP_DAMAGED) {
                throw e;
            }
            return false;
        }
        return claimant.filter(link -> !link.equals(BackupLink.between(holder.place(), site.place(), link.id())))
                .filter(link -> {
                    try (BackupSite other = node.sites()
                            .open(link.follow(holder.place(), node.sites().places(), site.place()))) {
                        return !other.store().location().equals(site.store().location()) && other.holds(link.id());
                    } catch (UserException e) {
                        watch.notice(holder.place() + " keeps the files that " + link.where() + " may need: "
                                + e.getMessage());
                        return true;
                    }
                })
                .isPresent();
    }
}
