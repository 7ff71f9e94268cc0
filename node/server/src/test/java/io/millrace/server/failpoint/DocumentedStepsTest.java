package io.millrace.server.failpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Protocol documents and failpoints agree: each numbered step can be interrupted before and after, and no name is unknown to the docs. */
final class DocumentedStepsTest {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent().getParent();
    private static final Pattern QUOTED = Pattern.compile("`([a-z]+\\.\\d\\.(?:before|after))`");
    private static final Pattern MAIN_STEP = Pattern.compile("\\| (\\d) \\| \\*\\*.*\\| ([^|]*) \\|");

    /** A numbered list in a package's documentation. */
    private record Protocol(String name, String packageInfo, String heading) {}

    private static final List<String> MODULES = List.of("coordination", "replication/storage", "kafka-ingest/ingest",
            "node/catalog",
            "node/database", "node/backup", "node/lake", "node/rebalance", "node/pipelines", "node/jobs",
            "node/incremental", "node/folders",
            "node/server");

    private static final List<Protocol> PROTOCOLS = List.of(
            new Protocol("consume", "kafka-ingest/ingest/src/main/java/io/millrace/ingest/consume", "Steps"),
            new Protocol("folder", "node/folders/src/main/java/io/millrace/folders", "Steps"),
            new Protocol("revoke", "kafka-ingest/ingest/src/main/java/io/millrace/ingest/consume",
                    "Steps of a revocation"),
            new Protocol("produce", "kafka-ingest/ingest/src/main/java/io/millrace/ingest/produce",
                    "Steps of an INSERT"),
            new Protocol("insert", "replication/storage/src/main/java/io/millrace/storage/replica",
                    "Steps of an insert"),
            new Protocol("follow", "replication/storage/src/main/java/io/millrace/storage/replica",
                    "Steps of following"),
            new Protocol("clone", "replication/storage/src/main/java/io/millrace/storage/replica", "Steps of cloning"),
            new Protocol("merge", "replication/storage/src/main/java/io/millrace/storage/mergescheduler",
                    "Steps of a merge"),
            new Protocol("relocate", "replication/storage/src/main/java/io/millrace/storage/mergescheduler",
                    "Steps of a relocation"),
            new Protocol("upload", "replication/storage/src/main/java/io/millrace/storage/store",
                    "Steps of an upload"),
            new Protocol("tail", "replication/storage/src/main/java/io/millrace/storage/store",
                    "Steps of taking in a tail"),
            new Protocol("sweep", "replication/storage/src/main/java/io/millrace/storage/sweep", "Steps"),
            new Protocol("drop", "replication/storage/src/main/java/io/millrace/storage/mergescheduler",
                    "Steps of a drop"),
            new Protocol("mutate", "replication/storage/src/main/java/io/millrace/storage/mergescheduler",
                    "Steps of a mutation"),
            new Protocol("recover", "replication/storage/src/main/java/io/millrace/storage/partrepair", "Steps"),
            new Protocol("quorum", "replication/storage/src/main/java/io/millrace/storage/quorum",
                    "Steps of a quorum insert"),
            new Protocol("hold", "replication/storage/src/main/java/io/millrace/storage/shardcommit", "Steps"),
            new Protocol("move", "replication/storage/src/main/java/io/millrace/storage/move", "Steps"),
            new Protocol("handover", "replication/storage/src/main/java/io/millrace/storage/partition",
                    "Steps of a handover"),
            new Protocol("prepare", "replication/storage/src/main/java/io/millrace/storage/store",
                    "Steps of taking in a block's parts"),
            new Protocol("import", "replication/storage/src/main/java/io/millrace/storage/store",
                    "Steps of taking in a received part"),
            new Protocol("record", "replication/storage/src/main/java/io/millrace/storage/store", "Steps of recording"),
            new Protocol("delete", "replication/storage/src/main/java/io/millrace/storage/store",
                    "Steps of deleting a part"),
            new Protocol("aside", "replication/storage/src/main/java/io/millrace/storage/store",
                    "Steps of putting a part aside"),
            new Protocol("open", "replication/storage/src/main/java/io/millrace/storage/store", "Steps of opening"),
            new Protocol("cut", "replication/storage/src/main/java/io/millrace/storage/cut", "Steps"),
            new Protocol("backup", "node/backup/src/main/java/io/millrace/backup/write",
                    "Steps of a backup"),
            new Protocol("erase", "node/backup/src/main/java/io/millrace/backup/write",
                    "Steps of a deletion"),
            new Protocol("restore", "node/backup/src/main/java/io/millrace/backup/restore", "Steps"),
            new Protocol("load", "node/backup/src/main/java/io/millrace/backup/load", "Steps"),
            new Protocol("outbox", "node/database/src/main/java/io/millrace/database/table/outbox/topic", "Steps"),
            new Protocol("iceberg", "node/lake/src/main/java/io/millrace/lake/table", "Steps"),
            new Protocol("upsert", "node/lake/src/main/java/io/millrace/lake/iceberg", "Steps"),
            new Protocol("lake", "node/pipelines/src/main/java/io/millrace/pipelines/mirror", "Steps for a lake"),
            new Protocol("columns", "node/database/src/main/java/io/millrace/database/table/newfield", "Steps"),
            new Protocol("refresh", "node/database/src/main/java/io/millrace/database/refresh", "Steps of a refresh"),
            new Protocol("job", "node/jobs/src/main/java/io/millrace/jobs", "Steps"),
            new Protocol("mirror", "node/pipelines/src/main/java/io/millrace/pipelines/mirror", "Steps"),
            new Protocol("repair", "node/pipelines/src/main/java/io/millrace/pipelines/verify", "Steps of a repair"),
            new Protocol("order", "coordination/src/main/java/io/millrace/coordination/oncluster", "Steps"),
            new Protocol("fence", "coordination/src/main/java/io/millrace/coordination/fence", "Steps"),
            new Protocol("commit", "coordination/src/main/java/io/millrace/coordination/commit", "Steps"),
            new Protocol("ddl", "node/catalog/src/main/java/io/millrace/catalog/definition", "Steps of a statement"),
            new Protocol("rebuild", "node/server/src/main/java/io/millrace/server/zkrecovery", "Steps"),
            new Protocol("start", "node/server/src/main/java/io/millrace/server/main", "Start"));

