package io.millrace.values.type.map;

import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.TupleColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ReadContext;
import io.millrace.values.text.ValueReader;
import io.millrace.values.type.CompositeReader;
import io.millrace.values.type.ElementReader;
import org.jspecify.annotations.Nullable;

/** Maps in braces, keys and values as JSON or as SQL literals. */
final class MapReader extends CompositeReader {
    private final ElementReader key;
    private final ElementReader value;
    private final boolean isJsonArray;
    private final MapType type;
    /** Made on first use, or each level of a nested map would double the readers. */
    private @Nullable ValueReader array;
    private ArrayColumnBuilder rows;
    private TupleColumnBuilder entries;

    MapReader(ReadContext context, ArrayColumnBuilder to, MapType type) {
        super(context, to, type);
        this.rows = to;
        this.entries = (TupleColumnBuilder) to.elements();
        this.key = new ElementReader(type.key(), context, entries.elements().get(0));
        this.value = new ElementReader(type.value(), context, entries.elements().get(1));
        this.isJsonArray = context.settings.isOn(FormatSetting.INPUT_FORMAT_JSON_MAP_AS_ARRAY_OF_TUPLES);
        this.type = type;
    }

    @Override
    public void bind(ColumnBuilder target) {
        super.bind(target);
        rows = (ArrayColumnBuilder) target;
        entries = (TupleColumnBuilder) rows.elements();
        key.bind(entries.elements().get(0));
        value.bind(entries.elements().get(1));
        if (array != null) {
            array.bind(target);
        }
    }

    @Override
    public int bare(byte[] b, int p, int end) {
        return braces(b, p, end, false);
    }

    @Override
    public int json(byte[] b, int p, int end) {
        return isJsonArray ? arrayReader().json(b, p, end) : braces(b, p, end, true);
    }

    private ValueReader arrayReader() {
        if (array == null) {
            array = type.asJsonArray().newReader(context, rows);
        }
        return array;
    }

    private int braces(byte[] b, int p, int end, boolean json) {
        int q = JsonScan.skipSpace(b, JsonScan.expect('{', b, p, end), end);
        while (q < end && b[q] != '}') {
            q = JsonScan.skipSpace(b, json ? key.json(b, q, end) : key.quoted(b, q, end), end);
            q = JsonScan.skipSpace(b, JsonScan.expect(':', b, q, end), end);
            q = JsonScan.skipSpace(b, json ? value.json(b, q, end) : value.quoted(b, q, end), end);
            entries.endRow();
            if (q < end && b[q] != '}') {
                if (b[q] != ',') {
                    throw new ParseFailure(ErrorCode.CANNOT_READ_MAP_FROM_TEXT, "Cannot read " + typeName()
                            + ": expected ',' or '}' before '" + ParseFailure.shown(b, q, end, 20) + "'", q);
                }
                q = JsonScan.skipSpace(b, q + 1, end);
            }
        }
        q = JsonScan.expect('}', b, q, end);
        rows.endRow();
        return q;
    }

    @Override
    public int binary(byte[] b, int p, int end) {
        return arrayReader().binary(b, p, end);
    }
}
