package io.millrace.clustertests.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.ChildProcess;
import io.millrace.clustertests.process.Testbed;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/** A folder that gets random edits, with a load on its tables. The caller creates its topic. Owned by the test's thread. */
public final class EditedFolder implements AutoCloseable {
    public static final String TOPIC = "events";
    private static final String DATABASE = "shop";
    private static final String REFERENCE = "expected";
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Testbed testbed;
    private final RandomGenerator random;
    private final Path folder;
    private final EditedSchema schema = new EditedSchema();
    private final List<Edit> deck = new ArrayList<>();
    private final SteadyLoad load;

    /**
     * Applies the folder for the first time.
     *
     * @param pause of the load, after each INSERT and after each few messages
     */
    public EditedFolder(Testbed testbed, RandomGenerator random, Duration pause)
            throws IOException, InterruptedException {
        this.testbed = testbed;
        this.random = random;
        folder = Files.createDirectories(testbed.directory().resolve("folder"));
        write();
        apply();
        testbed.clients(DATABASE).getFirst().run("INSERT INTO notes0 VALUES (1)");
        load = new SteadyLoad(testbed.bootstrap(), testbed.clients(DATABASE), pause);
    }

    /** It runs until {@link #stopAndCompare}. */
    public void startLoad() {
        load.start();
    }

    /** Changes the files, and returns the kind of the edit. Each kind comes once before any comes again. */
    public String edit() throws IOException {
        if (deck.isEmpty()) {
            deck.addAll(List.of(Edit.values()));
            Collections.shuffle(deck, random);
        }
        Edit edit = deck.removeFirst();
        schema.make(edit);
        write();
        return edit.toString();
    }

    private void write() throws IOException {
        Files.writeString(folder.resolve("millrace.yaml"), "name: shop\ndatabase: " + DATABASE + "\nvariables: {db: "
                + DATABASE + ", brokers: '" + testbed.bootstrap() + "'}\n");
        List<String> statements = new ArrayList<>(schema.statements());
        Collections.shuffle(statements, random);
        Files.writeString(folder.resolve("schema.sql"), "CREATE DATABASE ${db};\n" + String.join(";\n", statements));
    }

    /** Returns the running command, which is sent to the node with this index. */
    public ChildProcess startApply(int node) throws IOException {
        ChildProcess apply = testbed.tool(applyOn(node));
        apply.start();
        return apply;
    }

    /** The command must succeed. */
    public void apply() throws IOException, InterruptedException {
        var _ = testbed.run(TIMEOUT, applyOn(0));
    }

    private String[] applyOn(int node) {
        return testbed.atNode(node, "apply", folder.toString(), "--yes", "--allow-drop");
    }

    /** The definitions must equal the files, and the rows the model. Returns the number of messages and INSERTs so far. */
    public long stopAndCompare(String when) throws IOException, InterruptedException, ExecutionException {
        load.stop();
        requireRows(when);
        requireDefinitions(when);
        return load.messageCount() + load.insertCount();
    }

    private void requireRows(String when) throws InterruptedException {
        SqlClient sql = testbed.clients(DATABASE).get(random.nextInt(testbed.nodeAddresses().size()));
        for (EditedSchema.Expectation expected : schema.expectations(load.messageCount(), load.insertCount())) {
            AtomicLong answer = new AtomicLong(-1);
            Await.until(when + ", " + expected, Duration.ofMinutes(2), () -> {
                answer.set(sql.number(expected.query()));
                return answer.get() == expected.answer();
            }, () -> "it is " + answer);
        }
    }

    /** The reference is what the same statements make when a client sends them as they are. */
    private void requireDefinitions(String when) throws IOException, InterruptedException {
        SqlClient node = testbed.clients("default").getFirst();
        node.run("CREATE DATABASE " + REFERENCE);
        for (String statement : schema.statements()) {
            testbed.clients(REFERENCE)
                    .getFirst()
                    .run(statement.replace("${db}", REFERENCE)
                            .replace("'${brokers}', 'events'", "'${brokers}', '" + REFERENCE + "'")
                            .replace("${brokers}", testbed.bootstrap()));
        }
        assertThat(definitionsOf(DATABASE, node)).as(when).isEqualTo(definitionsOf(REFERENCE, node));
        node.run("DROP DATABASE " + REFERENCE);
        node.run("DROP FUNCTION " + REFERENCE + "_bonus");
        testbed.run(TIMEOUT, testbed.atNode(0, "plan", folder.toString(), "--check"));
    }

    /** The reference reads another topic, so the topics are left out. */
    private static List<String> definitionsOf(String database, SqlClient node)
            throws IOException, InterruptedException {
        return node
                .rows("SELECT create_table_query FROM system.tables WHERE database = '" + database
                        + "' AND name NOT LIKE '.inner%' ORDER BY name")
                .stream()
                .map(row -> row.getFirst().replaceFirst("(Kafka\\([^ ]*), [^,]*", "$1").replace(database, "DB"))
                .toList();
    }

    @Override
    public void close() {
        load.close();
    }
}
