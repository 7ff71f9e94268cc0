package io.millrace.server.it.access;

import static io.millrace.server.it.access.RightsRig.denied;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.table.TableFunctionNames;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A row policy and a column grant through every way of reading. The user may read {@code id} and {@code text} of the rows of its
 * tenant. {@code seen.visible} has just these, of both shards.
 */
final class ReadingCases {
    private static final String ROWS = """
            SELECT number AS id, if(id %% 3 = 0, 'other', '%s') AS tenant, if(id %% 3 = 0, 'hidden', toString(id %% 5)) AS text,
                id + 100 AS secret FROM numbers(%d, 60)""";
    private static final List<String> QUERIES = List.of("SELECT count() FROM $", "SELECT min(id), max(id) FROM $",
            "SELECT text, count() FROM $ GROUP BY text ORDER BY text",
            "SELECT id FROM $ WHERE text = 'hidden' OR id = 4",
            "SELECT id FROM $ WHERE NOT throwIf(id % 3 = 0) AND toUInt8(text) > 1 ORDER BY id LIMIT 3");
    /** The arguments with which each table function reads {@code seen.t}; empty for one that takes none. */
    private static final Map<String, String> FUNCTIONS = Map.ofEntries(Map.entry("cluster", "default, seen.t"),
            Map.entry("clusterAllReplicas", "default, seen.t"), Map.entry("remote", "'s1r1', seen.t"),
            Map.entry("remoteSecure", "'s1r1', seen.t"), Map.entry("merge", "seen, '^t$'"),
            Map.entry("view", "SELECT * FROM seen.t"), Map.entry("file", "'names.csv'"),
            Map.entry("s3", "'http://127.0.0.1:1/b/a.csv', NOSIGN"), Map.entry("dictionary", "seen.names"),
            Map.entry("format", "CSV, 'a String', (SELECT max(text) FROM seen.t)"),
            Map.entry("generateRandom", "(SELECT max(text) FROM seen.t)"),
            Map.entry("generateSeries", "1, (SELECT max(id) FROM seen.t)"),
            Map.entry("generate_series", "1, (SELECT max(id) FROM seen.t)"),
            Map.entry("input", "(SELECT max(text) FROM seen.t)"), Map.entry("null", "(SELECT max(text) FROM seen.t)"),
            Map.entry("numbers", "(SELECT max(id) FROM seen.t)"),
            Map.entry("numbers_mt", "(SELECT max(id) FROM seen.t)"),
            Map.entry("kafkaTopics", "'127.0.0.1:1'"), Map.entry("kafkaMessages", "'127.0.0.1:1', 't'"),
            Map.entry("kafkaSample", "'127.0.0.1:1', 't'"), Map.entry("proposePipeline", "'127.0.0.1:1', 't'"),
            Map.entry("mergeTreeTextIndex", "seen, t, texts"), Map.entry("one", ""),
            Map.entry("values", "(SELECT max(id) FROM seen.t)"),
            Map.entry("zeros", "(SELECT max(id) FROM seen.t)"), Map.entry("zeros_mt", "(SELECT max(id) FROM seen.t)"));

    private final RightsRig rig;
    private final String name;
    private final RightsRig.Caller user;
    private final Map<String, String> expectedByQuery = new HashMap<>();

    ReadingCases(RightsRig rig) throws IOException, InterruptedException {
        this.rig = rig;
        this.name = rig
                .newUser("SELECT(id, text) ON seen.t, SELECT(id, text) ON seen.all, SELECT(id, text) ON seen.buffer,"
                        + " SELECT(id, text) ON seen.merged, SELECT ON seen.plain, SELECT(id, text) ON seen.fed, SELECT ON seen.visible, REMOTE ON *.*");
        this.user = rig.as(name);
        rig.admin("CREATE DATABASE seen", """
                CREATE TABLE seen.t (id UInt64, tenant String, text LowCardinality(String), secret UInt8,
                    INDEX texts text TYPE set(9) GRANULARITY 1, PROJECTION counts (SELECT text, count() GROUP BY text))
                ENGINE = MergeTree ORDER BY (tenant, id)""",
                "CREATE TABLE seen.all AS seen.t ENGINE = Distributed(default, seen, t)",
                "CREATE TABLE seen.buffer AS seen.t ENGINE = Buffer(seen, t, 1, 1, 1, 1, 1, 1, 1)",
                "CREATE TABLE seen.merged AS seen.t ENGINE = Merge(seen, '^t')",
                "CREATE TABLE seen.taboo (id UInt64) ENGINE = Memory", "INSERT INTO seen.taboo VALUES (4)",
                "CREATE VIEW seen.plain AS SELECT id, text FROM seen.t",
                "CREATE MATERIALIZED VIEW seen.fed TO seen.t AS SELECT id, '' AS tenant, '' AS text FROM seen.taboo",
                "CREATE TABLE seen.visible (id UInt64, text String) ENGINE = Memory",
                "CREATE ROW POLICY own ON seen.t USING tenant = currentUser() TO " + name,
                "INSERT INTO seen.t " + ROWS.formatted(name, 0));
        rig.cluster().node("s2r1").run("INSERT INTO seen.t " + ROWS.formatted(name, 60));
        rig.admin("INSERT INTO seen.visible SELECT id, text FROM seen.all WHERE tenant != 'other'");
    }

