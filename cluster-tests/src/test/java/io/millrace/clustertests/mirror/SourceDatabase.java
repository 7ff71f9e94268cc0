package io.millrace.clustertests.mirror;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A database that is mirrored. */
interface SourceDatabase {
    String PASSWORD = "sesame-4711";

    /** How the values of a column are compared. */
    enum Kind {
        /** The same in JSON without a schema. */
        TEXT, INTEGER,
        NUMBER, DATE, TIMESTAMP, TIME, BYTES
    }

    /** @param expression gives the value, or an array of them, in a form that suits its kind */
    record SourceColumn(String name, Kind kind, boolean isArray, String expression) {}

    void run(String sql) throws IOException, InterruptedException;

    /** By name, with their columns in order. */
    Map<String, List<SourceColumn>> tables() throws IOException, InterruptedException;

    /** For each of the tables, each row as a JSON array. */
    Map<String, List<String>> rows(Map<String, List<SourceColumn>> tables) throws IOException, InterruptedException;

    /** The settings of a connector with this name and prefix. */
    Map<String, String> connector(String name);

    /** Creates the user that the manual asks for, and returns the keys of its named collection. */
    String readOnlyLogin() throws IOException, InterruptedException;

    /** The word between the prefix and the table in a topic. */
    String schema();

    /** Of lines with a table's name, a tab, and a row. */
    static Map<String, List<String>> byTable(String lines) {
        return lines.lines()
                .map(line -> line.split("\t", 2))
                .collect(Collectors.groupingBy(parts -> parts[0],
                        Collectors.mapping(parts -> parts[1], Collectors.toList())));
    }
}
