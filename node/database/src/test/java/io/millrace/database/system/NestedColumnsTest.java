package io.millrace.database.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogCodec;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.NestedColumns;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.SqlText;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NestedColumnsTest {
    private static final String COLUMNS = "n Nested(`a.b` Int8, c Map(String, Int8)), t Tuple(a Int8, `b c` Array(Tuple(Int8, Date)))";

    /** Through the text of the log and the bytes of the store. */
    private static Catalog stored(String columns, String flatten) {
        DdlStatement statement = new NestedColumns(Catalog.EMPTY, "default",
                SettingValues.DEFAULTS.with(QuerySettings.FLATTEN_NESTED, flatten))
                .flatten(Catalogs.parse("CREATE TABLE t (" + columns + ") ENGINE = Null"));
        return CatalogCodec.decode(CatalogCodec.encode(Catalogs.after(SqlText.format(statement))));
    }

    private static String shown(Catalog catalog) {
        return new ShownStatements(catalog, _ -> List.of()).text(Catalogs.table(catalog, "t"));
    }

    @Test
    void flattenedColumnsAreStoredAsArrays() {
        assertThat(shown(stored(COLUMNS, "1"))).isEqualTo("""
                CREATE TABLE default.t
                (
                    `n.a.b` Array(Int8),
                    `n.c` Array(Map(String, Int8)),
                    `t` Tuple(
                        a Int8,
                        `b c` Array(Tuple(
                            Int8,
                            Date)))
                )
                ENGINE = `Null`""");
    }

    @Test
    void aWholeNestedColumnStaysWhole() {
        assertThat(shown(stored(COLUMNS, "0"))).contains("`n` Nested(`a.b` Int8, c Map(String, Int8)),");
    }

    @Test
    void arraysCannotShareADefault() {
        assertThatThrownBy(() -> stored("n Nested(a Int8, b Int8) DEFAULT [(1, 2)]", "1"))
                .hasMessageContaining("cannot share one expression");
    }
}
