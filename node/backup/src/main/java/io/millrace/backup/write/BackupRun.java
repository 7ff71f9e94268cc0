package io.millrace.backup.write;

import io.millrace.backup.format.BackupFile;
import io.millrace.backup.format.BackupHead;
import io.millrace.backup.format.BackupKey;
import io.millrace.backup.format.BackupLink;
import io.millrace.backup.format.BackupReader;
import io.millrace.backup.format.BackupSite;
import io.millrace.backup.operation.BackupWatch;
import io.millrace.backup.place.BackupPlace;
import io.millrace.catalog.ddl.PreviousRelease;
import io.millrace.coordination.log.PartId;
import io.millrace.database.cut.Cut;
import io.millrace.database.cut.Cuts;
import io.millrace.storage.cut.CutPart;
import io.millrace.storage.object.CopyPace;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;

/** One run of BACKUP, from step 2 on. Owned by the thread of its statement. */
final class BackupRun {
    /** For its facts, names and places in the maps of a run. */
    private static final long BYTES_PER_PART = 800;

    private final ArchiveNode node;
    private final CopySource files;
    private final BackupRequest order;
    private final BackupSite site;
    private final PlaceLocks.Held lock;
    private final BackupWatch watch;
    private final BackupRemoval removal;
    private final CopyPace bandwidth;

    /** Whose folder the run writes to. */
    private record Identity(String id, Optional<BackupKey> key, WorkNote note, boolean isResumed) {}

    BackupRun(ArchiveNode node, CopySource files, BackupRequest order, BackupSite site, PlaceLocks.Held lock,
            BackupWatch watch) {
        this.node = node;
        this.files = files;
        this.order = order;
        this.site = site;
        this.lock = lock;
        this.watch = watch;
        this.removal = new BackupRemoval(node, site, lock, watch);
        this.bandwidth = new CopyPace(node.ticker(), order::bytesPerSecond);
    }

    static UserException taken(BackupPlace place) {
        return new UserException(ErrorCode.BACKUP_ALREADY_EXISTS,
                "Backup " + place + " already exists. Choose another place, or drop it first");
    }

    BackupHead run(Cuts cuts, UncutState uncut) {
        try (BackupReader baseReader = order.base().map(this::openBase).orElse(null); Cut cut = takeCut(cuts)) {
            node.failpoints().reach(BackupFailpoints.AFTER_CUT);
            CutSelection selection = CutSelection.of(cut, order);
            List<CutPart> parts = selection.parts();
            Allowance.currentOr(Allowance.unlimited()).hold(BYTES_PER_PART * parts.size());
            watch.expect(parts.size(), sizeBytes(parts));
            Optional<BackupBase> base = Optional.ofNullable(baseReader)
                    .map(reader -> BackupBase.of(reader, selection.tables()));
            List<BackupLink> holders = base.map(each -> each.linksFrom(site.place())).orElse(List.of());

            Identity own = begin(Optional.ofNullable(baseReader).flatMap(BackupReader::key), holders);
            base.ifPresent(each -> each.claim(node.sites(), site.place(), own.id(), lock.run())); // step 4
            node.failpoints().reach(BackupFailpoints.AFTER_CLAIMS);

            watch.phase("copying parts"); // step 5
            ContentsWriter contents = new ContentsWriter(node, site.store(), own.id(), own.key(), selection,
                    order.needs(), watch);
            contents.saveUncut(uncut);
            Map<PartId, BackupFile> inBase = base.map(BackupBase::files).orElse(Map.of());
            List<CutPart> ownParts = parts.stream().filter(part -> !inBase.containsKey(part.fact().partId())).toList();
            watch.skipped(parts.size() - ownParts.size(), sizeBytes(parts) - sizeBytes(ownParts));
            Map<PartId, BackupFile> saved = copy(cut, own, ownParts);
            cut.release().run();
            List<BackupFile> needed = new ArrayList<>(saved.values());
            saved.putAll(inBase);

            watch.phase("writing the manifest"); // step 6
            ContentsWriter.Written written = contents.write(saved);
            needed.addAll(written.files());
            BackupHead head = new BackupHead(own.id(), Instant.ofEpochMilli(cut.time().toEpochMilli()),
                    node.self().release(), PreviousRelease.levelOf(selection.definitions().catalog()),
                    base.map(each -> BackupLink.between(site.place(), each.place(), each.head().id())), holders,
                    own.key().map(BackupKey::recipe), written.overview(), written.sql(),
                    selection.choice().tables().size(), parts.size(),
                    sizeBytes(parts), sizeBytes(ownParts));
            finish(own, head, needed);
            node.failpoints().reach(BackupFailpoints.AFTER_TIDY);
            return head;
        }
    }

    private static long sizeBytes(List<CutPart> parts) {
        return parts.stream().mapToLong(part -> part.fact().sizeBytes()).sum();
    }

    private void check() {
        watch.checkCancelled();
        lock.checkNotLost();
    }

    private BackupReader openBase(BackupPlace place) {
        BackupReader base = node.readers().openAlone(place, order.settings().password(), Optional.empty());
        if (base.key().isEmpty() && order.settings().password().isPresent()) {
            base.close();
            throw new UserException(ErrorCode.WRONG_BASE_BACKUP,
                    "The base backup " + place
                            + " is not encrypted, so it cannot hold files of a backup with a password");
        }
        return base;
    }

