package io.millrace.backup.write;

import io.millrace.backup.format.BackupFile;
import io.millrace.backup.format.BackupHead;
import io.millrace.backup.format.BackupLink;
import io.millrace.backup.format.BackupReader;
import io.millrace.backup.format.BackupSite;
import io.millrace.backup.format.BackupSites;
import io.millrace.backup.place.BackupPlace;
import io.millrace.coordination.log.PartId;
import io.millrace.database.cut.CutTable;
import io.millrace.storage.cut.CutPart;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What an increment takes from its base.
 *
 * @param files   of the wanted parts that the base has
 * @param holders their places, by id
 */
record BackupBase(BackupPlace place, BackupHead head, Map<PartId, BackupFile> files, Map<String, BackupPlace> holders) {
    /** A file that has gone from the base or its holders is left out, so that it is copied again. */
    static BackupBase of(BackupReader base, List<CutTable> wanted) {
        Map<String, Long> stored = base.storedSizes();
        Map<PartId, BackupFile> files = new HashMap<>();
        Map<String, BackupPlace> holders = new TreeMap<>();
        for (CutTable table : wanted) {
            if (!base.manifest().tables().containsKey(table.table())) {
                continue;
            }
            Map<PartId, BackupFile> saved = new HashMap<>();
            base.parts(table.table(), table.shard()).forEach(part -> saved.put(part.fact().partId(), part.file()));
            for (CutPart part : table.parts()) {
                BackupFile file = saved.get(part.fact().partId());
                if (file != null && file.checksum().equals(part.fact().fileChecksum())
                        && file.sizeBytes() == part.fact().sizeBytes()
                        && stored.getOrDefault(file.key(), -1L) >= file.endOffsetExclusive(base.key())) {
                    files.put(part.fact().partId(), file);
                    holders.computeIfAbsent(file.holder(), base::placeOf);
                }
            }
        }
        return new BackupBase(base.place(), base.head(), files, holders);
    }

    List<BackupLink> linksFrom(BackupPlace increment) {
        return holders.entrySet()
                .stream()
                .map(each -> BackupLink.between(increment, each.getValue(), each.getKey()))
                .toList();
    }

    /** Step 4. */
    void claim(BackupSites sites, BackupPlace increment, String id, String run) {
        files.values()
                .stream()
                .collect(Collectors.groupingBy(BackupFile::holder,
                        Collectors.mapping(BackupFile::name, Collectors.toSet())))
                .forEach((holder, names) -> {
                    try (BackupSite site = sites.open(Objects.requireNonNull(holders.get(holder)))) {
                        new Claim(BackupLink.between(site.place(), increment, id), names).write(site.store(), holder,
                                run);
                    }
                });
        try (BackupSite site = sites.open(place)) {
            // The note is read first, because a deletion removes the manifest before its note.
            if (WorkNote.read(site.store(), head.id()).filter(WorkNote::isDeleting).isPresent()
                    || !site.head().equals(Optional.of(head))) {
                throw new UserException(ErrorCode.BACKUP_NOT_FOUND,
                        "The base backup " + place + " is being deleted. Choose another base");
            }
        }
    }
}
