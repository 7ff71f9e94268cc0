package io.millrace.values.type.map;

import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.TextEscapes;
import io.millrace.values.text.ValueWriter;
import org.jspecify.annotations.Nullable;

/** Maps in braces. In JSON every key is a string. */
final class MapWriter extends ValueWriter {
    private final MapType type;
    private final FormatSettings settings;
    private final ValueWriter key;
    private final ValueWriter value;
    private final boolean isJsonArray;
    private final boolean escapeSlash;
    private final boolean validUtf8;
    private final ByteSink scratch = new ByteSink(64);
    /** Made on first use, or each level of a nested map would double the writers. */
    private @Nullable ValueWriter array;

    MapWriter(MapType type, FormatSettings settings) {
        this.type = type;
        this.settings = settings;
        this.key = type.key().newWriter(settings);
        this.value = type.value().newWriter(settings);
        this.isJsonArray = settings.isOn(FormatSetting.OUTPUT_FORMAT_JSON_MAP_AS_ARRAY_OF_TUPLES);
        this.escapeSlash = settings.isOn(FormatSetting.OUTPUT_FORMAT_JSON_ESCAPE_FORWARD_SLASHES);
        this.validUtf8 = settings.isOn(FormatSetting.OUTPUT_FORMAT_JSON_VALIDATE_UTF8);
    }

    @Override
    public void text(Column c, int row, ByteSink out) {
        ArrayColumn map = (ArrayColumn) c;
        out.put('{');
        for (int e = map.startAt(row); e < map.endAt(row); e++) {
            if (e > map.startAt(row)) {
                out.put(',');
            }
            key.quoted(keys(map), e, out);
            out.put(':');
            value.quoted(values(map), e, out);
        }
        out.put('}');
    }

    @Override
    public void csv(Column c, int row, ByteSink out) {
        scratch.clear();
        text(c, row, scratch);
        TextEscapes.csv(scratch.array(), 0, scratch.length(), out);
    }

    @Override
    public void json(Column c, int row, ByteSink out) {
        ArrayColumn map = (ArrayColumn) c;
        if (isJsonArray) {
            arrayWriter().json(c, row, out);
            return;
        }
        out.put('{');
        for (int e = map.startAt(row); e < map.endAt(row); e++) {
            if (e > map.startAt(row)) {
                out.put(',');
            }
            jsonKey(map, e, out);
            value.json(values(map), e, out);
        }
        out.put('}');
    }

    @Override
    public void prettyJson(Column c, int row, int indent, ByteSink out) {
        ArrayColumn map = (ArrayColumn) c;
        if (isJsonArray) {
            arrayWriter().prettyJson(c, row, indent, out);
            return;
        }
        out.put('{');
        for (int e = map.startAt(row); e < map.endAt(row); e++) {
            if (e > map.startAt(row)) {
                out.put(',');
            }
            out.put('\n');
            out.repeat("\t", indent + 1);
            jsonKey(map, e, out);
            out.put(' ');
            value.prettyJson(values(map), e, indent + 1, out);
        }
        if (map.lengthAt(row) > 0) {
            out.put('\n');
            out.repeat("\t", indent);
        }
        out.put('}');
    }

    @Override
    public void xml(Column c, int row, ByteSink out) {
        ArrayColumn map = (ArrayColumn) c;
        out.put("<map>");
        for (int e = map.startAt(row); e < map.endAt(row); e++) {
            out.put("<elem><key>");
            key.xml(keys(map), e, out);
            out.put("</key><value>");
            value.xml(values(map), e, out);
            out.put("</value></elem>");
        }
        out.put("</map>");
    }

    @Override
    public void binary(Column c, int row, ByteSink out) {
        arrayWriter().binary(c, row, out);
    }

    private void jsonKey(ArrayColumn map, int entry, ByteSink out) {
        scratch.clear();
        key.text(keys(map), entry, scratch);
        TextEscapes.json(scratch.array(), 0, scratch.length(), escapeSlash, validUtf8, out);
        out.put(':');
    }

    private ValueWriter arrayWriter() {
        if (array == null) {
            array = type.asJsonArray().newWriter(settings);
        }
        return array;
    }

    private static Column keys(ArrayColumn map) {
        return ((TupleColumn) map.elements()).elements().get(0);
    }

    private static Column values(ArrayColumn map) {
        return ((TupleColumn) map.elements()).elements().get(1);
    }
}
