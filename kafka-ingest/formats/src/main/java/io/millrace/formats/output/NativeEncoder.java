package io.millrace.formats.output;

import io.millrace.formats.layout.BlockEncoder;
import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.DictionaryColumn;
import io.millrace.values.column.NullableColumn;
import io.millrace.values.column.Shape;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.Block;
import io.millrace.values.type.Columns;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.nothing.NothingType;
import java.util.List;

/**
 * Native: blocks column by column.
 *
 * <pre>
 * [block info, if the client has a protocol version]
 * varint columns, varint rows
 * per column: name, type, [0: no custom serialization, from revision 54454], prefixes, values
 * </pre>
 *
 * <p>A LowCardinality has its version as a prefix. Its values, unless there are none, are: flags, the number of entries, the entries,
 * the number of rows, a code for each row. With {@code low_cardinality_allow_in_native_format = 0} it is sent as its inner type.
 */
public final class NativeEncoder implements BlockEncoder {
    /** The newest revision of the protocol whose blocks this class writes. */
    public static final int NEWEST_REVISION = 54_460;

    private static final int REVISION_WITH_LOW_CARDINALITY = 54_405;
    private static final int REVISION_WITH_CUSTOM_SERIALIZATION = 54_454;
    private static final int MAX_ROWS = 65_409;
    private static final int DICTIONARY_VERSION = 1;
    /** The block brings its own entries, which replace those of the block before. */
    private static final int OWN_ENTRIES = 0x600;

    private final Schema schema;
    private final FormatSettings settings;
    private final int clientRevision;
    private final ByteSink prefixes = new ByteSink(64);

    /** {@code clientRevision}: the client's protocol version, 0 when it gave none. */
    public NativeEncoder(Schema schema, FormatSettings settings, int clientRevision) {
        this.schema = schema;
        this.settings = clientRevision > 0 && clientRevision < REVISION_WITH_LOW_CARDINALITY
                ? settings.with(FormatSetting.LOW_CARDINALITY_ALLOW_IN_NATIVE_FORMAT, "0")
                : settings;
        this.clientRevision = clientRevision;
    }

    @Override
    public void write(Block block, ByteSink out) {
        for (int from = 0; from < block.rowCount(); from += MAX_ROWS) {
            writeWhole(block.slice(from, Math.min(block.rowCount(), from + MAX_ROWS)), out);
        }
    }

    /** Writes exactly one block. Without rows it has only names and types. */
    public void writeWhole(Block block, ByteSink out) {
        if (clientRevision > 0) {
            out.put(new byte[] {1, 0, 2, -1, -1, -1, -1, 0});
        }
        out.putVarint(schema.size());
        out.putVarint(block.rowCount());
        for (int i = 0; i < schema.size(); i++) {
            DataType type = schema.field(i).declaredType();
            DataType sent = !settings.isOn(FormatSetting.LOW_CARDINALITY_ALLOW_IN_NATIVE_FORMAT)
                    && TypeTraits.contains(type, t -> t.shape() instanceof Shape.OfDictionary)
                            ? TypeTraits.withoutLowCardinality(type)
                            : type;
            RowBinaryEncoder.string(schema.field(i).name(), out);
            RowBinaryEncoder.string(sent.text(), out);
            if (clientRevision >= REVISION_WITH_CUSTOM_SERIALIZATION) {
                out.put(0);
            }
            if (block.rowCount() == 0) {
                continue;
            }
            column(sent.valueType(), Columns.full(block.column(i)), out);
        }
    }

    /** The prefixes of Dynamic and JSON depend on the values, so all prefixes are collected meanwhile and put in front. */
    private void column(DataType type, Column c, ByteSink out) {
        int start = out.length();
        prefixes.clear();
        values(type, c, out);
        int size = prefixes.length();
        if (size > 0) {
            byte[] bytes = out.reserve(size);
            System.arraycopy(bytes, start, bytes, start + size, out.length() - start);
            System.arraycopy(prefixes.array(), 0, bytes, start, size);
            out.advance(size);
        }
    }

    private void values(DataType type, Column c, ByteSink out) {
        if (type instanceof SchemalessType schemaless) {
            new NativeSchemalessOutput(settings, clientRevision, prefixes, out, (t, part) -> values(t, part, out))
                    .write(schemaless, c);
            return;
        }
        if (c instanceof DictionaryColumn d && !(type.shape() instanceof Shape.OfDictionary)) {
            values(type, d.copyFlat(), out);
            return;
        }
        List<DataType> inner = type.innerTypes();
        switch (type.shape()) {
            case Shape.OfInteger _,Shape.OfWideInteger _,Shape.OfFloat _,Shape.OfFixedBytes _,Shape.OfLongPair _,Shape.OfBytes _ ->
                leaves(type, c, out);
            case Shape.OfDictionary _ -> dictionary(type, c, out);
            case Shape.OfNullable _ -> {
                for (int r = 0; r < c.rowCount(); r++) {
                    out.put(c.isNull(r) ? 1 : 0);
                }
                values(inner.getFirst(), ((NullableColumn) c).values(), out);
            }
            case Shape.OfArray _ -> {
                ArrayColumn array = (ArrayColumn) c;
                int start = array.startAt(0);
                for (int r = 0; r < c.rowCount(); r++) {
                    out.putLittleEndian(array.endAt(r) - start, 8);
                }
                values(inner.getFirst(), array.elements().slice(start, array.startAt(c.rowCount())), out);
            }
            case Shape.OfTuple _ -> {
                for (int i = 0; i < inner.size(); i++) {
                    values(inner.get(i), ((TupleColumn) c).elements().get(i), out);
                }
                if (inner.isEmpty()) {
                    out.repeat("0", c.rowCount());
                }
            }
        }
    }

    /** The entries are NULL if the type has it, the default, and then the values in use, in order of appearance. */
    private void dictionary(DataType type, Column c, ByteSink out) {
        prefixes.putLittleEndian(DICTIONARY_VERSION, 8);
        int rowCount = c.rowCount();
        if (rowCount == 0) {
            return;
        }
        DataType entryType = TypeTraits.plain(type);
        ColumnBuilder builder = type.newBuilder(rowCount + 1);
        builder.appendFrom(Columns.defaults(entryType, 1), 0);
        for (int r = 0; r < rowCount; r++) {
            builder.appendFrom(c, r);
        }
        DictionaryColumn sent = (DictionaryColumn) builder.build().slice(1, rowCount + 1);
        int entryCount = sent.dictionary().rowCount();
        int codeBytes = entryCount <= 0xFF ? 1 : entryCount <= 0xFFFF ? 2 : 4;
        out.putLittleEndian(OWN_ENTRIES | Integer.numberOfTrailingZeros(codeBytes), 8);
        out.putLittleEndian(entryCount, 8);
        leaves(entryType, sent.dictionary(), out);
        out.putLittleEndian(rowCount, 8);
        for (int r = 0; r < rowCount; r++) {
            out.putLittleEndian(sent.codeAt(r), codeBytes);
        }
    }

    private void leaves(DataType type, Column c, ByteSink out) {
        if (type == NothingType.NOTHING) {
            out.repeat("0", c.rowCount());
            return;
        }
        ValueWriter writer = type.newWriter(settings);
        for (int r = 0; r < c.rowCount(); r++) {
            writer.binary(c, r, out);
        }
    }
}
