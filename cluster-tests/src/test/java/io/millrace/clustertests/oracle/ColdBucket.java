package io.millrace.clustertests.oracle;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Node;
import io.millrace.storage.s3.SeaweedFs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Compares the folder of a cold disk with the parts that the nodes name. It asks S3 itself, past all proxies.
 *
 * @param folder of the disk in the bucket, with a last {@code /}
 */
public record ColdBucket(SeaweedFs s3, String folder) {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The keys of all objects but those by which clusters know of each other. */
    public Set<String> objects() {
        return new TreeSet<>(s3.keys(folder).stream().filter(key -> !key.contains("/users/")).toList());
    }

    public List<String> markers() {
        return s3.keys(folder).stream().filter(key -> key.matches(".*/users/[^/]+")).toList();
    }

    /** The keys of a node's active cold parts. */
    public Set<String> namedBy(Node node) throws IOException, InterruptedException {
        Set<String> keys = new TreeSet<>();
        for (List<String> row : node.sql()
                .rows("SELECT path FROM system.parts WHERE active AND disk_name != 'default'")) {
            keys.add(row.getFirst().substring(row.getFirst().indexOf("/" + folder) + 1));
        }
        return keys;
    }

    /**
     * Waits until the folder has the objects of the nodes' parts and no others, no upload in the bucket is unfinished, and each node has one
     * tail for each of its cold parts. The tables must come to rest meanwhile.
     */
    public void awaitExact(List<Node> nodes) throws InterruptedException {
        List<String> wrong = new ArrayList<>();
        Await.until("the bucket holds just what the logs name", TIMEOUT, () -> {
            wrong.clear();
            Set<String> named = new TreeSet<>();
            for (Node node : nodes) {
                Set<String> own = namedBy(node);
                named.addAll(own);
                try (Stream<Path> tails = Files.list(node.data().resolve("store/tails"))) {
                    long count = tails.count();
                    if (count != own.size()) {
                        wrong.add(node + " has " + count + " tails of " + own.size() + " parts");
                    }
                }
            }
            Set<String> stored = objects();
            named.stream().filter(key -> !stored.contains(key)).forEach(key -> wrong.add("missing: " + key));
            stored.stream().filter(key -> !named.contains(key)).forEach(key -> wrong.add("left behind: " + key));
            s3.openUploads("").forEach(key -> wrong.add("unfinished: " + key));
            if (named.isEmpty()) {
                wrong.add("no part is cold");
            }
            return wrong.isEmpty();
        }, () -> wrong.size() + " findings: " + wrong.subList(0, Math.min(10, wrong.size())));
    }
}
