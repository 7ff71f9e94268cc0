package io.millrace.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.access.Grants;
import io.millrace.sql.access.Identity;
import io.millrace.sql.access.Ownership;
import io.millrace.sql.access.Principal;
import io.millrace.sql.access.Rights;
import io.millrace.sql.access.RowFilter;
import io.millrace.sql.access.RowFilters;
import io.millrace.sql.explain.Explanation;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.rule.Effects;
import io.millrace.sql.settings.Profile;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TablePattern;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.sql.table.UserFunctions;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Alice may read some columns of {@code t}, and the rows of her tenant. {@code visible} has just these. */
class RestrictedReadingTest {
    private static final String ROWS = """
            SELECT number AS id, if(id % 2 = 0, 'alice', 'bob') AS tenant, if(id % 2 = 0, toString(id % 4),  'hidden') AS text,
                toLowCardinality(text) AS low, (id, 1)::Tuple(x UInt64, y UInt8) AS pair, toUInt8(id + 100) AS secret,
                [id] AS `n.x`, [secret] AS `n.y`, toDateTime('2024-01-01 23:00:00') AS ts, 'p' AS _part FROM numbers(20)""";
    private static final List<String> GRANTED = List.of("id", "text", "low", "pair", "n.x", "shown");

    private final MemoryTables tables = new MemoryTables();
    private String policy = "tenant = currentUser()";

    RestrictedReadingTest() {
        Block rows = Blocks.of(ROWS);
        List<ColumnDefinition> columns = new ArrayList<>();
        rows.schema()
                .fields()
                .stream()
                .filter(field -> !field.name().equals("_part"))
                .forEach(field -> columns.add(ColumnDefinition.plain(field.name(), field.type())));
        columns.add(alias("shown", "secret + 1"));
        columns.add(alias("unshown", "id + 1"));
        tables.with(new TableDefinition("default", "t", new UUID(1, 2), "MergeTree", columns,
                List.of(new Field("_part", StringType.STRING)), List.of(), List.of(), null), rows, true);
        add("visible", "SELECT id, text, low, pair, `n.x`, toUInt64(secret + 1) AS shown FROM (" + ROWS
                + ") WHERE tenant = 'alice'");
        add("banned", "SELECT 'bob' AS name");
    }

    private static ColumnDefinition alias(String name, String expression) {
        return new ColumnDefinition(name, NumberType.UINT64, ColumnDefinition.Kind.ALIAS,
                SqlParser.parseExpression(expression), "");
    }

    private void add(String name, String sql) {
        Block rows = Blocks.of(sql);
        tables.with(TableDefinition.plain("default", name, "Memory", rows.schema().fields()), rows, true);
    }

    private QueryContext.Builder alice() {
        Grants grants = Grants.NONE.grant(Privilege.SELECT, GrantTarget.table("default", "visible"), false);
        for (String column : GRANTED) {
            grants = grants.grant(Privilege.SELECT, GrantTarget.column("default", "t", column), false);
        }
        RowFilter filter = RowFilter.of(SqlParser.parseExpression(policy), Principal.NODE);
        return QueryContext.builder(Principal.of(new Identity.Stored(new UUID(0, 1), "alice"))
                .with(new Rights(grants, (_, table) -> Optional.of(filter).filter(_ -> table.equals("t")),
                        Set.of("lead"), Set.of("lead", "bob"), Set.of(), Set.of(), Profile.NONE, Ownership.NONE)));
    }

    private List<String> rows(String sql) {
        return Answers.rows(sql, alice().build(), tables);
    }

    private List<String> explain(String rest) {
        try (BlockStream lines = Explanation.of((Statement.Explain) SqlParser.parse("EXPLAIN " + rest).statement(),
                alice().build(), tables)) {
            return Blocks.text(lines.next());
        }
    }