    /**
     * Steps whose failpoints have another name. Names are older than the numbering of the commit, and do not change: those of
     * {@code insert.3} enclose its step 4.
     */
    private static final Map<String, String> SAME = Map.of("commit.1", "insert.1", "commit.2", "produce.1", "commit.4",
            "insert.3", "commit.5", "consume.8", "insert.2", "produce.1", "insert.3", "commit.3", "consume.6",
            "insert.1",
            "consume.7", "commit.3", "fence.1", "start.3", "fence.2", "commit.3");

    /** Steps that leave no trace outside the process's memory, or none that others see, with the reason. */
    private static final Map<String, String> UNSEEN = Map.ofEntries(Map.entry("consume.3", "decodes into memory"),
            Map.entry("consume.4", "closes a block in memory"),
            Map.entry("revoke.2", "forgets"),
            Map.entry("produce.3", "answers the client"),
            Map.entry("ddl.1", "tries on a copy of the catalog"),
            Map.entry("start.1", "opens the store, which has its own protocol"),
            Map.entry("start.2", "opens a port"),
            Map.entry("rebuild.1", "reads and plans"),
            Map.entry("columns.1", "waits for a lease and the DDL log"),
            Map.entry("mirror.1", "takes a lease and reads"),
            Map.entry("folder.1", "only reads"),
            Map.entry("folder.2", "takes a lease and reads"));

