package io.millrace.folders.statement;

import io.millrace.database.system.TextRows;
import io.millrace.folders.file.FolderFiles;
import io.millrace.folders.file.StandIns;
import io.millrace.folders.plan.Folder;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.string.StringType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * What a client sends with SYSTEM PLAN FOLDER and SYSTEM APPLY FOLDER. It comes as the external table {@code folder}, so no log has the
 * files or the values of the variables. {@code docs/reference/folders.md} lists its rows.
 *
 * @param approved the ids of the steps that the user has seen
 * @param standIns present in a test
 */
record FolderRequest(Folder folder, Set<String> approved, Optional<StandIns> standIns) {
    private static final String TABLE = "folder";
    private static final List<String> COLUMNS = List.of("kind", "name", "value");
    private static final Set<String> KINDS = Set.of("option", "file", "variable", "approved");
    private static final Set<String> OPTIONS = Set.of("name", "database", "allow_drop", "overwrite", "test_broker",
            "test_registry");

    static FolderRequest of(QueryContext context) {
        Map<String, SortedMap<String, String>> rows = rowsOf(context);
        Function<String, SortedMap<String, String>> ofKind = kind -> rows.getOrDefault(kind, new TreeMap<>());
        Map<String, String> options = ofKind.apply("option");
        String name = options.getOrDefault("name", "");
        if (name.isEmpty() || !KINDS.containsAll(rows.keySet()) || !OPTIONS.containsAll(options.keySet())) {
            throw usage();
        }
        String database = Optional.ofNullable(options.get("database"))
                .filter(text -> !text.isEmpty())
                .orElse(context.currentDatabase());
        FolderFiles files = FolderFiles.read(ofKind.apply("file"), ofKind.apply("variable"), database);
        Optional<StandIns> standIns = Optional.ofNullable(options.get("test_broker"))
                .map(broker -> new StandIns(broker, options.getOrDefault("test_registry", "")));
        return new FolderRequest(new Folder(name, database, standIns.map(each -> each.in(files)).orElse(files),
                "1".equals(options.get("allow_drop")),
                "1".equals(options.get("overwrite"))), ofKind.apply("approved").keySet(), standIns);
    }

    /** It is no query, since a limit in the user's profile could leave out a file, whose objects would then be dropped. */
    private static Map<String, SortedMap<String, String>> rowsOf(QueryContext context) {
        TableSource table = context.temporaryTable(QualifiedName.of(TABLE))
                .filter(found -> COLUMNS.stream()
                        .allMatch(name -> found.definition()
                                .column(name)
                                .filter(column -> column.type().equals(StringType.STRING))
                                .isPresent()))
                .orElseThrow(FolderRequest::usage);
        Map<String, SortedMap<String, String>> rows = new HashMap<>();
        try (BlockStream blocks = table.scan(ScanRequest.of(COLUMNS), context)) {
            for (Block block = blocks.next(); block != null; block = blocks.next()) {
                TextRows.of(block)
                        .forEach(row -> rows.computeIfAbsent(row.getFirst(), _ -> new TreeMap<>())
                                .put(row.get(1), row.get(2)));
            }
        }
        return rows;
    }

    private static UserException usage() {
        return new UserException(ErrorCode.BAD_ARGUMENTS, "This statement needs the external table " + TABLE
                + " (kind String, name String, value String), with the rows that docs/reference/folders.md lists. millrace plan and millrace apply send it");
    }
}
