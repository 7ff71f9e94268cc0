package io.millrace.catalog.definition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.syntax.DdlStatement;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StoredFunctionsTest {
    @Test
    void theStoredFormStays() throws IOException {
        Catalog catalog = Catalogs.after("CREATE FUNCTION f ON CLUSTER c AS (x, y) -> x + y").at(7);
        try (InputStream in = getClass().getResourceAsStream("catalog-functions.json")) {
            String golden = new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
            assertThat(new String(CatalogCodec.encode(catalog), StandardCharsets.UTF_8)).isEqualTo(golden);
            assertThat(CatalogCodec.decode(golden.getBytes(StandardCharsets.UTF_8))).isEqualTo(catalog);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            x -> arrayMap(y -> y + x, a) | SELECT f(y + y_1) | SELECT arrayMap(y_2 -> y_2 + (y + y_1), a)
            x -> arrayMap(x -> x + 1, x) | SELECT f(a) | SELECT arrayMap(x -> x + 1, a)
            (x, y) -> x - y | SELECT f(y, f(x, y)) | SELECT y - (x - y)
            x -> -x | SELECT f(a) FROM (WITH y -> y AS f SELECT f(1) AS a) | SELECT -a FROM (WITH y -> y AS f SELECT f(1) AS a)
            x -> x + 1 | SELECT * APPLY f FROM f(f(1)) | SELECT * APPLY x -> x + 1 FROM f(1 + 1)
            """)
    void namesKeepTheirMeaning(String lambda, String query, String expected) {
        assertThat(expand(lambda, query)).isEqualTo(Catalogs.parse("CREATE VIEW v AS " + expected));
    }

    @Test
    void codecsAreNotCalls() {
        DdlStatement create = Catalogs.parse("CREATE TABLE t (a Int32 CODEC(Delta(4))) ORDER BY a");
        assertThat(Catalogs.after("CREATE FUNCTION Delta AS x -> x").functions().expand(create)).isEqualTo(create);
    }

    @Test
    void aColumnCannotBePassedIntoASubquery() {
        assertThatThrownBy(() -> expand("x -> (SELECT count() FROM t WHERE a = x)", "SELECT f(a) FROM u"))
                .hasMessageContaining("only a constant");
    }

    @Test
    void growthIsLimited() {
        String nested = "SELECT " + "f(".repeat(30) + "1" + ")".repeat(30);
        assertThatThrownBy(() -> expand("x -> x + x", nested)).hasMessageContaining("50000 elements");
        assertThatThrownBy(() -> expand("x -> x" + " + 1".repeat(20), nested)).hasMessageContaining("200 levels");
    }

    private static DdlStatement expand(String lambda, String query) {
        return Catalogs.after("CREATE FUNCTION f AS " + lambda)
                .functions()
                .expand(Catalogs.parse("CREATE VIEW v AS " + query));
    }
}
