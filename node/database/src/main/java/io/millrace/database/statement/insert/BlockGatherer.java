package io.millrace.database.statement.insert;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Small blocks put together, counted while they are held. Owned by one insert. */
public final class BlockGatherer {
    private final Schema schema;
    private final Allowance allowance;
    private final List<List<Column>> columns = new ArrayList<>();
    private int rowCount;
    private long sizeBytes;

    public BlockGatherer(Schema schema, Allowance allowance) {
        this.schema = schema;
        this.allowance = allowance;
        schema.fields().forEach(field -> columns.add(new ArrayList<>()));
    }

    public void add(Block block) {
        allowance.hold(block.sizeBytes());
        sizeBytes += block.sizeBytes();
        rowCount += block.rowCount();
        for (int i = 0; i < columns.size(); i++) {
            columns.get(i).add(block.column(i));
        }
    }

    public int rowCount() {
        return rowCount;
    }

    public long sizeBytes() {
        return sizeBytes;
    }

    /** All rows; they count as held until {@link #clear}. */
    public Block take() {
        List<Column> joined = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            List<Column> pieces = columns.get(i);
            DataType type = schema.field(i).type();
            joined.add(Allowance.leaving(column -> 0,
                    () -> pieces.isEmpty() ? type.newBuilder(0).build() : Columns.concat(type, pieces)));
            // Freed before the next column is joined, so that the rows are never all in memory twice.
            pieces.clear();
        }
        return new Block(schema, joined, rowCount);
    }

    /** The same without a copy: the blocks that were added. */
    public List<Block> pieces() {
        return columns.isEmpty() ? List.of(take())
                : IntStream.range(0, columns.getFirst().size())
                        .mapToObj(piece -> columns.stream().map(column -> column.get(piece)).toList())
                        .map(piece -> new Block(schema, piece, piece.getFirst().rowCount()))
                        .toList();
    }

    public void clear() {
        allowance.hold(-sizeBytes);
        rowCount = 0;
        sizeBytes = 0;
    }
}
