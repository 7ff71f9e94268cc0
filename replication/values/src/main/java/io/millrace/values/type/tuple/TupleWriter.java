package io.millrace.values.type.tuple;

import io.millrace.values.column.Column;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ValueWriter;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Tuples: in parentheses as text, arrays in JSON, and in CSV a field for each element. */
public final class TupleWriter extends ValueWriter {
    private final List<ValueWriter> elements;
    private final byte[] csvDelimiter;

    TupleWriter(List<ValueWriter> elements, FormatSettings settings) {
        this.elements = elements;
        this.csvDelimiter = settings.text(FormatSetting.FORMAT_CSV_DELIMITER).getBytes(StandardCharsets.UTF_8);
    }

    /** The fields that CSV has: a tuple's elements are fields of their own, {@code t.1} and so on. */
    public static List<Field> csvFields(List<Field> fields) {
        List<Field> out = new ArrayList<>();
        for (Field field : fields) {
            if (field.type() instanceof TupleType tuple && !tuple.elements().isEmpty()) {
                List<Field> elements = new ArrayList<>();
                for (DataType element : tuple.elements()) {
                    elements.add(new Field(field.name() + "." + (elements.size() + 1), element));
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

    @Override
    public void csv(Column c, int row, ByteSink out) {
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
        out.put('[');
        for (int i = 0; i < elements.size(); i++) {
            if (i > 0) {
                out.put(',');
            }
            elements.get(i).json(values.get(i), row, out);
        }
        out.put(']');
    }

    @Override
    public void prettyJson(Column c, int row, int indent, ByteSink out) {
        List<Column> values = ((TupleColumn) c).elements();
        out.put("[\n");
        for (int i = 0; i < elements.size(); i++) {
            if (i > 0) {
                out.put(",\n");
            }
            out.repeat("\t", indent + 1);
            elements.get(i).prettyJson(values.get(i), row, indent + 1, out);
        }
        out.put('\n');
        out.repeat("\t", indent);
        out.put(']');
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
