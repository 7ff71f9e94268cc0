package io.millrace.client.folder;

import io.millrace.api.terminal.UsageException;
import io.millrace.client.sql.NodeSession;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The options that {@code plan} and {@code apply} share. */
class FolderOptions {
    @Option(names = "--var", paramLabel = "NAME=VALUE", description = "a value for $${NAME} in the files; may be repeated. For a secret, set MILLRACE_VAR_NAME in the environment")
    List<String> variables = new ArrayList<>();

    @Option(names = "--allow-drop", description = "allow steps that drop an object, a column or values")
    boolean allowsDrop;

    @Option(names = "--overwrite", description = "undo what was changed by hand, and take over objects of other folders")
    boolean overwrites;

    /** @param words the arguments that belong to no option */
    FolderSession sessionOf(List<String> words, NodeSession node) throws IOException {
        Map<String, String> options = new HashMap<>(
                Map.of("allow_drop", allowsDrop ? "1" : "0", "overwrite", overwrites ? "1" : "0"));
        node.takeDatabase().ifPresent(database -> options.put("database", database));
        return new FolderSession(node, LocalFolder.open(directoryOf(words), variables, System.getenv()), options);
    }

    static Path directoryOf(List<String> words) {
        if (words.size() != 1) {
            throw new UsageException("Name one folder, such as shop/. See --help");
        }
        return Path.of(words.getFirst());
    }
}
