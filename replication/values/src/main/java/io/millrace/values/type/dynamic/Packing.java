package io.millrace.values.type.dynamic;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Shape;
import io.millrace.values.column.StringColumn;
import io.millrace.values.text.BinaryScan;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.string.StringType;
import java.time.ZoneOffset;
import java.util.function.ObjIntConsumer;

/** The small steps that the packed form is made of. */
final class Packing {
    /** Of types and values inside each other. It bounds every recursion over packed bytes. */
    static final int MAX_DEPTH = 300;
    /** Packed bytes do not depend on any query's settings. */
    static final FormatSettings SETTINGS = FormatSettings.defaults(ZoneOffset.UTC);

    private Packing() {}

    /** The type with the same columns whose RowBinary is the packed form of {@code type}. */
    static DataType carrier(DataType type) {
        return type instanceof SchemalessType ? StringType.STRING : type.mapInnerTypes(Packing::carrier);
    }

    /** Where the sized bytes start whose length stands at {@code p}. */
    static int start(byte[] bytes, int p) {
        return bytes[p] >= 0 ? p + 1 : BinaryScan.position(BinaryScan.varint(bytes, p, bytes.length));
    }

    /** Where they end. */
    static int end(byte[] bytes, int p) {
        if (bytes[p] >= 0) {
            return p + 1 + bytes[p];
        }
        long read = BinaryScan.varint(bytes, p, bytes.length);
        return BinaryScan.position(read) + BinaryScan.value(read);
    }

    static void putDefault(Shape shape, ByteSink out) {
        switch (shape) {
            case Shape.OfInteger s -> out.putLittleEndian(s.defaultValue(), s.widthBytes());
            case Shape.OfWideInteger _,Shape.OfFloat _,Shape.OfFixedBytes _,Shape.OfLongPair _ ->
                out.repeat("\0", shape.widthBytes());
            case Shape.OfBytes _,Shape.OfArray _ -> out.put(0);
            case Shape.OfDictionary s when !s.isNullable() -> putDefault(s.entries(), out);
            case Shape.OfDictionary _,Shape.OfNullable _ -> out.put(1);
            case Shape.OfTuple s -> s.elements().forEach(element -> putDefault(element, out));
        }
    }

    /** A column whose rows are written one by one. */
    static StringColumn column(int rowCount, ObjIntConsumer<ByteSink> writeRow) {
        ByteSink out = new ByteSink(64);
        int[] offsets = new int[Allowance.arrayLength(rowCount + 1L, 4)];
        for (int row = 0; row < rowCount; row++) {
            writeRow.accept(out, row);
            offsets[row + 1] = out.length();
        }
        return new StringColumn(out.array(), offsets, 0, rowCount);
    }
}
