package io.millrace.pipelines.proposal;

import io.millrace.sql.syntax.SqlText;
import io.millrace.values.type.DataType;

/**
 * A column of the Iceberg table.
 *
 * @param source     the column of the design that it is made of
 * @param expression over that column
 * @param remark     how it differs from that column for a reader of the lake; empty if it does not
 */
record LakeColumn(String source, String name, DataType type, String expression, String remark) {
    boolean isRenamed() {
        return !name.equals(source);
    }

    boolean isConverted() {
        return !expression.equals(SqlText.identifier(source));
    }

    LakeColumn named(String other, String why) {
        return new LakeColumn(source, other, type, expression, remark.isEmpty() ? why : remark + ". " + why);
    }
}
