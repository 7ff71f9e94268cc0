package io.millrace.client.folder;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.terminal.TextTable;
import io.millrace.client.sql.ClientFailure;
import io.millrace.client.sql.NodeCommand;
import io.millrace.sql.syntax.SqlText;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** {@code millrace pull}. */
@Command(name = "millrace pull", header = "Writes the definitions of a cluster into a folder.", customSynopsis = "millrace pull [OPTIONS] FOLDER", description = """
        Writes one file with the CREATE statement of each object, and gives the folder its name. It changes nothing in the cluster.

          ./millrace pull shop/ --database shop        one database
          ./millrace pull all/                         all that you may see, with the functions

        A secret is written as [HIDDEN], which stands for the value that the cluster has.
        """)
public final class PullCommand {
    @Option(names = "--overwrite", description = "replace files that the folder has")
    boolean overwrites;

    public static CommandSpec spec() {
        return NodeCommand.spec(new PullCommand());
    }

    /** Returns the exit status. */
    public static int run(String[] args, PrintStream out, PrintStream err) {
        PullCommand options = new PullCommand();
        return NodeCommand.run(options, args, out, err, (_, words, node) -> {
            Path directory = FolderOptions.directoryOf(words);
            Optional<String> database = node.takeDatabase();
            List<JsonNode> objects = node
                    .rows("SYSTEM PULL FOLDER" + database.map(name -> " " + SqlText.quotedIdentifier(name)).orElse(""));
            Map<Path, String> files = filesOf(objects, directory, database);
            for (Map.Entry<Path, String> file : files.entrySet()) {
                if (!options.overwrites && Files.exists(file.getKey())
                        && !LocalFolder.textOf(file.getKey()).equals(file.getValue())) {
                    throw new ClientFailure(file.getKey()
                            + " is there already, with another text. Nothing was written. To replace such files, add --overwrite.");
                }
            }
            LocalFolder.create(directory,
                    objects.isEmpty() ? LocalFolder.usualName(directory) : objects.getFirst().path("folder").asText());
            for (Map.Entry<Path, String> file : files.entrySet()) {
                Files.createDirectories(Objects.requireNonNull(file.getKey().getParent()));
                Files.writeString(file.getKey(), file.getValue());
                out.println(TextTable.oneLine(file.getKey().toString()));
            }
            out.flush();
            err.println("Wrote " + PlanText.counted(files.size(), "file")
                    + ". Run millrace apply once, so that the folder takes their objects over.");
            return 0;
        });
    }

    /** Names that differ only in case, or in what a file's name cannot have, share a file. */
    private static Map<Path, String> filesOf(List<JsonNode> objects, Path directory, Optional<String> chosen) {
        Map<String, String> texts = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (JsonNode object : objects) {
            String name = LocalFolder.fileName(object.path("name").asText());
            UnaryOperator<String> below = database -> chosen.equals(Optional.of(database)) ? ""
                    : "databases/" + LocalFolder.fileName(database) + "/";
            texts.merge(switch (object.path("kind").asText()) {
                case "database" -> below.apply(object.path("name").asText()) + "_database";
                case "collection" -> "collections/" + name;
                case "function" -> "functions/" + name;
                default -> below.apply(object.path("database").asText()) + name;
            } + ".sql", object.path("statement").asText(), (first, next) -> first + "\n" + next);
        }
        Map<Path, String> files = new LinkedHashMap<>();
        texts.forEach((path, text) -> files.put(directory.resolve(path), text));
        return files;
    }
}