    private void assertDenied(String sql, String grant) {
        assertThatThrownBy(() -> rows(sql)).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.ACCESS_DENIED))
                .hasMessageContaining("the grant " + grant);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT count(), min(id), max(id) FROM $", "SELECT count() FROM $",
        "SELECT id FROM $ LIMIT 2",
        "SELECT pair.x, shown FROM $", "SELECT n.x FROM $ ARRAY JOIN n", "SELECT n FROM $",
        "SELECT * EXCEPT (tenant, secret, `n.y`, ts, shown) FROM $",
        "SELECT COLUMNS('^(id|low)$') APPLY toString FROM $",
        "SELECT 'bob' AS tenant, id FROM $", "WITH 'alice' AS tenant SELECT id FROM (SELECT id FROM $)",
        "SELECT id FROM $ WHERE toUInt8(text) > 0", "SELECT id FROM $ PREWHERE NOT throwIf(id = 1)",
        "SELECT toUInt8(low), throwIf(low = 'hidden') FROM $", "SELECT id FROM $ WHERE toUInt8(low) > 0",
        "SELECT CAST(low, 'UInt8'), CAST(low, 'LowCardinality(FixedString(1))') FROM $",
        "SELECT id FROM (SELECT id, text FROM $) WHERE id > 0 AND toUInt8(text) > 0",
        "SELECT a.id FROM $ a JOIN $ b ON a.id = toUInt8(b.text) WHERE intDiv(1, b.id - 1) < 5",
        "SELECT number FROM numbers(6) WHERE number IN (SELECT id FROM $)",
        "SELECT number FROM numbers(6) WHERE EXISTS (SELECT 1 FROM $ WHERE toUInt8(text) = number)",
        "SELECT number, id FROM numbers(3) n LEFT JOIN $ ON number = id SETTINGS join_use_nulls = 1",
        "WITH RECURSIVE r AS (SELECT 0::UInt64 AS k UNION ALL SELECT id FROM r, $ WHERE id = k + 1) SELECT k FROM r",
        "SELECT id FROM $ SETTINGS additional_table_filters = {'$': 'NOT throwIf(id = 1)'}",
        "SELECT id FROM $ WHERE toUInt8(text) > 0 SETTINGS query_plan_enable_optimizations = 0"})
    void answersAsOverATableOfWhatIsVisible(String sql) {
        String table = "(?<!\\))\\$";
        assertThat(rows(sql.replaceAll(table, "t"))).isNotEmpty().isEqualTo(rows(sql.replaceAll(table, "visible")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT secret FROM t", "SELECT id FROM t ORDER BY secret",
        "SELECT toTypeName(t.secret) FROM t",
        "SELECT id FROM t WHERE 0 AND secret = 100", "SELECT id FROM t a JOIN t b USING secret",
        "SELECT COLUMNS(secret) FROM t", "SELECT (SELECT secret) FROM t",
        "SELECT id FROM t SETTINGS additional_table_filters = {'t': 'secret = 100'}"})
    void deniesAColumnWhereverItIsNamed(String sql) {
        assertDenied(sql, "SELECT(secret) ON default.t");
    }

    @Test
    void anAliasNeedsItsOwnGrantAndAVirtualColumnThatOfTheTable() {
        assertDenied("SELECT unshown FROM t", "SELECT(unshown) ON default.t");
        assertDenied("SELECT tenant FROM t", "SELECT(tenant) ON default.t");
        assertDenied("SELECT n.y FROM t", "SELECT(`n.y`) ON default.t");
        assertDenied("SELECT _part FROM t", "SELECT ON default.t");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT * FROM t", "SELECT t.* APPLY toString FROM t", "SELECT tuple(*) FROM t",
        "SELECT 1 IN t",
        "SELECT COLUMNS('^s') FROM t", "SELECT secre FROM t", "SELECT * EXCEPT STRICT nothing FROM t"})
    void errorsNameNoHiddenColumn(String sql) {
        assertThatThrownBy(() -> rows(sql)).isInstanceOf(UserException.class)
                .message()
                .doesNotContain("secret", "tenant");
    }

    @Test
    void aDenialComesBeforeAnUnknownName() {
        assertDenied("SELECT count() FROM banned", "SELECT ON default.banned");
        assertDenied("SELECT 1 FROM absent", "SELECT ON default.absent");
        assertDenied("SELECT 1 FROM nowhere.t", "SELECT ON nowhere.t");
        assertDenied("SELECT 1 FROM absent(a = 1)", "SELECT ON default.absent");
        assertDenied("SELECT dictHas('absent', 1)", "dictGet ON default.absent");
        assertDenied("SELECT joinGet('absent', 'v', 1)", "SELECT ON default.absent");
        assertThat(rows("SELECT dummy FROM system.one")).containsExactly("0");
    }

    @Test
    void indexesGetThePolicyAndOnlyHarmlessConditions() {
        rows("SELECT id FROM (SELECT id, text FROM t WHERE toUInt8(low) < 9) WHERE id = 2 AND toUInt8(text) = 2");
        ScanRequest scan = tables.scans.getLast();
        assertThat(scan.predicate().orElseThrow().columns()).containsExactlyInAnyOrder("tenant", "id");
        assertThat(Effects.isHarmless(scan.filter().orElseThrow().condition())).isTrue();
    }

    @Test
    void theSessionDoesNotChangeWhatAPolicyMeans() {
        policy = "tenant NOT IN banned AND toHour(ts) = 23";
        QueryContext session = alice().currentDatabase("other")
                .temporaryTables(Map.of("banned", tables.table("default", "visible").orElseThrow()))
                .serverZone(ZoneId.of("Asia/Tokyo"))
                .nodeZone(ZoneId.of("UTC"))
                .settings(SettingValues.of(Map.of("additional_table_filters", "{'default.banned': '0'}")))
                .build();
        assertThat(
                Answers.rows("WITH banned AS (SELECT 'alice') SELECT id FROM default.t WHERE id < 6", session, tables))
                .containsExactly("0", "2", "4");
    }

    @Test
    void aPolicyKnowsTheRolesOfItsUser() {
        policy = "has(enabledRoles(), tenant) AND currentRoles() = ['lead'] AND empty(defaultRoles())";
        assertThat(rows("SELECT min(id), count() FROM t")).containsExactly("1|10");
    }

    @Test
    void aPolicyReadsTheSettingsThatItAsksFor() {
        policy = "tenant = getSetting('log_comment')";
        assertThat(Answers.rows("SELECT id FROM t LIMIT 3",
                alice().settings(SettingValues.of(Map.of("log_comment", "bob"))).build(), tables))
                .containsExactly("1", "3", "5");
    }

    @ParameterizedTest
    @ValueSource(strings = {"secre = 1", "tenant", "sum(id) > 0", "arrayJoin([1, 1])", "row_number() OVER () > 0",
        "id = (SELECT toUInt8(name) FROM banned)"})
    void aPolicyThatCannotBeBoundClosesTheTable(String condition) {
        policy = condition;
        assertThatThrownBy(() -> rows("SELECT id FROM t")).hasMessageContaining("Table default.t is closed to alice")
                .message()
                .doesNotContain("secret", "bob");
    }

    @Test
    void explainShowsNeitherThePolicyNorHowManyRowsItHides() {
        policy = "tenant != (SELECT name FROM banned)";
        assertThat(String.join("\n", explain("SELECT id FROM t"))).contains("RowPolicy (default.t)")
                .doesNotContain("bob");
        assertThatThrownBy(() -> explain("ESTIMATE SELECT id FROM t")).hasMessageContaining("Not enough privileges");
        assertThatThrownBy(() -> explain("indexes = 1 SELECT id FROM t")).hasMessageContaining("Not enough privileges");
    }

    @Test
    void aPolicyCallsNoFunctionThatWasMadeAfterIt() {
        policy = "later(tenant)";
        Expression.Lambda body = new Expression.Lambda(List.of("x"), SqlParser.parseExpression("x IN banned"));
        QueryContext context = alice().userFunctions(UserFunctions.NONE.with("later", body)).build();
        assertThatThrownBy(() -> Answers.rows("SELECT id FROM t", context, tables)).isInstanceOfSatisfying(
                UserException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.UNKNOWN_FUNCTION));
    }

    @Test
    void thePolicyOfAMergeTableReadsAHiddenColumnAsItsDefiner() {
        GrantTarget behind = GrantTarget.table("default", "t");
        assertThat(idsOfMerged(Grants.NONE.grant(Privilege.SELECT, behind, false))).containsExactly("3");
        assertThat(idsOfMerged(Grants.NONE.grant(Privilege.CREATE_ROW_POLICY, behind, false))).containsExactly("3");
        assertThatThrownBy(
                () -> idsOfMerged(Grants.NONE.grant(Privilege.ALL, GrantTarget.table("default", "merged"), false)))
                .hasMessageContaining("as its definer olga")
                .hasMessageContaining("SELECT(secret) ON default.t");
    }

    private List<String> idsOfMerged(Grants ofDefiner) {
        Grants grants = Grants.NONE.grant(Privilege.SELECT, GrantTarget.table("default", "merged"), false)
                .grant(Privilege.SELECT, GrantTarget.column("default", "t", "id"), false);
        TableSource merged = new TableSource() {
            @Override
            public TableDefinition definition() {
                return TableDefinition.plain("default", "merged", "Merge",
                        List.of(new Field("id", NumberType.UINT64), new Field("secret", NumberType.UINT8)));
            }

            @Override
            public Optional<TablePattern> mergedTables() {
                return Optional.of(
                        new TablePattern(SqlParser.parseExpression("'default'"), SqlParser.parseExpression("'^t$'")));
            }

            @Override
            public BlockStream scan(ScanRequest request, QueryContext context) {
                throw new AssertionError("it is read through its tables");
            }
        };
        TableResolver withMerged = new TableResolver() {
            @Override
            public Optional<TableSource> table(String database, String name) {
                return name.equals("merged") ? Optional.of(merged) : tables.table(database, name);
            }

            @Override
            public boolean databaseExists(String database) {
                return true;
            }

            @Override
            public List<String> tableNames(String database) {
                return List.of("t");
            }
        };
        RowFilter filter = RowFilter.of(SqlParser.parseExpression("secret = 103"),
                Principal.of(new Identity.Stored(new UUID(0, 2), "olga")).with(Rights.of(ofDefiner, RowFilters.NONE)));
        Principal reader = Principal.of(new Identity.Stored(new UUID(0, 1), "alice"))
                .with(Rights.of(grants, (_, table) -> Optional.of(filter).filter(_ -> table.equals("merged"))));
        return Answers.rows("SELECT id FROM merged", QueryContext.builder(reader).build(), withMerged);
    }
}
