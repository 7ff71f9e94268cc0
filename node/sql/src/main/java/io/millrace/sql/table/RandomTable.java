package io.millrace.sql.table;

import io.millrace.values.column.Column;
import io.millrace.values.column.Shape;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.array.ArrayType;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The endless rows of {@code generateRandom}. With one seed, a column has the same values whatever else is read. */
public record RandomTable(Schema columns, long seed, int maxStringLength, int maxArrayLength) implements TableSource {
    public static final int MAX_LENGTH = 1 << 30;
    private static final int BLOCK_ROWS = 8192;
    private static final int BLOCK_BYTES = 4 << 20;

    @Override
    public TableDefinition definition() {
        return TableDefinition.plain("_table_function", "generateRandom", "GenerateRandom", columns.fields());
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        List<Integer> positions = request.columns().stream().map(columns::indexOf).toList();
        Schema schema = new Schema(positions.stream().map(columns::field).toList());
        List<RandomColumns> sources = new SplittableRandom(seed).splits(columns.size())
                .map(random -> new RandomColumns(random, maxStringLength, maxArrayLength))
                .toList();
        double rowBytes = columns.fields().stream().mapToDouble(field -> maxBytes(field.type())).sum();
        int rowCount = Math.clamp((long) (BLOCK_BYTES / rowBytes), 1, BLOCK_ROWS);
        List<Supplier<Column>> makers = positions.stream()
                .map(at -> maker(columns.field(at), sources.get(at), rowCount))
                .toList();
        Supplier<@Nullable Block> blocks = () -> {
            context.checkRunning();
            Block block = new Block(schema, makers.stream().map(Supplier::get).toList(), rowCount);
            context.addRead(rowCount, block.sizeBytes());
            return block;
        };
        return BlockStream.of(schema, blocks, () -> {});
    }

    /** The arrays {@code n.a} and {@code n.b} of a Nested column draw their lengths from equal seeds, so that the lengths are equal. */
    private Supplier<Column> maker(Field field, RandomColumns source, int rowCount) {
        int dot = field.name().indexOf('.');
        if (dot < 0 || !(field.type() instanceof ArrayType array)) {
            return () -> source.next(field.type(), rowCount);
        }
        RandomColumns lengths = new RandomColumns(
                new SplittableRandom(seed + field.name().substring(0, dot).hashCode()), maxStringLength,
                maxArrayLength);
        return () -> source.arrays(array.element(), rowCount, lengths);
    }

    /** Of one value, roughly. */
    private double maxBytes(DataType type) {
        double inner = type.innerTypes().stream().mapToDouble(this::maxBytes).sum();
        return Integer.BYTES + switch (type.shape()) {
            case Shape.OfArray _ -> maxArrayLength * inner;
            case Shape.OfBytes _ -> maxStringLength;
            default -> inner + type.shape().widthBytes();
        };
    }
}
