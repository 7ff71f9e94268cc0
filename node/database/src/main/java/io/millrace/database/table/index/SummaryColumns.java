package io.millrace.database.table.index;

import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.part.ChunkDecoder;
import io.millrace.storage.part.ChunkEncoder;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.array.ArrayType;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/** Columns in and for summaries. */
final class SummaryColumns {

    private SummaryColumns() {}

    static void write(List<Column> columns, ByteWriter out) {
        out.i32(columns.getFirst().rowCount());
        ChunkEncoder encoder = new ChunkEncoder();
        for (Column column : columns) {
            ByteWriter chunk = new ByteWriter(64);
            encoder.encode(column, chunk);
            out.sized(chunk.copyBytes());
        }
    }

    static List<Column> read(List<DataType> types, ByteReader in) {
        int rowCount = in.i32();
        ChunkDecoder decoder = new ChunkDecoder();
        return types.stream().map(type -> Columns.full(decoder.decode(type, in.sized(), rowCount))).toList();
    }

    /** The type of {@link #elements}. */
    static DataType elementType(DataType type) {
        return TypeTraits.plain(type instanceof ArrayType array ? array.element() : type);
    }

    /** The values of a column, or of its arrays, as a plain column without the NULLs. Repeated values may be left out. */
    static Column elements(Column column) {
        Column values = column instanceof ArrayColumn ? Columns.full(ColumnShapes.compact(column).elements()) : column;
        if (values instanceof DictionaryColumn coded) {
            BitSet used = new BitSet();
            for (int row = 0; row < coded.rowCount(); row++) {
                used.set(coded.codeAt(row), !coded.isNull(row));
            }
            return coded.dictionary().gather(used.stream().toArray(), used.cardinality());
        }
        if (values instanceof NullableColumn nullable) {
            int[] rows = IntStream.range(0, nullable.rowCount()).filter(row -> !nullable.isNull(row)).toArray();
            return nullable.values().gather(rows, rows.length);
        }
        return values;
    }
}
