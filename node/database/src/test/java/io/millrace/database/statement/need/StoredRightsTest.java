package io.millrace.database.statement.need;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.definer.PrivilegeEscalation;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.sql.access.Grants;
import io.millrace.sql.access.Identity;
import io.millrace.sql.access.Principal;
import io.millrace.sql.access.Rights;
import io.millrace.sql.access.RowFilters;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.table.QueryContext;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What the node runs with its own rights must not reach further than its author, who has only the database {@code default}. */
final class StoredRightsTest {
    private final Principal ann = Principal.of(new Identity.Stored(new UUID(0, 1), "ann"))
            .with(Rights.of(Grants.NONE.grant(Privilege.ALL, GrantTarget.database("default"), false), RowFilters.NONE));

    private void store(String expression) {
        StoredExpressions.requireTables(SqlParser.parseExpression(expression),
                new RequestScope(QueryContext.builder(ann).build(), Catalog.EMPTY, Map::of));
    }

    @Test
    void noAliasStandsForTheNameOfADictionary() {
        assertThatCode(
                () -> store("(WITH 1 AS k SELECT dictGet(concat('default.', 'd'), 'v', k) + dictGet(d, 'v', k))"))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> store("(WITH 'other.d' AS `default.d` SELECT dictGet(d, 'v', 1))"))
                .hasMessageContaining("dictGet ON *.*");
        assertThatThrownBy(
                () -> store("(WITH (a, b) -> 'other.d' AS concat SELECT dictGet(concat('default.', 'd'), 'v', 1))"))
                .hasMessageContaining("dictGet ON *.*");
    }

    @Test
    void aViewStandsForTheTableBehindItsInnerTable() {
        Catalog catalog = Catalogs.after("CREATE TABLE t (x UInt8) ENGINE = Null",
                "CREATE MATERIALIZED VIEW of_node ENGINE = Null AS SELECT x FROM t WHERE x IN (SELECT x FROM side)");
        String side = "CREATE MATERIALIZED VIEW side ENGINE = %s DEFINER = ann AS SELECT x FROM t";
        assertThatCode(() -> PrivilegeEscalation.check(ann, Catalogs.step(catalog, side.formatted("Memory"))))
                .doesNotThrowAnyException();
        CatalogStep leading = Catalogs.step(catalog, side.formatted("Buffer('other', 't', 1, 1, 1, 1, 1, 1, 1)"));
        assertThatThrownBy(() -> PrivilegeEscalation.check(ann, leading))
                .hasMessageContaining("stands for other tables");
    }
}
