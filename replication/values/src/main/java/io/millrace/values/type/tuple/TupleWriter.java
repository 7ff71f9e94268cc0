package io.millrace.values.type.tuple;

import io.millrace.values.column.Column;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.TextEscapes;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.string.StringType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Tuples: in parentheses as text, arrays or objects in JSON, and in CSV a field for each element. */
public final class TupleWriter extends ValueWriter {
    private final List<ValueWriter> elements;
    private final byte[] csvDelimiter;
    private final boolean splitsCsv;
    /** The names as JSON strings; empty if the tuple is written as an array. */
    private final List<byte[]> keys = new ArrayList<>();
    private final boolean skipsNulls;
    private final boolean isTextJson;
    private final ByteSink scratch = new ByteSink(64);

    TupleWriter(TupleType type, FormatSettings settings) {
        this.elements = type.elements().stream().map(e -> e.newWriter(settings)).toList();
        if (settings.isOn(FormatSetting.OUTPUT_FORMAT_JSON_NAMED_TUPLES_AS_OBJECTS)) {
            for (String name : type.names()) {
                scratch.clear();
                StringType.STRING.newWriter(settings).json(ColumnShapes.string(name), 0, scratch);
                keys.add(scratch.copyBytes());
            }
        }
        this.skipsNulls = !keys.isEmpty()
                && settings.isOn(FormatSetting.OUTPUT_FORMAT_JSON_SKIP_NULL_VALUE_IN_NAMED_TUPLES);
        this.isTextJson = type.hasNames() && settings.isPretty()
                && settings.isOn(FormatSetting.OUTPUT_FORMAT_PRETTY_NAMED_TUPLES_AS_JSON);
        this.splitsCsv = settings.isOn(FormatSetting.OUTPUT_FORMAT_CSV_SERIALIZE_TUPLE_INTO_SEPARATE_COLUMNS);
        this.csvDelimiter = settings.text(FormatSetting.FORMAT_CSV_DELIMITER).getBytes(StandardCharsets.UTF_8);
    }

    /** The fields that CSV has: a tuple's elements are fields of their own, {@code t.1} and so on. */
    public static List<Field> csvFields(List<Field> fields) {
        List<Field> out = new ArrayList<>();
        for (Field field : fields) {
            if (field.type() instanceof TupleType tuple && !tuple.elements().isEmpty()) {
                List<Field> elements = new ArrayList<>();
                for (DataType element : tuple.elements()) {
                    elements.add(new Field(field.name() + "." + tuple.nameAt(elements.size()), element));
                }
                out.addAll(csvFields(elements));
            } else {
                out.add(field);
            }
        }
        return out;
    }

    @Override
    public void text(Column c, int row, ByteSink out) {
        if (isTextJson) {
            jsonCell(c, row, out);
            return;
        }
        List<Column> values = ((TupleColumn) c).elements();
        out.put('(');
        for (int i = 0; i < elements.size(); i++) {
            if (i > 0) {
                out.put(',');
            }
            elements.get(i).quoted(values.get(i), row, out);
        }
        out.put(')');
    }

    /** JSON for a cell of a Pretty table: indented by spaces, with the last bracket at the left edge. */
    private void jsonCell(Column c, int row, ByteSink out) {
        scratch.clear();
        prettyJson(c, row, 1, scratch);
        byte[] json = scratch.array();
        int last = scratch.length() - 1;
        for (int i = 0; i < last - 1; i++) {
            out.put(json[i] == '\t' ? ' ' : json[i]);
        }
        out.put(json[last]);
    }

    @Override
    public void csv(Column c, int row, ByteSink out) {
        if (!splitsCsv) {
            scratch.clear();
            text(c, row, scratch);
            TextEscapes.csv(scratch.array(), 0, scratch.length(), out);
            return;
        }
        List<Column> values = ((TupleColumn) c).elements();
        for (int i = 0; i < elements.size(); i++) {
            if (i > 0) {
                out.put(csvDelimiter);
            }
            elements.get(i).csv(values.get(i), row, out);
        }
    }

    @Override
    public void json(Column c, int row, ByteSink out) {
        List<Column> values = ((TupleColumn) c).elements();
        out.put(keys.isEmpty() ? '[' : '{');
        boolean first = true;
        for (int i = 0; i < elements.size(); i++) {
            if (skipsNulls && values.get(i).isNull(row)) {
                continue;
            }
            if (!first) {
                out.put(',');
            }
            first = false;
            if (!keys.isEmpty()) {
                out.put(keys.get(i));
                out.put(':');
            }
            elements.get(i).json(values.get(i), row, out);
        }
        out.put(keys.isEmpty() ? ']' : '}');
    }

    @Override
    public void prettyJson(Column c, int row, int indent, ByteSink out) {
        List<Column> values = ((TupleColumn) c).elements();
        out.put(keys.isEmpty() ? "[\n" : "{\n");
        boolean first = true;
        for (int i = 0; i < elements.size(); i++) {
            if (skipsNulls && values.get(i).isNull(row)) {
                continue;
            }
            if (!first) {
                out.put(",\n");
            }
            first = false;
            out.repeat("\t", indent + 1);
            if (!keys.isEmpty()) {
                out.put(keys.get(i));
                out.put(": ");
            }
            elements.get(i).prettyJson(values.get(i), row, indent + 1, out);
        }
        out.put('\n');
        out.repeat("\t", indent);
        out.put(keys.isEmpty() ? ']' : '}');
    }

    @Override
    public void xml(Column c, int row, ByteSink out) {
        List<Column> values = ((TupleColumn) c).elements();
        out.put("<tuple>");
        for (int i = 0; i < elements.size(); i++) {
            out.put("<elem>");
            elements.get(i).xml(values.get(i), row, out);
            out.put("</elem>");
        }
        out.put("</tuple>");
    }

    @Override
    public void binary(Column c, int row, ByteSink out) {
        List<Column> values = ((TupleColumn) c).elements();
        for (int i = 0; i < elements.size(); i++) {
            elements.get(i).binary(values.get(i), row, out);
        }
    }
}