    /** Packages with numbered steps that are not interrupted step by step, with the reason. */
    private static final Map<String, String> WHOLE = Map.ofEntries(
            Map.entry("coordination/ephemeral", "a round is a look and one write, and no decision rests on it"),
            Map.entry("coordination/link", "a round is a look and one write, and only progress rests on it"),
            Map.entry("coordination/ensemble",
                    "its steps are in another process, and ServerDirectoryTest makes what a crash leaves"),
            Map.entry("node/rebalance/run",
                    "each round plans anew from what is there, and its moves have the failpoints"),
            Map.entry("node/pipelines/state", "it only reads, and its history is in memory"),
            Map.entry("node/file", "a start undoes what any step has left, and NodeFilesTest makes each such state"),
            Map.entry("node/lake/api", "each step is one write, and IcebergTableTest fails between them"),
            Map.entry("replication/cold", "it only reads, and its cache is checked when it is used"),
            Map.entry("node/remote", "it only reads, and nothing of it is durable"),
            Map.entry("node/incremental", "a round is a refresh, and has its failpoints"),
            Map.entry("node/round", "its reader has the failpoints, as job.2 and job.3"),
            Map.entry("node/table/mask", "it only reads, and its masks are in memory"),
            Map.entry("node/table/deduplication", "only its last step is durable, and that is the commit of the block"),
            Map.entry("node/table/mirror", "it only reads, and its block is committed like any other"),
            Map.entry("replication/journal",
                    "each step is one write, and the planner reckons with any that is missing"),
            Map.entry("replication/zkrecovery", "the plan is a pure function"),
            Map.entry("node/backup/operation", "each step is one write, and no guarantee rests on it"),
            Map.entry("node/backup/schedule", "single writes around BACKUP and DROP BACKUP, which have the failpoints"),
            Map.entry("replication/call", "a conversation in memory; each service has its own steps"),
            Map.entry("coordination/zkrecovery", "it only reads, and its outcome is not stored"),
            Map.entry("kafka-ingest/budget", "it only counts memory"),
            Map.entry("coordination/shard", "each change is one write, and harmless to repeat"),
            Map.entry("kafka-ingest/pin", "its writes are consume.1 and commit.3"),
            Map.entry("coordination/ledger", "its writes are consume.1 and commit.3"),
            Map.entry("coordination/ddl", "told from the node's side as ddl"),
            Map.entry("coordination/table", "a drop: one write, then deletions that are repeated"),
            Map.entry("coordination/log", "truncation: a mark that only rises, then deletions that are repeated"),
            Map.entry("replication/table", "told from the replica's side as insert"),
            Map.entry("replication/transfer",
                    "a conversation: who does not hear its end begins anew, and a part counts only when it is taken in"),
            Map.entry("node/table/insert",
                    "its steps are those of the commit"),
            Map.entry("node/table/asyncinsert", "the queues are in memory; a flush has the steps of insert and commit"),
            Map.entry("node/table/ttl", "a check between two steps of merge or drop, which have the failpoints"),
            Map.entry("node/initial",
                    "each statement is a ddl, and the note of it one write; the one in hand is repeated"),
            Map.entry("coordination/keyvalue", "one fenced write, alone or as part of commit.3"));

    @Test
    void everyNumberedStepHasAFailpointBeforeAndAfter() {
        List<String> missing = new ArrayList<>();
        Map<String, Integer> counts = new LinkedHashMap<>();
        for (Protocol protocol : PROTOCOLS) {
            int steps = stepCount(section(protocol));
            counts.put(protocol.name(), steps);
            for (int step = 1; step <= steps; step++) {
                if (UNSEEN.containsKey(protocol.name() + "." + step)) {
                    continue;
                }
                if (!isReached(protocol, step, "before") && !isReached(protocol, step - 1, "after")) {
                    missing.add("before step " + step + " of " + protocol.name());
                }
                if (!isReached(protocol, step, "after") && !isReached(protocol, step + 1, "before")) {
                    missing.add("after step " + step + " of " + protocol.name());
                }
            }
        }
        assertThat(missing).isEmpty();
        assertThat(counts).as("steps found in the documents")
                .containsEntry("consume", 8)
                .containsEntry("insert", 3)
                .containsEntry("follow", 4)
                .containsEntry("clone", 2)
                .containsEntry("merge", 4)
                .containsEntry("drop", 2)
                .containsEntry("prepare", 4)
                .containsEntry("commit", 5)
                .containsEntry("ddl", 5)
                .containsEntry("start", 5);
    }

    private static boolean isReached(Protocol protocol, int step, String side) {
        String name = protocol.name() + "." + step;
        return FailpointNames.all().contains(SAME.getOrDefault(name, name) + "." + side);
    }

