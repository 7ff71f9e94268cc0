package io.millrace.pipelines.verify;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.formats.debezium.ConnectType;
import io.millrace.formats.debezium.SourceInput;
import io.millrace.formats.input.BlockBuilder;
import io.millrace.pipelines.source.SourceConnection;
import io.millrace.pipelines.source.SourceField;
import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumn;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.millrace.values.type.RowComparator;
import java.io.IOException;
import java.util.BitSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Rows of the source in the types of the mirror. One thread fills it, and it does not change after {@link #block} is called. */
final class SourceRows implements SourceConnection.RowTaker {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int ROWS_PER_SIZE_CHECK = 16;

    private final ComparedColumns columns;
    private final long mostBytes;
    private final BlockBuilder builder;
    private final SourceInput[] inputs;
    private final boolean[] mayBeUnsendable;
    /** By column, the rows with a value that no message can carry. Those values are not compared. */
    private final BitSet[] unsendable;
    /** By column, the rows with a value that the mirror's column cannot hold. */
    private final BitSet[] unfit;
    private int rowCount;
    private boolean isFull;
    private @Nullable Block block;

    /** @param mostBytes it takes no rows after it has this size */
    SourceRows(ComparedColumns columns, FormatSettings formats, int expectedRows, long mostBytes) {
        int count = columns.source().size();
        this.columns = columns;
        this.mostBytes = mostBytes;
        this.builder = new BlockBuilder(columns.compared(), expectedRows);
        this.inputs = new SourceInput[count];
        this.mayBeUnsendable = new boolean[count];
        this.unsendable = Stream.generate(BitSet::new).limit(count).toArray(BitSet[]::new);
        this.unfit = Stream.generate(BitSet::new).limit(count).toArray(BitSet[]::new);
        for (int i = 0; i < count; i++) {
            ConnectType encoding = columns.source().get(i).read().encoding();
            inputs[i] = new SourceInput(encoding, columns.stored().get(i), i < columns.keyCount(), formats,
                    builder.column(i));
            mayBeUnsendable[i] = encoding.kind() != ConnectType.Kind.TEXT && encoding.kind() != ConnectType.Kind.BYTES;
        }
    }

    @Override
    public void putNull(int column) {
        try {
            inputs[column].putNull();
        } catch (UserException _) {
            leaveOut(column, unfit);
        }
    }

    @Override
    public void putLong(int column, long value) {
        try {
            inputs[column].putLong(value);
        } catch (UserException _) {
            leaveOut(column, unfit);
        }
    }

    @Override
    public void putBytes(int column, byte[] bytes, int from, int length) {
        if (length == 1 && mayBeUnsendable[column] && bytes[from] == SourceField.UNSENDABLE) {
            leaveOut(column, unsendable);
            return;
        }
        try {
            inputs[column].putBytes(bytes, from, length);
        } catch (UserException _) {
            leaveOut(column, unfit);
        }
    }

    private void leaveOut(int column, BitSet[] why) {
        why[column].set(rowCount);
        builder.column(column).truncate(rowCount);
        builder.column(column).appendDefault();
    }

    @Override
    public boolean endRow() {
        rowCount++;
        isFull = rowCount % ROWS_PER_SIZE_CHECK == 0 && builder.sizeBytes() > mostBytes;
        return !isFull;
    }

    boolean isFull() {
        return isFull;
    }

    /** @throws Undecided if a value of the key could not be converted, since its row cannot be found then */
    Block block() {
        if (block == null) {
            for (int i = 0; i < columns.keyCount(); i++) {
                if (!unfit[i].isEmpty() || !unsendable[i].isEmpty()) {
                    throw Undecided.warning("The source has a value in column " + columns.source().get(i).name()
                            + " of the key that the mirror cannot hold.");
                }
            }
            block = builder.build();
        }
        return block;
    }

    boolean isUnsendable(int column, int row) {
        return unsendable[column].get(row);
    }

    /** Returns a column whose value in this row the mirror cannot hold. */
    OptionalInt unfitColumn(int row) {
        return IntStream.range(0, unfit.length).filter(column -> unfit[column].get(row)).findFirst();
    }

    /** Adds a note for each column that has a value which no message can carry, unless the column has one. */
    void noteUnsendable(Map<String, String> notes) {
        for (int i = 0; i < unsendable.length; i++) {
            int row = unsendable[i].nextSetBit(0);
            if (row >= 0) {
                notes.computeIfAbsent(columns.source().get(i).name(), name -> "Column " + name
                        + " cannot stay equal where " + columns.exampleOf(block(), row)
                        + ", and maybe elsewhere: Debezium sends no NaN or infinity of a numeric, no array of several dimensions, and no zero date.");
            }
        }
    }

    /**
     * Compares one column with that of stored rows.
     *
     * @param matches for each of these rows, the position of the stored one, or -1
     * @return the rows that have a stored one with another value
     */
    BitSet differing(int column, Block stored, int[] matches) {
        Column own = block().column(column);
        RowComparator values = RowComparator.of(columns.stored().get(column).type(), own, stored.column(column));
        boolean isJson = columns.source().get(column).read().isJson();
        BitSet differing = new BitSet();
        for (int row = 0; row < matches.length; row++) {
            if (matches[row] >= 0 && (unfit[column].get(row)
                    || (values.compare(row, matches[row]) != 0 && !unsendable[column].get(row)
                            && !(isJson && isSameJson(own, row, stored.column(column), matches[row]))))) {
                differing.set(row);
            }
        }
        return differing;
    }

    private static boolean isSameJson(Column left, int leftRow, Column right, int rightRow) {
        if (left.isNull(leftRow) || right.isNull(rightRow) || !(Cells.plain(left) instanceof StringColumn one)
                || !(Cells.plain(right) instanceof StringColumn other)) {
            return false;
        }
        try {
            return jsonAt(one, Cells.plainRow(left, leftRow)).equals(jsonAt(other, Cells.plainRow(right, rightRow)));
        } catch (IOException _) {
            return false; // the stored text is no JSON
        }
    }

    private static JsonNode jsonAt(StringColumn texts, int row) throws IOException {
        return JSON.readTree(texts.bytes(), texts.startAt(row), texts.lengthAt(row));
    }
}
