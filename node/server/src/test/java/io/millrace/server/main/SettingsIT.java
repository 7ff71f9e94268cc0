package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.function.ValueSettings;
import io.millrace.sql.settings.KnownSetting;
import io.millrace.sql.settings.KnownSettings;
import io.millrace.sql.settings.SettingType;
import io.millrace.values.text.FormatSetting;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Every setting that affects results is obeyed or refused, in every place where SETTINGS can stand. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SettingsIT {
    /** These have tests of their own below. */
    private static final Set<String> TRIED_APART = Set.of("limit", "offset", "additional_table_filters", "profile",
            "session_timezone", "use_variant_as_common_type");
    private static final String REFUSED = "Code: 48.";
    private static final String INTO = " ENGINE = Memory AS ";

    /**
     * In the statements, {@code $select} is a SELECT of a column {@code v} up to its FROM clause, {@code $settings} is its SETTINGS
     * clause, {@code $v} is the one value that it must give, and {@code $name} is a new name. The last statement gives 1 if it does.
     */
    private record Place(String name, String... statements) {}

    private static final String QUERY = "$select FROM one_row $settings";
    private static final String JUDGE = "SELECT if((groupArray(v) AS given) = [$v], '1', toString(given)) FROM ";
    private static final List<Place> PLACES = List.of(new Place("FROM", JUDGE + "(" + QUERY + ")"),
            new Place("IN", "SELECT $v IN (" + QUERY + ")"),
            new Place("a scalar", "SELECT (" + QUERY + ") = $v"),
            new Place("EXISTS", "SELECT EXISTS ($select FROM one_row WHERE v = $v $settings)"),
            new Place("WITH", "WITH w AS (" + QUERY + ") " + JUDGE + "w"),
            new Place("a UNION", JUDGE + "((" + QUERY + ") UNION ALL SELECT '' WHERE 0)"),
            new Place("view()", JUDGE + "view(" + QUERY + ")"),
            new Place("shards", JUDGE + "($select FROM all_one_row WHERE v = $v $settings)"
                    + " SETTINGS prefer_localhost_replica = 0"),
            new Place("a view", "CREATE VIEW $name AS " + QUERY, JUDGE + "$name"),
            new Place("a view with a definer", "CREATE VIEW $name SQL SECURITY DEFINER AS " + QUERY, JUDGE + "$name"),
            new Place("a view with parameters",
                    "CREATE VIEW $name AS $select FROM one_row WHERE e = {p:String} $settings",
                    JUDGE + "$name(p = '')"),
            new Place("a materialized view", "CREATE TABLE $name_in (e String) ENGINE = Null",
                    "CREATE MATERIALIZED VIEW $name" + INTO + "$select FROM $name_in AS one_row $settings",
                    "INSERT INTO $name_in VALUES ('')", JUDGE + "$name"),
            new Place("MODIFY QUERY", "CREATE TABLE $name_in (e String) ENGINE = Null",
                    "CREATE MATERIALIZED VIEW $name" + INTO + "SELECT e AS v FROM $name_in",
                    "ALTER TABLE $name MODIFY QUERY $select FROM $name_in AS one_row $settings",
                    "INSERT INTO $name_in VALUES ('')", JUDGE + "$name"),
            new Place("a refreshable view", "CREATE MATERIALIZED VIEW $name REFRESH EVERY 1 YEAR APPEND" + INTO + QUERY,
                    "SYSTEM WAIT VIEW $name", JUDGE + "$name"),
            new Place("INSERT", "CREATE TABLE $name (v String) ENGINE = Memory", "INSERT INTO $name " + QUERY,
                    JUDGE + "$name"),
            new Place("CREATE AS", "CREATE TABLE $name" + INTO + QUERY, JUDGE + "$name"),
            new Place("a dictionary",
                    "CREATE DICTIONARY $name (v String) PRIMARY KEY v SOURCE(CLICKHOUSE(QUERY $$" + QUERY
                            + "$$)) LAYOUT(COMPLEX_KEY_HASHED()) LIFETIME(0)",
                    JUDGE + "$name"),
            new Place("a mutation", "CREATE TABLE $name ENGINE = MergeTree ORDER BY () AS SELECT '' AS v",
                    "ALTER TABLE $name UPDATE v = (" + QUERY + ") WHERE 1 SETTINGS mutations_sync = 1",
                    JUDGE + "$name"),
            new Place("a row policy", "CREATE TABLE $name" + INTO + "SELECT arrayJoin([$v, 'other']) AS v",
                    "CREATE ROW POLICY $name ON $name USING v IN (" + QUERY + ") TO ALL", JUDGE + "$name"));

    private record Probe(String setting, String value, String expression) {}

    @TempDir
    private static Path dir;
    private static ShardedCluster cluster;
    private static TestNode node;
    private static int nameCount;

    @BeforeAll
    static void start() throws Exception {
        cluster = ShardedCluster.of(dir, "profiles: {of_04: {snappy_mode: framed}}\n", 1, 1);
        node = cluster.node("s1r1");
        node.run("CREATE TABLE one_row ENGINE = MergeTree ORDER BY e AS SELECT '' AS e",
                "CREATE TABLE far_row (e String) ENGINE = MergeTree ORDER BY e",
                "CREATE TABLE all_one_row AS far_row ENGINE = Distributed(default, default, far_row, 1)",
                "INSERT INTO all_one_row VALUES ('')",
                "CREATE TABLE shard_rows (n UInt8) ENGINE = MergeTree ORDER BY n",
                "CREATE TABLE all_shard_rows AS shard_rows ENGINE = Distributed(default, default, shard_rows, n)",
                "INSERT INTO all_shard_rows SELECT number FROM numbers(50)",
                "CREATE TABLE versions (k UInt8, n UInt8) ENGINE = ReplacingMergeTree ORDER BY k",
                "CREATE TABLE partitioned (k UInt8, n UInt8) ENGINE = ReplacingMergeTree PARTITION BY n ORDER BY k",
                "CREATE TABLE mutating ENGINE = MergeTree ORDER BY () AS SELECT 1 AS n", "SYSTEM STOP MERGES versions",
                "SYSTEM STOP MERGES mutating", "INSERT INTO versions VALUES (1, 1)",
                "INSERT INTO versions VALUES (1, 2)", "INSERT INTO partitioned VALUES (1, 1), (1, 2)",
                "ALTER TABLE mutating UPDATE n = 2 WHERE 1");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /**
     * A setting that only formats read needs no probe of its own: all such settings reach a format in one object. The probes show that
     * for reading and for writing, and {@link #theSettingsOfFormatsHoldInEveryPlace} shows that the object has them all.
     */
    @Test
    void everySettingIsInOneGroup() throws Exception {
        List<String> listed = new ArrayList<>(TRIED_APART);
        probes().forEach(batch -> batch.forEach(probe -> listed.add(probe.setting())));
        lines("not_computing.txt").flatMap(line -> Stream.of(line.split(" ")))
                .filter(name -> !name.isEmpty())
                .forEach(listed::add);
        Set<String> honoured = new TreeSet<>();
        withEffect(KnownSetting.Effect.HONOURED).forEach(setting -> honoured.add(setting.name()));
        assertThat(listed).doesNotHaveDuplicates().isSubsetOf(honoured);
        listed.forEach(honoured::remove);
        assertThat(honoured).as("settings that need a probe, or a line in not_computing.txt")
                .allMatch(name -> FormatSetting.byName(name) != null && !ValueSettings.has(name));
    }

    @Test
    void aSettingThatCanOnlyHaveItsDefaultIsRefusedInEveryPlace() throws Exception {
        List<String> clauses = new ArrayList<>(List.of("SETTINGS profile = 'default'"));
        withEffect(KnownSetting.Effect.DEFAULT)
                .forEach(setting -> clauses.add("SETTINGS " + setting.name() + " = " + otherValue(setting)));
        for (String clause : clauses) {
            boolean isProfile = clause.equals(clauses.getFirst());
            assertThat(isProfile || node.ask("SELECT 1 " + clause).startsWith(REFUSED)).as(clause).isTrue();
            for (Place place : PLACES) {
                // The text is checked before any table is looked up, so the tables need not exist.
                String statement = Stream.of(place.statements())
                        .filter(text -> text.contains("$settings"))
                        .findFirst()
                        .orElseThrow();
                if (!isProfile || !Set.of("INSERT", "CREATE AS").contains(place.name())) {
                    assertThat(node.ask(filled(statement, "SELECT e AS v", clause, "", "absent")))
                            .as("%s in %s", clause, place.name())
                            .startsWith(REFUSED)
                            .contains(clause.split(" ", 3)[1]);
                }
            }
        }
    }

    @Test
    void eachProbeChangesWithItsSettingAndIsTheSameInEveryPlace() throws Exception {
        SoftAssertions softly = new SoftAssertions();
        for (List<Probe> batch : probes()) {
            for (Probe probe : batch) {
                String query = selectOf(List.of(probe)) + " FROM one_row ";
                List<Probe> others = batch.stream().filter(other -> !other.equals(probe)).toList();
                String without = node.ask(query + (others.isEmpty() ? "" : clauseOf(others)));
                softly.assertThat(without).as("without %s", probe.setting()).doesNotContain("SYNTAX_ERROR");
                softly.assertThat(node.ask(query + clauseOf(batch)))
                        .as(probe.setting())
                        .doesNotStartWith("Code:")
                        .isNotEqualTo(without);
            }
        }
        softly.assertAll();
        for (List<Probe> batch : probes()) {
            assertObeyed(selectOf(batch), clauseOf(batch), Set.of());
        }
    }

    @Test
    void theSettingsOfFormatsHoldInEveryPlace() throws Exception {
        List<Probe> all = withEffect(KnownSetting.Effect.HONOURED)
                .filter(setting -> FormatSetting.byName(setting.name()) != null
                        && !TRIED_APART.contains(setting.name()))
                .map(setting -> new Probe(setting.name(), otherValue(setting), "getSetting('" + setting.name() + "')"))
                .toList();
        assertObeyed(selectOf(all), clauseOf(all), Set.of());
    }

    @Test
    void limitAndOffsetHoldInEveryPlace() throws Exception {
        assertObeyed("SELECT arrayJoin(['first', 'kept', 'kept', 'last']) AS v", "SETTINGS limit = 1, offset = 1",
                Set.of());
    }

    @Test
    void tableFiltersAreObeyedOrRefused() throws Exception {
        assertObeyed("SELECT toString((SELECT count() FROM default.versions)) AS v",
                "SETTINGS additional_table_filters = {'default.versions': 'n = 1'}",
                Set.of("a view", "a view with a definer", "a view with parameters", "a materialized view",
                        "MODIFY QUERY", "a refreshable view"));
    }

    @Test
    void aTimeZoneHoldsOnlyForAWholeStatement() throws Exception {
        Set<String> refusing = PLACES.stream().map(Place::name).collect(Collectors.toCollection(TreeSet::new));
        refusing.removeAll(Set.of("INSERT", "CREATE AS", "a refreshable view"));
        String clause = "SETTINGS session_timezone = 'Asia/Tokyo'";
        assertObeyed("SELECT toString(toDateTime(length(e))) AS v", clause, refusing);
        assertThat(node.ask("SELECT * FROM (SELECT timezone() " + clause + ") " + clause)).isEqualTo("Asia/Tokyo");
    }

    @Test
    void valuesWithoutACommonTypeCanBeForbiddenInEveryPlace() throws Exception {
        for (Place place : PLACES) {
            assertThat(answer(place, "SELECT toString([e, 1]) AS v", "SETTINGS use_variant_as_common_type = 0", ""))
                    .as(place.name())
                    .containsAnyOf("NO_COMMON_TYPE", "no supertype");
        }
    }

    @Test
    void aProjectionTakesNoSettings() throws Exception {
        assertThat(node.ask("ALTER TABLE versions ADD PROJECTION p (SELECT n ORDER BY n SETTINGS final = 1)"))
                .contains("may have only WITH, SELECT, WHERE");
    }

    @Test
    void anUnknownSettingInsideIsReported() throws Exception {
        String query = "SELECT * FROM (SELECT 1 SETTINGS no_such_setting = 1, SQL_own = 1)";
        HttpResponse<String> response = node.send("", query);
        assertThat(response.body()).isEqualTo("1\n");
        assertThat(response.headers().map().toString()).contains("no_such_setting is unknown")
                .doesNotContain("SQL_own");
        node.run("CREATE VIEW mistyped AS " + query);
        assertThat(node.ask("SELECT message FROM system.warnings WHERE message LIKE '%mistyped%'"))
                .isEqualTo(
                        "The definition of default.mistyped has the setting no_such_setting, which is ignored there");
    }

    @Test
    void aProfileWithAFormerHintWorksAndIsReported() throws Exception {
        assertThat(
                node.ask("SELECT count() FROM system.warnings WHERE message LIKE 'The setting snappy_mode was set%'"))
                .isEqualTo("1");
        assertThat(node.ask("SELECT count() FROM all_shard_rows SETTINGS profile = 'of_04'")).isEqualTo("50");
        assertThat(node.ask("CREATE SETTINGS PROFILE p SETTINGS snappy_mode = 'framed'")).startsWith(REFUSED);
    }

    @Test
    void aViewLeavesOutTheColumnsThatItsTargetLacksOnlyIfAStatementAllowsIt() throws Exception {
        String setting = "allow_materialized_view_with_bad_select";
        node.run("CREATE TABLE feed (a UInt8, b UInt8, c UInt8) ENGINE = Null",
                "CREATE TABLE fed (a UInt8, b UInt8) ENGINE = MergeTree ORDER BY a",
                "CREATE MATERIALIZED VIEW feeder TO fed AS SELECT a, b FROM feed SETTINGS " + setting + " = 0");
        String drop = "ALTER TABLE fed DROP COLUMN b";
        String modify = "ALTER TABLE feeder MODIFY QUERY SELECT a, c FROM feed";
        String create = "CREATE MATERIALIZED VIEW second TO fed AS SELECT a + 100 AS a, c FROM feed WHERE 0";
        assertThat(node.ask(drop)).startsWith("Code: 524.").contains(setting);
        assertThat(node.ask(modify)).startsWith("Code: 8.").contains(setting);
        assertThat(node.ask(create)).startsWith("Code: 8.").contains(setting);
        assertLeavesOut(drop, "feeder", "b");
        cluster.node("s2r1").run("INSERT INTO feed VALUES (1, 2, 3)");
        assertLeavesOut(modify, "feeder", "c");
        assertLeavesOut(create, "second", "c");
        TestNode other = cluster.restart("s2r1");
        other.run("INSERT INTO feed VALUES (4, 5, 6)", "ALTER TABLE fed ADD COLUMN c UInt8",
                "INSERT INTO feed VALUES (7, 8, 9)");
        assertThat(other.ask("SELECT * FROM fed ORDER BY a")).isEqualTo("1\t0\n4\t0\n7\t9");
        assertThat(node.ask("ALTER TABLE fed DROP COLUMN c")).startsWith("Code: 524.").contains(setting);
        node.run("DROP TABLE second");
        assertThat(node.ask(setting + "=1", modify)).isEmpty();
        assertThat(node.ask("SHOW CREATE feeder")).doesNotContain(setting);
    }

    private static void assertLeavesOut(String statement, String view, String column) throws Exception {
        HttpResponse<String> answer = node.send("allow_materialized_view_with_bad_select=1", statement);
        assertThat(answer.body()).isEmpty();
        assertThat(answer.headers().allValues("X-Millrace-Notice")).singleElement()
                .asString()
                .contains("default." + view, "column " + column, "default.fed", "not stored");
    }

    /** It is the last test, because merges and mutations go on after the restart. */
    @Test
    @Order(Integer.MAX_VALUE)
    void whatAnEarlierReleaseStoredGoesOnWorkingAndIsReported() throws Exception {
        String query = "SELECT toUInt64(count()) AS n FROM numbers(3) GROUP BY 1 = 1 SETTINGS transform_null_in = 1";
        node.run("CREATE DATABASE old");
        Stream.of("CREATE VIEW old.plain AS " + query,
                "CREATE MATERIALIZED VIEW old.refreshed REFRESH EVERY 1 YEAR APPEND" + INTO + query,
                "CREATE DICTIONARY old.words (n UInt64) PRIMARY KEY n SOURCE(CLICKHOUSE(QUERY '" + query
                        + "')) LAYOUT(HASHED()) LIFETIME(0) SETTINGS(precise_float_parsing = 0)")
                .forEach(node::runFromOtherNode);
        node.run("DETACH TABLE old.plain", "ATTACH TABLE old.plain", "DETACH TABLE old.refreshed",
                "ATTACH TABLE old.refreshed");
        assertThat(node.ask("BACKUP DATABASE old TO File('old')")).contains("BACKUP_CREATED");
        assertThat(node.ask("RESTORE DATABASE old AS restored FROM File('old')")).contains("RESTORED");
        node = cluster.restart("s1r1");
        node.run("SYSTEM REFRESH VIEW old.refreshed",
                "SYSTEM WAIT VIEW old.refreshed");
        for (String table : List.of("old.plain", "old.refreshed", "old.words", "restored.plain", "restored.words")) {
            assertThat(node.ask("SELECT DISTINCT n FROM " + table)).as(table).isEqualTo("3");
        }
        assertThat(node.ask("SELECT extract(message, 'old.(.*),') FROM system.warnings WHERE message LIKE '% old.%'")
                .lines()).containsExactlyInAnyOrder("plain has the setting transform_null_in",
                        "refreshed has the setting transform_null_in", "words has the setting transform_null_in",
                        "words has the setting precise_float_parsing");
    }

    /** The places must give what the query gives as a statement. */
    private static void assertObeyed(String select, String clause, Set<String> refusing) throws Exception {
        String value = node.ask(select + " FROM one_row " + clause + " FORMAT RawBLOB");
        assertThat(value).doesNotStartWith("Code:").isNotEqualTo(node.ask(select + " FROM one_row FORMAT RawBLOB"));
        SoftAssertions softly = new SoftAssertions();
        for (Place place : PLACES) {
            softly.assertThat(answer(place, select, clause, value))
                    .as("%s with %s", place.name(), clause)
                    .startsWith(refusing.contains(place.name()) ? REFUSED : "1");
        }
        softly.assertAll();
    }

    /** The first error, or else the answer of the last statement. */
    private static String answer(Place place, String select, String clause, String value) throws Exception {
        String name = "made" + ++nameCount;
        String answer = "";
        for (int i = 0; i < place.statements().length && answer.isEmpty(); i++) {
            answer = node.ask(filled(place.statements()[i], select, clause, value, name));
        }
        if (place.name().equals("a row policy")) {
            node.run("DROP ROW POLICY IF EXISTS " + name + " ON " + name); // a policy closes some system tables
        }
        return answer;
    }

    private static String filled(String statement, String select, String clause, String value, String name) {
        return statement.replace("$name", name)
                .replace("$v", "'" + value.replace("\\", "\\\\").replace("'", "\\'") + "'")
                .replace("$settings", clause)
                .replace("$select", select);
    }

    private static String selectOf(List<Probe> probes) {
        return probes.stream()
                .map(probe -> "ifNull(toString(" + probe.expression() + "), 'NULL')")
                .collect(Collectors.joining(", ", "SELECT concatWithSeparator(' ', ", ", '.') AS v"));
    }

    private static String clauseOf(List<Probe> probes) {
        return probes.stream()
                .map(probe -> probe.setting() + " = " + probe.value())
                .collect(Collectors.joining(", ", "SETTINGS ", ""));
    }

    private static String otherValue(KnownSetting setting) {
        FormatSetting format = FormatSetting.byName(setting.name());
        List<String> words = setting.type() instanceof SettingType.OneOf(List<String> own) ? own
                : format == null ? List.of() : format.type().words();
        return "'" + Stream.concat(words.stream(), Stream.of("1", "0"))
                .filter(word -> !word.equals(setting.defaultText()))
                .findFirst()
                .orElseThrow() + "'";
    }

    private static Stream<KnownSetting> withEffect(KnownSetting.Effect effect) {
        return KnownSettings.get().all().stream().filter(setting -> setting.effect() == effect);
    }

    /** The probes of one batch run in one query. */
    private static List<List<Probe>> probes() throws Exception {
        return Stream.of(lines("probes.txt").collect(Collectors.joining("\n")).split("\n\n"))
                .map(batch -> batch.lines()
                        .map(line -> line.split(" \\| ", 3))
                        .map(cells -> new Probe(cells[0], cells[1], cells[2]))
                        .toList())
                .toList();
    }

    private static Stream<String> lines(String file) throws Exception {
        return Files.readAllLines(Path.of(SettingsIT.class.getResource("settings/" + file).toURI()))
                .stream()
                .filter(line -> !line.startsWith("#"));
    }
}
