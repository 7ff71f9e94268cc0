package io.millrace.database.table.definition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogCodec;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.insert.TableFixture;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.parser.SqlParser;
import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringInput;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.string.StringType;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class StoredCastTest {
    /** Reads values that were stored under a schema version, in a table whose column has had these types and was reloaded. */
    private static List<String> read(int version, String storedType, List<String> stored, String... types) {
        Catalog catalog = Catalogs.after("CREATE TABLE t (v " + types[0] + ") ENGINE = Memory");
        for (int i = 1; i < types.length; i++) {
            catalog = Catalogs.after(catalog, "ALTER TABLE t MODIFY COLUMN v " + types[i]);
        }
        TableEntry table = Catalogs.table(CatalogCodec.decode(CatalogCodec.encode(catalog)), "t");
        CatalogColumn column = table.columns().getFirst();
        DataType type = DataTypes.parse(storedType);
        Column values = Columns.concat(type,
                CompiledExpressions
                        .compile(stored.stream().map(SqlParser::parseExpression).toList(),
                                Collections.nCopies(stored.size(), type), new Schema(List.of()), TableFixture.CONTEXTS)
                        .apply(new Block(new Schema(List.of()), List.of(), 1)));
        Column cast = new StoredCast(table, column, TableFixture.CONTEXTS).apply(values, type, version);
        StringInput texts = StringInput.of(Casts.of(column.type(), StringType.STRING, TableFixture.ZONE).apply(cast));
        return IntStream.range(0, stored.size()).mapToObj(texts::string).toList();
    }

    @Test
    void aValueGoesThroughTheTypesThatCameAfterIt() {
        assertThat(read(0, "Int32", List.of("300"), "Int32", "UInt8", "Int32", "String")).containsExactly("44");
        assertThat(read(2, "Int32", List.of("300"), "Int32", "UInt8", "Int32", "String")).containsExactly("300");
    }

    @Test
    void aValueThatDoesNotFitFailsUntilTheTypeHoldsItAgain() {
        List<String> stored = List.of("'+1'", "'x'", "'3'");
        for (String text : List.of("String", "LowCardinality(String)")) {
            assertThatThrownBy(() -> read(0, text, stored, text, "Int8")).hasMessageContaining("does not fit Int8");
            assertThat(read(0, text, stored, text, "Int8", text)).containsExactly("1", "x", "3");
        }
    }

    @Test
    void nullBecomesTheDefaultOfItsTime() {
        assertThat(
                read(0, "Nullable(String)", List.of("NULL", "'2'"), "Nullable(String)", "Int8 DEFAULT -7", "DEFAULT 9"))
                .containsExactly("-7", "2");
        assertThatThrownBy(() -> read(0, "Nullable(Date)", List.of("NULL"), "Nullable(Date)", "Date DEFAULT today()"))
                .hasMessageContaining("must be a constant");
    }

    @Test
    void anElementOfAnEnumKeepsItsNumberOrElseItsName() {
        String old = "Enum8('a' = 1, 'b' = 2)";
        assertThat(read(0, old, List.of("'a'", "'b'"), old, "Enum8('first' = 1, 'b' = 2)")).containsExactly("first",
                "b");
        assertThat(read(0, old, List.of("'a'", "'b'"), old, "Enum8('a' = 2, 'b' = 1)")).containsExactly("a", "b");
    }

    @Test
    void aNodeThatLagsReadsNewerValuesOnlyIfItsTypeHoldsThem() {
        assertThat(read(1, "UInt64", List.of("200"), "UInt8")).containsExactly("200");
        assertThat(read(1, "LowCardinality(String)", List.of("'b'", "'a'", "'b'"), "String")).containsExactly("b", "a",
                "b");
        assertThatThrownBy(() -> read(1, "UInt64", List.of("300"), "UInt8"))
                .hasMessageContaining("Send the query again");
        assertThatThrownBy(() -> read(1, "String", List.of("'x'"), "UInt8"))
                .hasMessageContaining("Send the query again");
    }
}
