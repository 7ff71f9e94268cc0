package io.millrace.clustertests.container;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.clustertests.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * An OCI archive, unpacked.
 *
 * @param root        the root file system; containers share it, since they cannot write there
 * @param user        {@code uid:gid}
 * @param environment {@code NAME=value}
 */
record Image(Path root, String user, List<String> environment, List<String> entrypoint, List<String> command) {
    private static final String REMOVED = ".wh.";

    static Image unpack(Path archive, Path directory) throws IOException, InterruptedException {
        Path blobs = Files.createDirectories(directory.resolve("blobs"));
        Path root = Files.createDirectories(directory.resolve("root"));
        Commands.run("tar", "-xf", archive.toString(), "-C", blobs.toString());
        JsonNode manifest = json(blob(blobs, json(blobs.resolve("index.json")).get("manifests").get(0)));
        for (JsonNode layer : manifest.get("layers")) {
            Commands.run("tar", "-xf", blob(blobs, layer).toString(), "-C", root.toString());
            try (Stream<Path> files = Files.walk(root)) {
                for (Path mark : files.filter(file -> file.getFileName().toString().startsWith(REMOVED)).toList()) {
                    String name = mark.getFileName().toString().substring(REMOVED.length());
                    Commands.run("rm", "-rf", mark.toString(), mark.resolveSibling(name).toString());
                }
            }
        }
        JsonNode config = json(blob(blobs, manifest.get("config"))).get("config");
        Commands.run("rm", "-rf", blobs.toString());
        return new Image(root, config.get("User").asText(), texts(config.get("Env")), texts(config.get("Entrypoint")),
                texts(config.get("Cmd")));
    }

    private static JsonNode json(Path file) throws IOException {
        return new ObjectMapper().readTree(file.toFile());
    }

    private static Path blob(Path directory, JsonNode descriptor) {
        return directory.resolve("blobs").resolve(descriptor.get("digest").asText().replace(':', '/'));
    }

    private static List<String> texts(JsonNode list) {
        List<String> out = new ArrayList<>();
        list.forEach(each -> out.add(each.asText()));
        return List.copyOf(out);
    }
}
