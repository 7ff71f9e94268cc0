package io.millrace.catalog.definition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.syntax.SqlText;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ColumnCompletionTest {
    private static TableEntry table(String columns) {
        return Catalogs.table(Catalogs.after("CREATE TABLE t (" + columns + ") ENGINE = Null"), "t");
    }

    @Test
    void aColumnWithoutATypeTakesThatOfItsExpression() {
        assertThat(table("a DEFAULT b, b ALIAS c, c DEFAULT 1, d EPHEMERAL, e UInt8").columns())
                .extracting(c -> c.type().text())
                .containsExactly("UInt16", "UInt16", "UInt16", "String", "UInt8");
        assertThat(Catalogs.table(Catalogs.after("CREATE TABLE t (a Date) ENGINE = Null",
                "ALTER TABLE t ADD COLUMN b DEFAULT a, ADD COLUMN c ALIAS b"), "t").columns())
                .extracting(c -> c.type().text())
                .containsExactly("Date", "Date", "Date");
    }

    @Test
    void columnsThatWaitForEachOtherAreRefused() {
        assertThatThrownBy(() -> table("a DEFAULT b, b DEFAULT a")).hasMessageContaining("depends on others");
        assertThatThrownBy(() -> table("a DEFAULT z")).hasMessageContaining("z");
    }

    @ParameterizedTest
    @CsvSource({"BIGINT(20), Int64", "TINYINT(1), Int8", "DATETIME(6), DateTime64(6)", "TIMESTAMP(3), DateTime64(3)",
        "INT UNSIGNED, UInt32", "BIGINT(20) UNSIGNED, UInt64", "SMALLINT(5) UNSIGNED, UInt16",
        "DOUBLE PRECISION, Float64",
        "CHARACTER VARYING(10), String", "INT SIGNED, Int32", "varchar(20), String", "INT NULL, Nullable(Int32)",
        "FLOAT(5), Float32", "YEAR, UInt16", "TIMESTAMP, DateTime"})
    void typesOfOtherDatabasesHaveClickHousesNames(String written, String type) {
        assertThat(SqlText.format(table("a " + written).create())).contains("`a` " + type + "\n");
    }
}
