package io.millrace.backup.format;

import io.millrace.backup.place.BackupPlace;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds the places that have the files of one backup, and keeps them open. For any thread. */
final class BackupHolders implements AutoCloseable {
    private final BackupSites sites;
    private final BackupPlace place;
    private final BackupHead head;
    private final Map<String, BackupPlace> found = new ConcurrentHashMap<>();
    private final Map<String, UserException> missing = new ConcurrentHashMap<>();
    private final Map<BackupPlace, BackupSite> open = new ConcurrentHashMap<>();

    /** @param known the places of holders, by id */
    BackupHolders(BackupSites sites, BackupPlace place, BackupHead head, Map<String, BackupPlace> known) {
        this.sites = sites;
        this.place = place;
        this.head = head;
        found.putAll(known);
        found.put(head.id(), place);
    }

    /** @param base where the user says that the base is now */
    void search(Optional<BackupPlace> base) {
        Optional<BackupPlace> given = base.filter(_ -> head.base().isPresent());
        Optional<BackupHead> givenHead = given.flatMap(at -> site(at).head());
        if (given.isPresent() && Stream.concat(head.base().stream(), head.holders().stream())
                .noneMatch(link -> site(given.get()).holds(link.id()))) {
            throw new UserException(givenHead.isEmpty() ? ErrorCode.BACKUP_NOT_FOUND : ErrorCode.WRONG_BASE_BACKUP,
                    "Backup " + place + " is not based on " + given.get() + ", but on "
                            + head.base().orElseThrow().where());
        }
        for (BackupLink link : head.holders()) {
            List<Supplier<BackupPlace>> candidates = new ArrayList<>();
            given.ifPresent(at -> {
                candidates.add(() -> at);
                Stream.concat(givenHead.stream().flatMap(its -> its.holders().stream()), Stream.of(link))
                        .filter(each -> each.id().equals(link.id()))
                        .forEach(each -> candidates.add(() -> each.follow(at, sites.places(), at)));
            });
            candidates.add(() -> link.follow(place, sites.places(), place));
            search(link, candidates);
        }
    }

    private void search(BackupLink link, List<Supplier<BackupPlace>> candidates) {
        String why = "";
        for (Supplier<BackupPlace> candidate : candidates) {
            try {
                BackupPlace at = candidate.get();
                if (site(at).holds(link.id())) {
                    found.put(link.id(), at);
                    return;
                }
                why = at + " does not have them";
            } catch (UserException e) {
                why = String.valueOf(e.getMessage());
            }
        }
        missing.put(link.id(), new UserException(ErrorCode.NO_BASE_BACKUP,
                "Backup " + place + " needs files of the backup " + link.where()
                        + ": " + why
                        + ". If its base has moved or needs other credentials, name it in the setting base_backup"));
    }

    /** By id; those that were not found are left out. */
    Map<String, BackupPlace> places() {
        return Map.copyOf(found);
    }

    /** @throws UserException NO_BASE_BACKUP (602), BACKUP_DAMAGED (601) */
    BackupPlace placeOf(String id) {
        BackupPlace at = found.get(id);
        if (at == null) {
            throw missing.getOrDefault(id,
                    BackupDamage.of(place, BackupHead.NAME, "does not say where the files of " + id + " are"));
        }
        return at;
    }

    BackupSite site(BackupPlace at) {
        return open.computeIfAbsent(at, sites::open);
    }

    @Override
    public void close() {
        open.values().forEach(BackupSite::close);
    }
}
