package io.millrace.sql.execution;

import io.millrace.sql.function.json.JsonSpans;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Parses the JSON texts of a block once for all views that read them. The block gets a further column with their {@link JsonSpans}, which a
 * view's plan finds by its name. Stateless.
 */
public final class SharedSpans {
    /** A span takes eight bytes for each row. A step of a view whose paths are left out makes a pass of its own. */
    private static final int MOST_PATHS = 64;
    /** It begins with a zero byte, so that it is not the name of a table's column. */
    private static final String PREFIX = "\0spans of ";

    private SharedSpans() {}

    /** The block for these views; itself unless two of them parse the same column. */
    public static Block addTo(Block block, List<CompiledView> views) {
        Map<String, List<List<List<String>>>> byColumn = new TreeMap<>();
        for (CompiledView view : views) {
            view.jsonPaths()
                    .forEach((column, paths) -> byColumn.computeIfAbsent(column, _ -> new ArrayList<>()).add(paths));
        }
        byColumn.values().removeIf(ofViews -> ofViews.size() < 2);
        if (byColumn.isEmpty()) {
            return block;
        }
        List<Field> fields = new ArrayList<>(block.schema().fields());
        List<Column> columns = new ArrayList<>(block.columns());
        byColumn.forEach((column, ofViews) -> {
            JsonSpans spans = new JsonSpans(union(ofViews));
            fields.add(new Field(PREFIX + column, spans.type()));
            columns.add(Columns.concat(spans.type(),
                    CompiledView.mapSlices(block, rows -> spans.find(rows.column(column)))));
        });
        return new Block(new Schema(fields), columns, block.rowCount());
    }

    /** The views take turns. Each names the paths of its filter first, which is run on all rows. */
    private static List<List<String>> union(List<List<List<String>>> ofViews) {
        Set<List<String>> all = new LinkedHashSet<>();
        int longest = ofViews.stream().mapToInt(List::size).max().orElseThrow();
        for (int turn = 0; turn < longest; turn++) {
            for (List<List<String>> paths : ofViews) {
                if (turn < paths.size() && all.size() < MOST_PATHS) {
                    all.add(paths.get(turn));
                }
            }
        }
        return List.copyOf(all);
    }

    /** The field that {@link #addTo} has added for a column. */
    static Optional<Field> find(Schema block, String column) {
        int at = block.indexOf(PREFIX + column);
        return at < 0 ? Optional.empty() : Optional.of(block.field(at));
    }
}
