package io.millrace.pipelines.verify;

import io.millrace.formats.input.BlockBuilder;
import io.millrace.pipelines.source.SourceField;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.column.ByteText;
import io.millrace.values.sort.SortColumn;
import io.millrace.values.sort.WordSort;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Field;
import io.millrace.values.type.RowComparator;
import io.millrace.values.type.Schema;
import io.millrace.values.type.ValueText;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The columns that a verification reads. Both lists begin with the key, and go on with the compared columns in the same order.
 *
 * @param stored ends with the mirror's columns that are not compared. A repair keeps their values
 */
record ComparedColumns(List<SourceField> source, List<Field> stored, int keyCount) {

    ComparedColumns {
        source = List.copyOf(source);
        stored = List.copyOf(stored);
    }

    List<SourceField> sourceKey() {
        return source.subList(0, keyCount);
    }

    Schema key() {
        return new Schema(stored.subList(0, keyCount));
    }

    Schema compared() {
        return new Schema(stored.subList(0, source.size()));
    }

    ComparedColumns onlyKey() {
        return new ComparedColumns(sourceKey(), stored.subList(0, keyCount), keyCount);
    }

    /** Returns the keys of some rows of a block that begins with the key's columns. */
    Block keysOf(Block rows, int[] positions) {
        return new Block(key(), rows.columns().subList(0, keyCount), rows.rowCount()).gather(positions,
                positions.length);
    }

    /** Returns the texts of the values of some keys. */
    List<List<byte[]>> textsOf(Block rows, int fromRow, int endRowExclusive) {
        List<ValueText> writers = key().fields()
                .stream()
                .map(field -> new ValueText(field.type(), FormatSettings.defaults(ZoneOffset.UTC)))
                .toList();
        ByteSink text = new ByteSink(32);
        return IntStream.range(fromRow, endRowExclusive).mapToObj(row -> IntStream.range(0, keyCount).mapToObj(i -> {
            text.clear();
            writers.get(i).write(rows.column(i), row, text);
            return text.copyBytes();
        }).toList()).toList();
    }

    List<byte[]> textOf(Block rows, int row) {
        return textsOf(rows, row, row + 1).getFirst();
    }

    /** Returns a key as a condition that finds its row in the mirror. */
    String exampleOf(Block rows, int row) {
        List<byte[]> texts = textOf(rows, row);
        return IntStream.range(0, keyCount).mapToObj(i -> {
            String text = ByteText.decode(texts.get(i));
            return SqlText.identifier(stored.get(i).name()) + " = " + (stored.get(i).type().isWholeNumber() ? text
                    : ByteText.isUtf8(text) ? SqlText.string(text)
                            : "unhex('" + HexFormat.of().formatHex(texts.get(i)) + "')");
        }).collect(Collectors.joining(" AND "));
    }

    /** Returns for each row on the left the position of a row on the right with its key, or -1. */
    int[] match(Block left, Block right) {
        int[] leftOrder = order(left);
        int[] rightOrder = order(right);
        RowComparator keys = SortColumn.comparator(sortColumns(left), sortColumns(right));
        int[] found = new int[left.rowCount()];
        int next = 0;
        for (int row : leftOrder) {
            int order = 1;
            while (next < rightOrder.length && (order = keys.compare(row, rightOrder[next])) > 0) {
                next++;
            }
            found[row] = order == 0 ? rightOrder[next] : -1;
        }
        return found;
    }

    private int[] order(Block rows) {
        return Objects.requireNonNullElseGet(WordSort.sort(sortColumns(rows), rows.rowCount()),
                () -> ColumnShapes.sequence(rows.rowCount()));
    }

    private List<SortColumn> sortColumns(Block rows) {
        return IntStream.range(0, keyCount)
                .mapToObj(i -> new SortColumn(stored.get(i).type(), rows.column(i), false))
                .toList();
    }

    /** Returns how many rows of a block that is ordered by its key have a key up to this one. */
    int countUpTo(Block rows, List<byte[]> key) {
        BlockBuilder bound = new BlockBuilder(key(), 1);
        for (int i = 0; i < keyCount; i++) {
            new ValueText(stored.get(i).type(), FormatSettings.defaults(ZoneOffset.UTC)).parse(key.get(i), 0,
                    key.get(i).length, bound.column(i));
        }
        RowComparator order = SortColumn.comparator(sortColumns(rows), sortColumns(bound.build()));
        return (int) IntStream.range(0, rows.rowCount()).takeWhile(row -> order.compare(row, 0) <= 0).count();
    }
}