    void run() throws IOException, InterruptedException {
        everySourceGivesWhatIsVisible();
        joinsAndSubqueriesMeetOnlyVisibleRows();
        noTableFunctionReadsWithoutAGrant();
        aDistributedTableAddsItsOwnPolicyAndGrants();
        lookupsAreRefusedOrFiltered();
        aPolicyHoldsAfterFinalAndPrunesGranules();
    }

    private void assertSame(String query, String source, String condition) throws IOException, InterruptedException {
        String plain = query.replace("$", "(SELECT * FROM seen.visible WHERE " + condition + ")");
        if (!expectedByQuery.containsKey(plain)) {
            expectedByQuery.put(plain, user.http(plain));
        }
        String expected = expectedByQuery.get(plain);
        assertThat(expected).doesNotContain("Code: ");
        assertThat(user.http(query.replace("$", source))).as("%s of %s", query, source).isEqualTo(expected);
    }

    private void assertReadsVisible(String source, String condition) throws IOException, InterruptedException {
        for (String query : QUERIES) {
            assertSame(query, source, condition);
        }
        assertThat(user.http("SELECT secret FROM " + source)).as(source).containsPattern("Code: (497|47)\\b");
    }

    private void everySourceGivesWhatIsVisible() throws IOException, InterruptedException {
        for (String source : List.of("seen.t", "seen.buffer", "seen.merged", "seen.plain", "seen.fed",
                "merge(seen, '^t')",
                "view(SELECT id, text FROM seen.t)", "remote('s1r1', seen.t)")) {
            assertReadsVisible(source, "id < 60");
        }
        for (String source : List.of("seen.all", "cluster(default, seen.t)", "clusterAllReplicas(default, seen.plain)",
                "cluster(default, merge(seen, '^t'))", "cluster(default, seen.buffer)")) {
            assertReadsVisible(source, "1");
        }
        denied(user.http("SELECT secret FROM cluster(default, seen.t)"), "SELECT(secret) ON seen.t");
        denied(user.http("DESCRIBE merge(seen, '^t')"), "SELECT ON seen.t");
        assertThat(user.http("SELECT DISTINCT currentUser() FROM seen.all")).isEqualTo(name);
        assertThat(user.http("SELECT 1 FROM seen.tabo")).contains("Code: 497").doesNotContain("taboo");
    }

    private void joinsAndSubqueriesMeetOnlyVisibleRows() throws IOException, InterruptedException {
        assertSame("WITH c AS (SELECT id FROM $) SELECT sum(number) FROM numbers(200) WHERE number IN c", "seen.all",
                "1");
        assertSame("SELECT sum(number) FROM numbers(200) n LEFT ANTI JOIN $ r ON number = r.id", "seen.all", "1");
        assertThat(user.http("SELECT count() FROM seen.all a JOIN seen.t b ON a.id + 1 = b.id")).isEqualTo("40");
        assertThat(user.http("SELECT (3, 'hidden') IN seen.plain, (4, '4') IN seen.plain")).isEqualTo("0\t1");
        rig.admin("GRANT INSERT ON seen.visible TO " + name);
        assertThat(user.http("INSERT INTO seen.visible SELECT id, text FROM seen.all WHERE text = 'hidden'")).isEmpty();
        assertThat(user.http("SELECT count() FROM seen.visible")).isEqualTo("80");
    }

    private void noTableFunctionReadsWithoutAGrant() throws IOException, InterruptedException {
        assertThat(FUNCTIONS).containsOnlyKeys(TableFunctionNames.ALL);
        RightsRig.Caller stranger = rig.as(rig.newUser());
        for (String function : TableFunctionNames.ALL) {
            String arguments = FUNCTIONS.get(function);
            assertThat(stranger.http("SELECT * FROM " + function + "(" + arguments + ")")).as(function)
                    .containsPattern(
                            arguments.isEmpty() ? "^0$" : function.equals("merge") ? "No table matches" : "Code: 497");
        }
        denied(stranger.http("SELECT * FROM cluster(default, system.one)"), "READ ON REMOTE");
    }

