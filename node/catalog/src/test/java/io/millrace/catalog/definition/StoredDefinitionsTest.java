package io.millrace.catalog.definition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node finds in its store, and cannot have written itself. */
final class StoredDefinitionsTest {
    private static final String TABLE = "CREATE TABLE t (a UInt8) ENGINE = MergeTree ORDER BY a";

    /** A catalog as the first version wrote it, with what its ALTER TABLE took unseen. */
    private static Catalog golden() {
        try (InputStream in = StoredDefinitionsTest.class.getResourceAsStream("catalog-1.json")) {
            return CatalogCodec.decode(Objects.requireNonNull(in).readAllBytes());
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The catalog with another text in place of table t's definition, as a later version might have stored it. */
    private static Catalog stored(String part, String replacement) {
        Catalog catalog = Catalogs.after(TABLE, "CREATE TABLE u (a UInt8) ENGINE = Null",
                "CREATE MATERIALIZED VIEW v TO t AS SELECT a FROM u");
        String text = new String(CatalogCodec.encode(catalog), StandardCharsets.UTF_8);
        assertThat(text).contains(part);
        return CatalogCodec.decode(text.replace(part, replacement).getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void columnsThatAlterAddedUnseenAreStillThere() {
        Catalog catalog = golden();
        assertThat(Catalogs.table(catalog, "parcels").columns()).extracting(CatalogColumn::name)
                .containsExactly("id", "weight", "label");
        assertThat(Catalogs.table(catalog, "boxes").kind()).isEqualTo(TableKind.MERGE_TREE);
        assertThat(Catalogs.table(catalog, "boxes").ignoredPromise()).hasValueSatisfying(
                what -> assertThat(what).contains("Nonsense"));
        assertThat(Catalogs.table(catalog, "parcels").ignoredPromise()).isEmpty();
        assertThat(CatalogCodec.decode(CatalogCodec.encode(catalog))).isEqualTo(catalog);
        // What is there already does not stand in the way of what is added now.
        assertThat(
                Catalogs.table(Catalogs.after(catalog, "ALTER TABLE boxes ADD COLUMN more UInt8"), "boxes").columns())
                .hasSize(4);
    }

    @ParameterizedTest
    @CsvSource({"CODEC(Shrink), UNKNOWN_CODEC", "CODEC(AES_128_GCM_SIV), NOT_IMPLEMENTED"})
    void alterRefusesWhatCreateRefuses(String clause, ErrorCode code) {
        for (String statement : List.of("ALTER TABLE t ADD COLUMN b Date " + clause,
                "CREATE TABLE u (b Date " + clause + ") ENGINE = MergeTree")) {
            assertThatThrownBy(() -> Catalogs.after(Catalogs.after(TABLE), statement))
                    .isInstanceOfSatisfying(UserException.class, e -> assertThat(e.code()).isEqualTo(code));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ENGINE = Hologram(7)", "ENGINE = MergeTree FOLD BY a",
        "ENGINE = MergeTree SETTINGS new_kind = 1",
        "ENGINE = MergeTree PROJECTION", "~~ ENGINE = MergeTree"})
    void aDefinitionOfALaterVersionTakesAwayItsTableAlone(String engine) {
        Catalog catalog = stored("ENGINE = MergeTree", engine);
        TableEntry table = Catalogs.table(catalog, "t");
        assertThat(table.kind()).isEqualTo(TableKind.UNREADABLE);
        assertThat(Catalogs.table(catalog, "u").kind()).isEqualTo(TableKind.NULL);
        assertThatThrownBy(() -> catalog.require(QualifiedName.of("default", "t")))
                .isInstanceOf(UserException.class)
                .hasMessageContaining("does not understand its definition");
        assertThat(new String(CatalogCodec.encode(catalog), StandardCharsets.UTF_8)).contains(engine);
        assertThat(CatalogCodec.decode(CatalogCodec.encode(catalog))).isEqualTo(catalog);
    }

    @Test
    void anUnreadableTableKeepsItsNameUntilItIsDropped() {
        Catalog catalog = stored("ENGINE = MergeTree", "ENGINE = Hologram");
        assertThatThrownBy(() -> Catalogs.after(catalog, TABLE)).hasMessageContaining("already exists");
        Catalog detached = Catalogs.after(catalog, "DETACH TABLE t");
        assertThat(Catalogs.table(CatalogCodec.decode(CatalogCodec.encode(detached)), "t").isDetached()).isTrue();
        assertThat(Catalogs.after(catalog, "DROP TABLE t", TABLE).entry(QualifiedName.of("default", "t")))
                .isPresent();
    }

    @Test
    void anUnreadableViewIsKnownToThoseItMayReadFrom() {
        Catalog catalog = stored("FROM default.u", "FROM default.u SIDEWAYS BY 3");
        assertThat(catalog.unreadableViewOf(QualifiedName.of("default", "u"))).isPresent();
        assertThat(catalog.unreadableViewOf(QualifiedName.of("default", "x"))).isEmpty();
    }
}
