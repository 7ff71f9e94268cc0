package io.millrace.pipelines.source;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A table as the source's catalog has it.
 *
 * @param name with its schema or database, as Debezium's messages have it
 * @param quotedName as the source's SQL names it
 * @param id tells it from an earlier table of the same name; 0 in MySQL, which has no such number
 * @param uniqueKeys the sets of columns that tell all rows apart, the primary key among them
 * @param hasRowFilter whether the connector gets the changes of only some rows
 * @param hidesColumns whether it has columns that are not listed, as MySQL's catalog hides those without a grant
 * @param notes what will not arrive, each with its remedy
 */
public record SourceTable(String name, String quotedName, long id, List<SourceField> columns, List<String> primaryKey,
        List<Set<String>> uniqueKeys, boolean hasRowFilter, boolean hidesColumns, List<String> notes) {

    public SourceTable {
        columns = List.copyOf(columns);
        primaryKey = List.copyOf(primaryKey);
        uniqueKeys = List.copyOf(uniqueKeys);
        notes = List.copyOf(notes);
    }

    public Optional<SourceField> column(String columnName) {
        return columns.stream().filter(column -> column.name().equals(columnName)).findFirst();
    }

    public boolean isUnique(List<String> key) {
        return uniqueKeys.stream().anyMatch(key::containsAll);
    }
}
