package io.millrace.values.type.dynamic;

import io.millrace.values.column.Column;
import io.millrace.values.column.StringColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.Columns;
import io.millrace.values.type.nothing.NothingType;
import org.jspecify.annotations.Nullable;

/** Writes each value as its own type does. */
final class DynamicWriter extends ValueWriter {
    private static final Column NULL = Columns.defaults(NothingType.NULL, 1).single();

    private final ByTypeCode<PackedWriter> writers;
    private final ValueWriter nullWriter;
    /** Null for Dynamic, whose RowBinary has codes instead. */
    private final @Nullable ByTypeCode<Integer> places;
    /** One row: what was loaded last. */
    Column value = NULL;

    DynamicWriter(MixedType mixed, FormatSettings settings) {
        this.places = mixed instanceof VariantType variant
                ? new ByTypeCode<>(VariantType.NULL_PLACE, variant.members()::indexOf)
                : null;
        // A value is one field, also if it is a tuple.
        FormatSetting splits = FormatSetting.OUTPUT_FORMAT_CSV_SERIALIZE_TUPLE_INTO_SEPARATE_COLUMNS;
        FormatSettings inner = settings.isOn(splits) ? settings.with(splits, "0") : settings;
        this.writers = new ByTypeCode<>(ByTypeCode.FEW, type -> new PackedWriter(type, inner));
        this.nullWriter = NothingType.NULL.newWriter(settings);
    }

    /** Unpacks into {@link #value}, and returns the writer for it. */
    ValueWriter load(byte[] b, int from, int end) {
        if (from == end) {
            value = NULL;
            return nullWriter;
        }
        PackedWriter found = writers.of(b, from);
        value = found.unpack(b, Packing.end(b, from), end);
        return found.writer();
    }

    private ValueWriter load(Column c, int row) {
        StringColumn rows = (StringColumn) c;
        return load(rows.bytes(), rows.startAt(row), rows.endAt(row));
    }

    @Override
    public void text(Column c, int row, ByteSink out) {
        load(c, row).text(value, 0, out);
    }

    @Override
    public void quoted(Column c, int row, ByteSink out) {
        load(c, row).quoted(value, 0, out);
    }

    @Override
    public void escaped(Column c, int row, ByteSink out) {
        load(c, row).escaped(value, 0, out);
    }

    @Override
    public void raw(Column c, int row, ByteSink out) {
        load(c, row).raw(value, 0, out);
    }

    @Override
    public void csv(Column c, int row, ByteSink out) {
        load(c, row).csv(value, 0, out);
    }

    @Override
    public void json(Column c, int row, ByteSink out) {
        load(c, row).json(value, 0, out);
    }

    @Override
    public void xml(Column c, int row, ByteSink out) {
        load(c, row).xml(value, 0, out);
    }

    @Override
    public void prettyJson(Column c, int row, int indent, ByteSink out) {
        load(c, row).prettyJson(value, 0, indent, out);
    }

    @Override
    public void binary(Column c, int row, ByteSink out) {
        StringColumn rows = (StringColumn) c;
        if (rows.lengthAt(row) == 0) {
            out.put(places == null ? TypeCodes.NOTHING : VariantType.NULL_PLACE);
            return;
        }
        if (places == null) {
            putCode(rows.bytes(), rows.startAt(row), out);
        } else {
            out.putLittleEndian(places.of(rows.bytes(), rows.startAt(row)), 1);
        }
        load(c, row).binary(value, 0, out);
    }

    static void putCode(byte[] b, int p, ByteSink out) {
        out.put(b, Packing.start(b, p), Packing.end(b, p) - Packing.start(b, p));
    }
}