    @Test
    void everyStepOfTheCommitNamesPlacesBeforeAndAfterIt() {
        List<String> steps = new ArrayList<>();
        for (String line : read(ROOT.resolve("docs/internals/protocol.md")).lines().toList()) {
            Matcher row = MAIN_STEP.matcher(line);
            if (row.matches()) {
                steps.add(row.group(1));
                List<String> names = QUOTED.matcher(row.group(2)).results().map(m -> m.group(1)).toList();
                assertThat(FailpointNames.all()).as("step %s", row.group(1)).containsAll(names);
                assertThat(names).as("step %s", row.group(1)).anyMatch(name -> name.endsWith(".after"));
                if (!row.group(1).equals("5")) { // 5 begins where 4 ends
                    assertThat(names).as("step %s", row.group(1)).anyMatch(name -> name.endsWith(".before"));
                }
            }
        }
        assertThat(steps).containsExactly("0", "1", "2", "3", "4", "5");
    }

    @Test
    void theListInTheDocumentsIsTheListInTheCode() {
        Set<String> told = new TreeSet<>();
        for (String line : read(ROOT.resolve("docs/reference/failpoints.md")).lines()
                .filter(l -> l.startsWith("| `"))
                .toList()) {
            Matcher name = QUOTED.matcher(line);
            assertThat(name.find()).as(line).isTrue();
            assertThat(told.add(name.group(1))).as("told twice: %s", name.group(1)).isTrue();
        }
        assertThat(told).isEqualTo(FailpointNames.all());
    }

    @Test
    void everyProtocolIsHere() throws IOException {
        List<String> known = PROTOCOLS.stream().map(Protocol::packageInfo).toList();
        List<String> forgotten = new ArrayList<>();
        for (String module : MODULES) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/main/java"))) {
                for (Path file : files.filter(f -> f.endsWith("package-info.java")).toList()) {
                    String text = read(file);
                    String where = ROOT.relativize(file.getParent()).toString();
                    boolean hasSteps = Pattern.compile("<h2>[^<]*Steps[^<]*</h2>").matcher(text).find();
                    boolean isWhole = WHOLE.keySet()
                            .stream()
                            .anyMatch(each -> where.endsWith(each.substring(each.indexOf('/')))
                                    && where.startsWith(each.substring(0, each.indexOf('/'))));
                    if (hasSteps && !known.contains(where) && !isWhole) {
                        forgotten.add(where);
                    }
                }
            }
        }
        assertThat(forgotten).as("packages with steps and without failpoints").isEmpty();
    }

    @Test
    void everyClassOfNamesIsListed() throws IOException {
        Set<String> found = new TreeSet<>();
        for (String module : MODULES) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/main/java"))) {
                files.filter(f -> f.getFileName().toString().matches("\\w+Failpoints\\.java"))
                        .filter(f -> !f.endsWith("ArmedFailpoints.java") && !f.endsWith("DeclaredFailpoints.java"))
                        .map(f -> f.getFileName().toString().replace(".java", ""))
                        .forEach(found::add);
            }
        }
        assertThat(found).isEqualTo(
                new TreeSet<>(FailpointNames.DECLARED.stream().map(Class::getSimpleName).toList()));
        assertThat(FailpointNames.all()).allMatch(name -> name.matches("[a-z]+\\.\\d\\.(before|after)"));
    }

    private static String section(Protocol protocol) {
        String text = read(ROOT.resolve(protocol.packageInfo()).resolve("package-info.java"));
        String heading = "<h2>" + protocol.heading() + "</h2>";
        int from = text.indexOf(heading);
        assertThat(from).as("%s in %s", heading, protocol.packageInfo()).isPositive();
        int end = text.indexOf("<h2>", from + 1);
        return text.substring(from + heading.length(), end < 0 ? text.length() : end).replaceAll("(?m)^ \\*", " ");
    }

    /** Steps are numbered "1." or "1 ", or are the items of an ordered list. */
    private static int stepCount(String section) {
        if (section.contains("<ol>")) {
            String list = section.substring(section.indexOf("<ol>"), section.indexOf("</ol>"));
            return list.split("<li>", -1).length - 1;
        }
        int steps = 0;
        int from = 0;
        while (true) {
            Matcher next = Pattern.compile("(?<=[\\s>])" + (steps + 1) + "\\.? +\\S").matcher(section);
            if (!next.find(from)) {
                return steps;
            }
            from = next.end();
            steps++;
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
