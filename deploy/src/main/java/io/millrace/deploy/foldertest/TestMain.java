package io.millrace.deploy.foldertest;

import io.millrace.api.terminal.TextTable;
import io.millrace.api.terminal.UsageException;
import io.millrace.client.folder.LocalFolder;
import io.millrace.client.sql.ClientFailure;
import io.millrace.client.sql.NodeSession;
import io.millrace.deploy.cli.Tool;
import io.millrace.deploy.local.LocalCluster;
import io.millrace.deploy.local.TemporaryDirectory;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code millrace test}. */
@Command(name = "millrace test", header = "Tests a folder with its sample messages. It needs no cluster.", customSynopsis = "millrace test [OPTIONS] FOLDER", description = """
        Starts a broker and a node, applies FOLDER, sends the messages in FOLDER/fixtures, and
        runs the queries in FOLDER/tests. It reaches no broker, lake or database that the
        files name.

          fixtures/TOPIC.jsonl   one message on each line
          tests/NAME.sql         queries
          tests/NAME.tsv         their answers, which --update writes
        """, footer = """
        Examples
          ./millrace test shop/ --update          store the answers
          ./millrace test shop/ --junit report.xml
          ./millrace test shop/ --from old-shop/  try the change in the middle of the messages""")
public final class TestMain {
    @Parameters(paramLabel = "FOLDER", arity = "0..1", hidden = true)
    private @Nullable Path directory;

    @Option(names = "--update", description = "store the answers instead of comparing them")
    private boolean updates;

    @Option(names = "--from", paramLabel = "OLD", description = "apply this folder first, and FOLDER after half of the messages")
    private @Nullable Path former;

    @Option(names = "--var", paramLabel = "NAME=VALUE", description = "a value for a variable of the files; may be repeated")
    private List<String> variables = new ArrayList<>();

    @Option(names = "--junit", paramLabel = "FILE", description = "write the results there, as JUnit's XML")
    private @Nullable Path report;

    @Option(names = "--keep", paramLabel = "DIR", description = "keep the data and the logs in this new directory")
    private @Nullable Path kept;

    public static void main(String[] args) {
        Tool.exit(new TestMain(), args, TestMain::run);
    }

    private int run() throws IOException, InterruptedException {
        if (directory == null) {
            throw new UsageException("name the folder, as in: millrace test shop/");
        }
        if (kept != null && Files.exists(kept)) {
            throw new UsageException("--keep needs a directory that is not there yet, and " + kept + " is");
        }
        long startNs = System.nanoTime();
        LocalFolder folder = LocalFolder.open(directory, variables, System.getenv());
        Optional<LocalFolder> old = former == null ? Optional.empty()
                : Optional.of(LocalFolder.open(former, variables, System.getenv()));
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        Optional<TemporaryDirectory> temporary = kept == null
                ? Optional.of(TemporaryDirectory.create(Path.of(System.getProperty("java.io.tmpdir"))))
                : Optional.empty();
        List<TestResult> results;
        try (FixtureRegistry registry = new FixtureRegistry()) {
            results = test(folder, old, registry, kept == null ? temporary.orElseThrow().path() : kept, out);
        } finally {
            temporary.ifPresent(TemporaryDirectory::delete);
        }
        if (report != null) {
            TestResult.writeReport(report, folder.name(), results);
        }
        long failedCount = results.stream().filter(result -> !result.hasPassed()).count();
        out.printf(Locale.ROOT, "%d %s, %d failed, in %.1f s.%n", results.size() - failedCount,
                updates ? "stored" : "passed", failedCount,
                (System.nanoTime() - startNs) / 1e9);
        return failedCount == 0 ? Tool.OK : Tool.FAILED;
    }

    private List<TestResult> test(LocalFolder folder, Optional<LocalFolder> old, FixtureRegistry registry, Path data,
            PrintStream out)
            throws IOException, InterruptedException {
        Path samples = folder.directory().resolve(LocalFolder.FIXTURES);
        List<Fixture> fixtures = Fixture.allIn(samples, registry);
        Path files = data.toAbsolutePath().resolve("files");
        copy(samples, files);
        // With any entry in remote_url_allow_hosts, the node refuses all other hosts of lakes, s3() and dictionaries.
        String settings = "remote_url_allow_hosts:\n  host: '" + registry.address() + "'\n";
        List<TestResult> results = new ArrayList<>();
        try (LocalCluster cluster = LocalCluster.in(data)
                .nodes(1)
                .sharedFiles(files)
                .nodeYaml(settings)
                .forShortRun()
                .build()) {
            out.println("Starting a broker and a node.");
            cluster.startAll();
            try (NodeSession node = NodeSession.local(cluster.nodes().getFirst().httpPort())) {
                QueryTests tests = new QueryTests(folder.directory().resolve(LocalFolder.TESTS), node, updates,
                        old.isPresent());
                long startNs = System.nanoTime();
                try {
                    new FolderRun(folder, old, cluster.bootstrap(), "http://" + registry.address(), node, tests, out)
                            .prepare(fixtures);
                } catch (ClientFailure e) {
                    return List.of(shown(new TestResult("apply", Duration.ofNanos(System.nanoTime() - startNs),
                            String.valueOf(e.getMessage())), out));
                }
                for (Path file : tests.files()) {
                    results.add(shown(tests.run(file), out));
                }
                if (results.isEmpty()) {
                    out.println("The folder applies. It has no queries in " + tests.directory() + ".");
                }
            }
        }
        return results;
    }

    private static TestResult shown(TestResult result, PrintStream out) {
        out.println((result.hasPassed() ? "ok    " : "FAIL  ") + TextTable.oneLine(result.name()));
        result.failure().lines().forEach(line -> out.println("      " + TextTable.oneLine(line.replace("\t", " | "))));
        return result;
    }

    /** The node writes lakes beside the files that it reads, and the folder must stay as it is. */
    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> all = Files.isDirectory(from) ? Files.walk(from).skip(1) : Stream.empty()) {
            for (Path each : all.toList()) {
                Files.copy(each, to.resolve(from.relativize(each)));
            }
        }
    }
}