    private void aDistributedTableAddsItsOwnPolicyAndGrants() throws IOException, InterruptedException {
        rig.admin("CREATE ROW POLICY even ON seen.all, seen.buffer USING secret % 2 = 0 TO " + name);
        assertReadsVisible("seen.all", "id % 2 = 0");
        assertReadsVisible("seen.buffer", "id % 2 = 0 AND id < 60");
        rig.admin("GRANT SELECT ON seen.all, SELECT ON seen.buffer TO " + name);
        denied(user.http("SELECT max(secret) FROM seen.all"), "SELECT(secret) ON seen.t");
        denied(user.http("SELECT max(secret) FROM seen.buffer"), "SELECT(secret) ON seen.t");
        rig.admin("CREATE TABLE seen.front AS seen.t ENGINE = Buffer(seen, all, 1, 1, 1, 1, 1, 1, 1)",
                "GRANT SELECT ON seen.front TO " + name);
        assertThat(user.http("SELECT count() FROM seen.front")).contains("Code: 497", "row policy");
        // The shards bind the functions of a policy anew, and must not give them the session's zone.
        rig.admin("ALTER ROW POLICY even ON seen.all USING toHour(toDateTime(secret)) = "
                + user.http("SELECT toHour(toDateTime(100))"));
        assertThat(user.http("SELECT count() FROM seen.all SETTINGS session_timezone = 'Pacific/Chatham'"))
                .isEqualTo("80");
    }

    private void lookupsAreRefusedOrFiltered() throws IOException, InterruptedException {
        rig.admin(
                "CREATE DICTIONARY seen.names (id UInt64, text String) PRIMARY KEY id SOURCE(CLICKHOUSE(DB 'seen' TABLE 't')) LAYOUT(HASHED()) LIFETIME(0)",
                "CREATE TABLE seen.joined (id UInt64, text String, secret UInt8) ENGINE = Join(ANY, LEFT, id)",
                "CREATE TABLE seen.members (id UInt64) ENGINE = Set",
                "INSERT INTO seen.joined VALUES (3, 'hidden', 1), (4, '4', 1)",
                "INSERT INTO seen.members VALUES (3), (4)");
        String get = "SELECT dictGet('seen.names', 'text', 3)";
        denied(user.http(get), "dictGet ON seen.names");
        rig.admin("GRANT dictGet ON seen.names, SELECT(id, text) ON seen.joined, SELECT ON seen.members TO " + name);
        assertThat(user.http(get)).isEqualTo("hidden");
        denied(user.http("SELECT joinGet('seen.joined', 'secret', 3::UInt64)"), "SELECT(secret) ON seen.joined");
        rig.admin("CREATE ROW POLICY some ON seen.names, seen.joined, seen.members USING id % 3 != 0 TO " + name);
        assertThat(user.http(get)).contains("Code: 497", "row policy");
        assertThat(user.http("SELECT joinGet('seen.joined', 'text', 3::UInt64)")).contains("Code: 497", "row policy");
        assertSame(QUERIES.get(2), "dictionary(seen.names)", "1");
        assertThat(
                user.http("SELECT groupArray(text) FROM numbers(3, 2) n ANY LEFT JOIN seen.joined j ON number = j.id"))
                .isEqualTo("['','4']");
        assertThat(user.http("SELECT 3::UInt64 IN seen.members, 4::UInt64 IN seen.members")).isEqualTo("0\t1");
    }

    private void aPolicyHoldsAfterFinalAndPrunesGranules() throws IOException, InterruptedException {
        rig.admin("CREATE TABLE seen.latest (id UInt8, text String) ENGINE = ReplacingMergeTree ORDER BY id",
                "INSERT INTO seen.latest VALUES (1, 'old')", "INSERT INTO seen.latest VALUES (1, 'new')",
                "GRANT SELECT ON seen.latest TO " + name,
                "CREATE ROW POLICY old ON seen.latest USING text = 'old' TO " + name);
        assertThat(user.http("SELECT count() FROM seen.latest FINAL")).isEqualTo("0");
        rig.admin("INSERT INTO seen.t SELECT number, 'other', '', 0 FROM numbers(30000)");
        assertThat(user.http("SELECT count() FROM seen.t SETTINGS max_rows_to_read = 9000")).isEqualTo("40");
        assertThat(user.http("EXPLAIN ESTIMATE SELECT id FROM seen.t")).contains("Code: 497");
    }
}
