package io.millrace.storage.detached;

import io.millrace.coordination.znode.ZnodeName;
import io.millrace.storage.medium.LooseFiles;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The frozen parts of one table on this node. */
public final class FrozenParts {
    private static final int MAX_NAME_LENGTH = 255;
    private static final String OFFSETS = ".offsets.txt";

    private final Path shadow;
    private final String table;

    /** @param partition empty if all were frozen. Each FREEZE of one partition has its own point in time, and so its own file */
    public record Offsets(Optional<String> partition, String text) {}

    public FrozenParts(LooseFiles files, UUID tableId) {
        this.shadow = files.directory().resolve("shadow");
        this.table = tableId.toString();
    }

    /**
     * @param name       empty for the next number
     * @param definition the table's CREATE statement
     * @return the folder of the parts
     */
    public Path freeze(String name, List<PartFolder.Source> parts, String definition, Optional<Offsets> offsets) {
        Path backup = name.isEmpty() ? createNumbered() : folderOf(name);
        Path folder = backup.resolve(table);
        Path unfinished = unfinished(backup);
        Folders.delete(unfinished);
        try {
            Folders.create(unfinished);
            parts.forEach(part -> part.linkInto(unfinished));
            List<PartFolder> linked = PartFolder.in(unfinished);
            requireNewPartitions(folder, linked);
            Folders.write(definition(backup), definition + "\n");
            offsets.ifPresent(file -> Folders.write(offsets(backup, file.partition()), file.text()));
            if (Files.exists(folder)) {
                linked.forEach(part -> Folders.move(part.path(), folder.resolve(part.name())));
            } else {
                Folders.move(unfinished, folder);
            }
        } finally {
            Folders.delete(unfinished);
        }
        return folder;
    }

    /** Restoring two states of one table partition would double rows. */
    private static void requireNewPartitions(Path folder, List<PartFolder> parts) {
        Set<String> frozen = PartFolder.in(folder).stream().map(PartFolder::partition).collect(Collectors.toSet());
        for (PartFolder part : parts) {
            if (frozen.contains(part.partition())) {
                throw new UserException(ErrorCode.DIRECTORY_ALREADY_EXISTS, "Backup " + folder
                        + " already has partition " + part.partition() + ". Use another name, or UNFREEZE it first");
            }
        }
    }

    public void unfreeze(String name, Predicate<PartFolder> which) {
        Path backup = folderOf(name);
        Folders.delete(unfinished(backup));
        for (PartFolder part : PartFolder.in(backup.resolve(table))) {
            if (which.test(part)) {
                Folders.delete(offsets(backup, Optional.of(part.partition())));
                part.delete();
            }
        }
        if (Folders.deleteIfEmpty(backup.resolve(table))) {
            Folders.delete(definition(backup));
            Folders.list(backup)
                    .stream()
                    .filter(file -> Folders.name(file).startsWith(table) && Folders.name(file).endsWith(OFFSETS))
                    .forEach(Folders::delete);
            Folders.deleteIfEmpty(backup);
        }
    }

    /** The names of the parts in all frozen copies. */
    public Set<String> partNames() {
        return Folders.list(shadow)
                .stream()
                .flatMap(backup -> Folders.list(backup.resolve(table)).stream())
                .map(Folders::name)
                .collect(Collectors.toSet());
    }

    private Path createNumbered() {
        Folders.create(shadow);
        long last = Folders.list(shadow)
                .stream()
                .map(Folders::name)
                .filter(name -> name.matches("\\d{1,18}"))
                .mapToLong(Long::parseLong)
                .max()
                .orElse(0);
        Path backup = shadow.resolve(Long.toString(last + 1));
        Folders.create(backup);
        return backup;
    }

    private Path folderOf(String name) {
        if (name.isEmpty() || ZnodeName.escape(name).length() > MAX_NAME_LENGTH) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The name of a backup must have 1 to " + MAX_NAME_LENGTH
                    + " characters, and a special character counts as 3 for each byte: '" + name + "'");
        }
        return shadow.resolve(ZnodeName.escape(name));
    }

    private Path unfinished(Path backup) {
        return backup.resolve(table + ".unfinished");
    }

    private Path offsets(Path backup, Optional<String> partition) {
        return backup.resolve(table + partition.map(id -> "." + ZnodeName.escape(id)).orElse("") + OFFSETS);
    }

    private Path definition(Path backup) {
        return backup.resolve(table + ".sql");
    }
}
