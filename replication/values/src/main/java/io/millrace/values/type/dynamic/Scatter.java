package io.millrace.values.type.dynamic;

import io.millrace.values.column.ByteColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.Concatenation;
import io.millrace.values.column.ConstColumn;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Puts values at their rows of a longer column. The other rows get the default. */
final class Scatter {
    /** Value {@code i} belongs at {@code rows[from + i]}. These rows ascend. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Piece(int[] rows, int from, Column values) {}

    private Scatter() {}

    /** @param pieces of this shape; no row is in two of them */
    static Column of(Shape shape, List<Piece> pieces, int rowCount) {
        if (pieces.size() == 1 && pieces.getFirst().values.rowCount() == rowCount) {
            return Columns.full(pieces.getFirst().values);
        }
        return switch (shape) {
            case Shape.OfInteger s when s.widthBytes() == 1 ->
                new ByteColumn(bytes(pieces, rowCount, s.defaultValue()), 0, rowCount);
            case Shape.OfInteger s when s.widthBytes() == Long.BYTES -> longs(pieces, rowCount);
            case Shape.OfFloat s when s.widthBytes() == Double.BYTES -> doubles(pieces, rowCount);
            case Shape.OfNullable s -> nullables(s, pieces, rowCount);
            default -> gathered(shape, pieces, rowCount);
        };
    }

    private static byte[] bytes(List<Piece> pieces, int rowCount, int elsewhere) {
        byte[] out = new byte[rowCount];
        Arrays.fill(out, (byte) elsewhere);
        for (Piece piece : pieces) {
            ByteColumn values = (ByteColumn) Columns.full(piece.values);
            for (int i = 0; i < values.rowCount(); i++) {
                out[piece.rows[piece.from + i]] = values.valueAt(i);
            }
        }
        return out;
    }

    private static Column longs(List<Piece> pieces, int rowCount) {
        long[] out = new long[rowCount];
        for (Piece piece : pieces) {
            if (piece.values instanceof ConstColumn c && ((LongColumn) c.single()).valueAt(0) == 0) {
                continue;
            }
            LongColumn values = (LongColumn) Columns.full(piece.values);
            for (int i = 0; i < values.rowCount(); i++) {
                out[piece.rows[piece.from + i]] = values.valueAt(i);
            }
        }
        return new LongColumn(out, 0, rowCount);
    }

    private static Column doubles(List<Piece> pieces, int rowCount) {
        double[] out = new double[rowCount];
        for (Piece piece : pieces) {
            DoubleColumn values = (DoubleColumn) Columns.full(piece.values);
            for (int i = 0; i < values.rowCount(); i++) {
                out[piece.rows[piece.from + i]] = values.valueAt(i);
            }
        }
        return new DoubleColumn(out, 0, rowCount);
    }

    private static Column nullables(Shape.OfNullable shape, List<Piece> pieces, int rowCount) {
        List<Piece> masks = new ArrayList<>();
        List<Piece> values = new ArrayList<>();
        for (Piece piece : pieces) {
            if (!(piece.values instanceof ConstColumn c && c.isNull(0))) {
                NullableColumn some = (NullableColumn) Columns.full(piece.values);
                masks.add(new Piece(piece.rows, piece.from,
                        new ByteColumn(some.nulls(), some.offset(), some.rowCount())));
                values.add(new Piece(piece.rows, piece.from, some.values()));
            }
        }
        return ColumnShapes.withMask(of(shape.values(), values, rowCount), bytes(masks, rowCount, 1));
    }

    private static Column gathered(Shape shape, List<Piece> pieces, int rowCount) {
        ColumnBuilder elsewhere = shape.newBuilder(1);
        elsewhere.appendDefault();
        List<Column> all = new ArrayList<>(List.of(elsewhere.build()));
        int[] places = new int[rowCount];
        int place = 1;
        for (Piece piece : pieces) {
            all.add(piece.values);
            for (int i = 0; i < piece.values.rowCount(); i++) {
                places[piece.rows[piece.from + i]] = place++;
            }
        }
        return Concatenation.of(shape, all).gather(places, rowCount);
    }
}
