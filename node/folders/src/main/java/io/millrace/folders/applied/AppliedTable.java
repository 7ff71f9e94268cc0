package io.millrace.folders.applied;

import io.millrace.catalog.definition.Catalog;
import io.millrace.folders.definition.ObjectName;
import io.millrace.sql.settings.AllRows;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The table with what was last applied of all folders. It is a KeeperMap, so every node reads the newest rows, and backups include it.
 * The first apply creates it. Thread-safe.
 *
 * @param node sends as the node itself, so users need no grants on the table
 */
public record AppliedTable(SqlSender node, Supplier<Catalog> catalog) {
    public static final QualifiedName NAME = QualifiedName.of("_folders", "applied");

    private static final String CREATE = "CREATE TABLE IF NOT EXISTS " + NAME
            + " (key String, kind String, database String, name String, folder String, digest Int64, properties Array(Int64),"
            + " pending Array(Int64), flags Array(String)) ENGINE = KeeperMap('/millrace-folders') PRIMARY KEY key"
            + " COMMENT 'What millrace apply has made. Without these rows it drops nothing'";
    private static final int KEYS_PER_DELETE = 200;

    public Map<ObjectName, Applied> read() {
        Map<ObjectName, Applied> all = new HashMap<>();
        if (catalog.get().entry(NAME).isPresent()) {
            for (List<String> row : node
                    .ask("SELECT kind, database, name, folder, toString(digest), arrayStringConcat(properties, ' '),"
                            + " arrayStringConcat(pending, ' '), arrayStringConcat(flags, ' ') FROM " + NAME
                            + AllRows.CLAUSE)) {
                all.put(new ObjectName(ObjectName.Kind.valueOf(row.getFirst()),
                        new QualifiedName(row.get(1).isEmpty() ? null : row.get(1), row.get(2))),
                        new Applied(row.get(3), Long.parseLong(row.get(4)), setOf(row.get(5), Long::valueOf),
                                setOf(row.get(6), Long::valueOf),
                                setOf(row.get(7), Applied.Flag::valueOf)));
            }
        }
        return all;
    }

    private static <T> Set<T> setOf(String words, Function<String, T> parse) {
        return Stream.of(words.split(" ", -1)).filter(word -> !word.isEmpty()).map(parse).collect(Collectors.toSet());
    }

    public void write(Map<ObjectName, Applied> rows) {
        if (rows.isEmpty()) {
            return;
        }
        if (catalog.get().entry(NAME).isEmpty()) {
            node.run("CREATE DATABASE IF NOT EXISTS " + NAME.database());
            node.run(CREATE);
        }
        node.run("INSERT INTO " + NAME + " SETTINGS async_insert = 0, keeper_map_strict_mode = 0 VALUES "
                + rows.entrySet()
                        .stream()
                        .map(row -> valuesOf(row.getKey(), row.getValue()))
                        .collect(Collectors.joining(", ")));
    }

    private static String valuesOf(ObjectName object, Applied applied) {
        return Stream.of(keyOf(object), SqlText.string(object.kind().name()),
                SqlText.string(Objects.requireNonNullElse(object.name().database(), "")),
                SqlText.string(object.name().name()), SqlText.string(applied.folder()), Long.toString(applied.digest()),
                new TreeSet<>(applied.properties()).toString(), new TreeSet<>(applied.pending()).toString(),
                applied.flags().stream().sorted().map(flag -> SqlText.string(flag.name())).toList().toString())
                .collect(Collectors.joining(", ", "(", ")"));
    }

    public void delete(Set<ObjectName> objects) {
        objects.stream()
                .map(AppliedTable::keyOf)
                .gather(Gatherers.windowFixed(KEYS_PER_DELETE))
                .forEach(keys -> node.run("DELETE FROM " + NAME + " WHERE key IN (" + String.join(", ", keys) + ")"));
    }

    private static String keyOf(ObjectName object) {
        return SqlText.string(object.kind().name() + " " + object.name());
    }
}
