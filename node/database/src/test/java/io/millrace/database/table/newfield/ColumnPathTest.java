package io.millrace.database.table.newfield;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.database.system.NewFieldStatus.State;
import io.millrace.database.table.insert.TableFixture;
import io.millrace.formats.unknown.UnknownField;
import io.millrace.sql.access.Grants;
import io.millrace.sql.access.Principal;
import io.millrace.sql.access.Rights;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ColumnPathTest {
    private static final String STORED = " ENGINE = MergeTree ORDER BY id";
    private static final Catalog BASE = Catalogs.after(
            "CREATE TABLE q (id UInt8) ENGINE = Kafka('b:1', 't', 'g', 'JSONEachRow')",
            "CREATE TABLE t (id UInt8, price Decimal(9, 2), at DateTime DEFAULT now(), `n.a` Array(UInt8))" + STORED,
            "CREATE TABLE u (id UInt8)" + STORED);
    private static final String PASSING = "CREATE MATERIALIZED VIEW v TO t AS SELECT * EXCEPT (secret), _offset AS price2 FROM q";

    private static FieldAdmission admission(ColumnPath path, int limit) {
        return new FieldAdmission(path, limit, TableFixture::closedEngine);
    }

    private static ColumnPath way(String... statements) {
        Catalog catalog = Catalogs.after(BASE, statements);
        return new ColumnPath(catalog, Catalogs.table(catalog, "q"));
    }

    private static UnknownField field(String name, String type) {
        return new UnknownField(name, 1, new UnknownField.Origin("t", 0, 0, 0), "1", type);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SELECT * FROM q WHERE id > 0                          | PASSES
            SELECT q.* EXCEPT (a) REPLACE (id + 1 AS id), 1 AS b FROM q | PASSES
            SELECT * FROM (SELECT *, _offset FROM q)              | PASSES
            SELECT id, count(*) AS c FROM q GROUP BY id           | IGNORES
            SELECT id FROM (SELECT * FROM q)                      | UNCLEAR
            SELECT *, cityHash64(*) AS h FROM q                   | UNCLEAR
            SELECT DISTINCT * FROM q                              | UNCLEAR
            SELECT * FROM q GROUP BY ALL                          | UNCLEAR
            SELECT * APPLY toString FROM q                        | UNCLEAR
            SELECT COLUMNS('^i') FROM q                           | UNCLEAR
            SELECT * FROM q JOIN u USING (id)                     | UNCLEAR
            WITH c AS (SELECT id FROM q) SELECT * FROM c          | UNCLEAR
            """)
    void onlyAPlainStarPassesColumnsOn(String query, ViewForm form) {
        Catalog catalog = Catalogs.after(BASE, "CREATE MATERIALIZED VIEW v TO t AS " + query);
        assertThat(ViewForm.of(Catalogs.table(catalog, "v").query().orElseThrow())).isEqualTo(form);
        assertThat(new ColumnPath(catalog, Catalogs.table(catalog, "q")).obstacle().isEmpty())
                .isEqualTo(form == ViewForm.PASSES);
    }

    @Test
    void aTableComesBeforeThoseThatWriteToIt() {
        ColumnPath way = way(PASSING, "CREATE MATERIALIZED VIEW w TO u AS SELECT * FROM t",
                "CREATE MATERIALIZED VIEW x TO u AS SELECT * FROM q");
        assertThat(way.stops()).extracting(stop -> stop.table().name().name()).containsExactly("u", "t", "q");
    }

    @Test
    void aDefinerNeedsTheRightAlsoBehindTheViewsOfOthers() {
        ColumnPath way = way("CREATE MATERIALIZED VIEW v TO t DEFINER = ann AS SELECT * FROM q",
                "CREATE MATERIALIZED VIEW w TO u AS SELECT * FROM t");
        Grants grants = Rights.NONE.grants()
                .grant(Privilege.ALTER_ADD_COLUMN, GrantTarget.table("default", "q"), false)
                .grant(Privilege.ALTER_ADD_COLUMN, GrantTarget.table("default", "t"), false);
        Rights none = Rights.NONE;
        Principal ann = Principal.of("ann")
                .with(new Rights(grants, none.rowFilters(), none.currentRoles(), none.enabledRoles(),
                        none.defaultRoles(),
                        none.adminRoles(), none.profile(), none.ownership()));
        assertThatThrownBy(() -> ColumnAdder.requireOpen(way, _ -> ann))
                .hasMessageContaining("ann needs the grant ALTER ADD COLUMN ON default.u");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            city       | ADDING
            _id        | ADDING
            __op       | ADDING
            Größe in m | ADDING
            @timestamp | ADDING
            a.b        | REFUSED
            a`b        | REFUSED
            ''         | REFUSED
            _part      | REFUSED
            at         | REFUSED
            n          | REFUSED
            secret     | REFUSED
            price2     | REFUSED
            """)
    void namesMustBePlainAndFree(String name, State state) {
        assertThat(admission(way(PASSING), 1).judge(field(name, "Nullable(Int64)")).state()).isEqualTo(state);
    }

    @Test
    void aTypeThatNoColumnCanHaveIsRefused() {
        assertThat(admission(way(PASSING), 1).judge(field("x", "Tuple(`a` Int32, `a` Int32)")).state())
                .isEqualTo(State.REFUSED);
    }

    /** As when another Kafka table has altered one of the targets at the same time. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Nullable(Float64)      | Nullable(Int64)  | Nullable(Int64)
            Nullable(Int64)        | Nullable(Int32)  | Nullable(Int32)
            Nullable(String)       | JSON             | JSON
            LowCardinality(String) | Nullable(Bool)   | Nullable(Bool)
            Nullable(Int64)        | JSON             |
            Nullable(Int64)        | Nullable(UInt64) |
            """)
    void targetsThatDisagreeGiveTheTypeThatBothCanStore(String one, String other, String expected) {
        for (List<String> types : List.of(List.of(one, other), List.of(other, one))) {
            ColumnPath way = way(PASSING, "CREATE MATERIALIZED VIEW w TO u AS SELECT * FROM q",
                    "ALTER TABLE t ADD COLUMN x " + types.getFirst(), "ALTER TABLE u ADD COLUMN x " + types.getLast());
            assertThat(admission(way, 9).admit(List.of(field("x", one))).get("x")).isEqualTo(expected);
        }
    }

    @Test
    void wideRecordsAreAddedInStatementsThatAreNotTooLong() {
        String wide = IntStream.range(0, 190)
                .mapToObj(i -> "`" + "m".repeat(100) + i + "` Int32")
                .collect(Collectors.joining(", ", "Tuple(", ")"));
        List<UnknownField> fields = IntStream.range(0, 20).mapToObj(i -> field("f" + i, wide)).toList();
        assertThat(admission(way(PASSING), 100).admit(fields)).containsOnlyKeys("f0", "f1", "f2", "f3");
    }

    @Test
    void whatWasBegunIsFinishedWithItsTypeAndCountsForTheLimit() {
        ColumnPath way = way(PASSING,
                "ALTER TABLE t ADD COLUMN begun Nullable(String) COMMENT '" + FieldAdmission.COMMENT + "'");
        List<UnknownField> fields = List.of(field("empty", ""), field("price", "Nullable(Int64)"),
                field("third", "JSON"),
                field("begun", "Nullable(Int64)"));
        assertThat(admission(way, 2).admit(fields))
                .isEqualTo(Map.of("price", "Decimal(9, 2)", "begun", "Nullable(String)"));
    }
}