    /** Step 2. */
    private Cut takeCut(Cuts cuts) {
        watch.phase("taking the cut");
        return cuts.take(catalog -> {
            order.needs().check(order.elements(), catalog); // tables may have come since the statement began
            Set<UUID> tables = BackupChoice.of(order.elements(), catalog).uuids();
            return order.settings().isStructureOnly() ? Set.of() : tables;
        }, this::check);
    }

    /** Step 3. An increment has the key of its base, so that one key opens all its files. */
    private Identity begin(Optional<BackupKey> baseKey, List<BackupLink> holders) {
        Optional<String> password = order.settings().password();
        Identity own = null;
        for (String id : site.ids()) {
            Optional<WorkNote> note = WorkNote.read(site.store(), id).filter(each -> !each.isDeleting());
            Optional<BackupKey.Recipe> recipe = note.flatMap(WorkNote::key);
            Optional<BackupKey> key = baseKey.or(() -> recipe.flatMap(each -> password.flatMap(each::unlock)));
            if (own == null && note.isPresent() && key.isPresent() == password.isPresent()
                    && key.map(BackupKey::recipe).equals(recipe)) {
                own = new Identity(id, key, note.get().with(holders), true);
                site.store().discardUnfinished(id + "/");
            } else {
                removal.drop(id);
            }
        }
        if (own == null) {
            Optional<BackupKey> key = baseKey.or(() -> password.map(text -> BackupKey.create(text, node.iterations())));
            own = new Identity(ArchiveNode.newId(), key, new WorkNote(false, key.map(BackupKey::recipe), holders),
                    false);
        }
        lock.require();
        own.note().write(site.store(), own.id());
        node.failpoints().reach(BackupFailpoints.AFTER_NOTE);
        return own;
    }

    private Map<PartId, BackupFile> copy(Cut cut, Identity own, List<CutPart> parts) {
        Function<PartGroup, FileRequest> orders = group -> group.order(cut.id(), own.id(), own.key());
        Map<String, Long> stored = own.isResumed() ? site.sizesInStore(own.id()) : Map.of();
        Map<PartId, BackupFile> saved = new HashMap<>();
        Predicate<PartGroup> isMissing = group -> stored.isEmpty() || !reuse(orders.apply(group), stored, saved);
        List<CutPart> rest = new PartGroup(parts).split()
                .stream()
                .filter(isMissing)
                .map(one -> one.parts().getFirst())
                .toList();
        List<PartGroup> missing = PartGroup.of(rest).stream().filter(isMissing).toList();
        node.sites()
                .places()
                .requireRoom(site.place(), missing.stream().mapToLong(PartGroup::sizeBytes).sum()
                        + (site.zipPath().isPresent() ? sizeBytes(parts) : 0));
        saved.putAll(new PartCopying(node, files, site, cut, orders, bandwidth,
                new CopyStreams(node.threads(), this::check), watch)
                .copy(missing));
        return saved;
    }

    /** A file was verified before it got its name, so the name and the size tell that it is right. */
    private boolean reuse(FileRequest file, Map<String, Long> stored, Map<PartId, BackupFile> saved) {
        if (stored.getOrDefault(file.holder() + "/" + file.name(), -1L) != file.storedBytes()) {
            return false;
        }
        Map<PartId, BackupFile> pieces = file.pieces();
        saved.putAll(pieces);
        watch.skipped(pieces.size(), pieces.values().stream().mapToLong(BackupFile::sizeBytes).sum());
        return true;
    }

    private void finish(Identity own, BackupHead head, List<BackupFile> needed) {
        Map<String, Long> stored = site.sizesInStore(own.id());
        Map<String, Long> kept = new HashMap<>();
        for (BackupFile file : needed) {
            long sizeBytes = stored.getOrDefault(file.key(), -1L);
            if (sizeBytes < file.endOffsetExclusive(own.key())) {
                throw new UserException(ErrorCode.BACKUP_DAMAGED, "The file " + file.key() + " was written to "
                        + site.place()
                        + ", but is not there. See that all nodes reach the same place, and that nothing else deletes files in it");
            }
            kept.put(file.key(), sizeBytes);
        }
        boolean isZip = site.zipPath().isPresent();
        if (isZip) {
            watch.phase("packing");
            ZipPacking.pack(site, head, kept, bytes -> {
                check();
                files.giveWay(bytes);
            });
        }
        node.failpoints().reach(BackupFailpoints.AFTER_CONTENTS);
        publish(head);
        try {
            removal.tidy(own.id(), own.note(), own.isResumed(),
                    stored.keySet().stream().filter(key -> isZip || !kept.containsKey(key)).toList()); // step 8
        } catch (UserException e) {
            watch.notice("The backup is complete, but files that it does not need stay until it is dropped: "
                    + e.getMessage());
        }
    }

    /** Step 7. */
    private void publish(BackupHead head) {
        watch.checkCancelled();
        lock.require();
        if (!(site.zipPath().isPresent() ? ZipPacking.publish(site, head.id())
                : site.store().putIfAbsent(BackupHead.NAME, head.encode()))) {
            throw taken(site.place());
        }
        node.failpoints().reach(BackupFailpoints.AFTER_MANIFEST);
        // A run that took the lock while this node was paused may have deleted this run's files.
        if (!lock.isHeld() && site.head().equals(Optional.of(head))) {
            removal.deleteManifest();
        }
        lock.checkNotLost();
    }
}
