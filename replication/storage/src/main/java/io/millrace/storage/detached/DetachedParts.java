package io.millrace.storage.detached;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.storage.medium.LooseFiles;
import io.millrace.values.error.UserException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The detached parts of one table on this node. */
public final class DetachedParts {
    /** Where the parts of a commit wait for its outcome. */
    public enum Stage {
        ATTACHING, DETACHING;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(DetachedParts.class);
    private static final Pattern TOKEN = Pattern.compile("[0-9a-f]{32}");

    private final Path folder;

    public DetachedParts(LooseFiles files, UUID tableId) {
        this.folder = files.directory().resolve("detached").resolve(tableId.toString());
    }

    /**
     * Detaches hot parts without a commit. Harmless to repeat, also under other names: no file is linked twice.
     *
     * @param isOverlapping the table has some of their rows too, so they go where no statement lists or attaches them
     * @return the folder that has them
     */
    public Path keep(List<PartFolder.Source> parts, boolean isOverlapping) {
        Path parent = isOverlapping ? folder.resolve("overlapping") : folder;
        Map<Object, Path> linked = new HashMap<>();
        PartFolder.in(parent)
                .stream()
                .filter(part -> Files.exists(part.data()))
                .forEach(part -> linked.put(fileKey(part.data()), part.path()));
        for (PartFolder.Source part : parts) {
            Path earlier = linked.get(fileKey(part.part().file().orElseThrow()));
            if (earlier != null) {
                Folders.delete(earlier); // it may lack its label
            }
            part.linkAs(earlier != null ? earlier : freeName(parent, part.name()));
        }
        return parent;
    }

    /** Notes a cold part whose object must stay although its table may lose it. Harmless to repeat. */
    public void keepCold(PartFact part, PartLabel label) {
        PartFolder.noteObject(coldFolder().resolve(part.partId().toString()).resolve(part.at(0).name()), part, label);
    }

    public Path coldFolder() {
        return folder.resolve("cold");
    }

    /** The parts of {@link #keepCold}, until somebody deletes their folders. */
    public List<PartId> keptCold() {
        return Folders.list(coldFolder())
                .stream()
                .map(Folders::name)
                .filter(TOKEN.asMatchPredicate())
                .map(PartId::parse)
                .toList();
    }

    private static Object fileKey(Path file) {
        return Objects.requireNonNullElse(
                Folders.access(file, () -> Files.readAttributes(file, BasicFileAttributes.class)).fileKey(), file);
    }

    /** By table partition and block number. */
    public List<PartFolder> list() {
        return PartFolder.in(folder);
    }

    public List<PartFolder> list(Stage stage) {
        return tokens(stage).stream().flatMap(token -> PartFolder.in(folderOf(stage, token)).stream()).toList();
    }

    public void stageDetach(String token, List<PartFolder.Source> parts) {
        parts.forEach(part -> part.linkInto(folderOf(Stage.DETACHING, token)));
    }

    public void stageAttach(String token, List<PartFolder> parts) {
        parts.forEach(part -> Folders.move(part.path(), folderOf(Stage.ATTACHING, token).resolve(part.name())));
    }

    /** Deletes the staged parts whose rows are in the table, and makes the others detached parts. Harmless to repeat. */
    public void settle(Predicate<String> isCommitted) {
        for (Stage stage : Stage.values()) {
            for (String token : tokens(stage)) {
                boolean isInTable = isCommitted.test(token) == (stage == Stage.ATTACHING);
                if (!isInTable) {
                    PartFolder.in(folderOf(stage, token))
                            .forEach(part -> Folders.move(part.path(), freeName(folder, part.name())));
                }
                Folders.delete(folderOf(stage, token));
            }
        }
    }

    /** When the table is dropped. A file that cannot be deleted must not stop the drop. */
    public void deleteAll() {
        try {
            Folders.delete(folder);
        } catch (UserException e) {
            LOG.warn("Detached parts of a dropped table stay; delete them by hand. {}", e.getMessage());
        }
    }

    private static Path freeName(Path parent, String name) {
        Path path = parent.resolve(name);
        for (int i = 1; Files.exists(path, LinkOption.NOFOLLOW_LINKS); i++) {
            path = parent.resolve(name.replaceFirst("(_try\\d+)?$", "_try" + i));
        }
        return path;
    }

    private List<String> tokens(Stage stage) {
        String prefix = stage.word() + "_";
        return Folders.list(folder)
                .stream()
                .map(Folders::name)
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.substring(prefix.length()))
                .filter(TOKEN.asMatchPredicate())
                .toList();
    }

    private Path folderOf(Stage stage, String token) {
        return folder.resolve(stage.word() + "_" + token);
    }
}
