package io.millrace.clustertests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Testbed;
import io.millrace.clustertests.sql.SqlClient;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A mirrored database that has a connection to its source, set up as the manual says. Its name is that of its connector. */
record VerifiedMirror(String name, SourceDatabase source, SqlClient sql) {

    private static final ObjectMapper JSON = new ObjectMapper();

    /** @param more settings of the connector, beside those that {@code pipe} has printed */
    static VerifiedMirror create(String name, SourceDatabase source, Testbed testbed, ConnectWorker connect,
            Map<String, String> more, String... pipeOptions)
            throws IOException, InterruptedException {
        SqlClient sql = testbed.clients("default").getFirst().within(Mirror.TIMEOUT);
        var _ = sql.run("CREATE NAMED COLLECTION login AS " + source.readOnlyLogin());
        String topics = name + "." + source.schema() + ".*";
        String script = testbed.run(Programs.TIMEOUT,
                testbed.atNode(0, "pipe", testbed.bootstrap(), topics, "--source", "login"));
        assertThat(script).doesNotContain(SourceDatabase.PASSWORD);
        Map<String, String> settings = new TreeMap<>(more);
        JSON.readTree(script.lines()
                .filter(line -> line.startsWith("--   "))
                .map(line -> line.substring(2))
                .collect(Collectors.joining()))
                .forEachEntry((key, value) -> settings.put(key, value.asText()));
        connect.start(name, source, ConnectWorker.Encoding.JSON_WITH_SCHEMAS, settings);
        Mirror.create(testbed, topics,
                Stream.concat(Stream.of("--source", "login"), Stream.of(pipeOptions)).toArray(String[]::new));
        return new VerifiedMirror(name, source, sql);
    }

    /** Waits until the first verification, which nobody asks for, has found these tables equal. */
    void awaitEqual(Collection<String> tables) throws InterruptedException {
        Await.nothingWrong("the tables are verified", Mirror.TIMEOUT, () -> {
            Set<String> open = new TreeSet<>(tables);
            sql.rows("SELECT table FROM " + name + "._status WHERE verdict = 'equal' AND last_equal_at IS NOT NULL")
                    .forEach(row -> open.remove(row.getFirst()));
            return open.isEmpty() ? Optional.empty()
                    : Optional.of(open + " " + sql.rows("SELECT table, state, verdict, findings FROM " + name
                            + "._status WHERE verdict != 'equal'"));
        });
    }

    /** Returns the rows of SYSTEM VERIFY MIRROR by their tables. */
    Map<String, JsonNode> verify(String rest) throws IOException, InterruptedException {
        Map<String, JsonNode> rows = new TreeMap<>();
        for (String line : sql.run("SYSTEM VERIFY MIRROR " + name + rest + " FORMAT JSONEachRow").lines().toList()) {
            JsonNode row = JSON.readTree(line);
            rows.put(row.path("table").asText(), row);
        }
        return rows;
    }

    JsonNode verify(String table, String rest) throws IOException, InterruptedException {
        return verify("." + table + rest).get(table);
    }

    static Set<String> having(String verdict, Map<String, JsonNode> rows) {
        return rows.keySet()
                .stream()
                .filter(table -> rows.get(table).path("verdict").asText().equals(verdict))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Compares the values by the test's own means. */
    void requireSameRows(Collection<String> tables) throws InterruptedException {
        Await.nothingWrong("the tables have their sources' rows", Mirror.TIMEOUT,
                () -> Optional.of(new MirrorComparison(source, sql, name, true).differences(tables::contains))
                        .filter(found -> !found.isEmpty())
                        .map(Object::toString));
    }

    void set(String setting) throws IOException, InterruptedException {
        var _ = sql.run("ALTER TABLE " + name + "._topics MODIFY SETTING " + setting);
    }
}
