package io.millrace.values.type.number;

import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.DoubleColumn;
import io.millrace.values.column.FloatColumn;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FloatText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ValueWriter;

/** Integers and floats. */
final class NumberWriter extends ValueWriter {
    private final NumberType type;
    private final boolean quoteInJson;
    private final boolean quoteDenormals;

    NumberWriter(NumberType type, FormatSettings settings) {
        this.type = type;
        this.quoteInJson = type.widthBytes() == 8 && settings.isOn(type.isFloating()
                ? FormatSetting.OUTPUT_FORMAT_JSON_QUOTE_64BIT_FLOATS
                : FormatSetting.OUTPUT_FORMAT_JSON_QUOTE_64BIT_INTEGERS);
        this.quoteDenormals = settings.isOn(FormatSetting.OUTPUT_FORMAT_JSON_QUOTE_DENORMALS);
    }

    @Override
    public void text(Column c, int row, ByteSink out) {
        if (type == NumberType.FLOAT32) {
            FloatText.write(((FloatColumn) c).valueAt(row), out);
        } else if (type == NumberType.FLOAT64) {
            FloatText.write(((DoubleColumn) c).valueAt(row), out);
        } else if (type == NumberType.UINT64) {
            out.putUnsigned(Cells.integer(c, row, false));
        } else {
            out.putLong(Cells.integer(c, row, type.isSigned()));
        }
    }

    @Override
    public void json(Column c, int row, ByteSink out) {
        boolean quotes = quoteInJson;
        if (type.isFloating() && !Double.isFinite(Cells.floating(c, row))) {
            if (!quoteDenormals) {
                // Also here ClickHouse puts what is 64 bits wide in quotes.
                out.put(quoteInJson ? "\"null\"" : "null");
                return;
            }
            quotes = true;
        }
        if (quotes) {
            out.put('"');
        }
        text(c, row, out);
        if (quotes) {
            out.put('"');
        }
    }

    @Override
    public void binary(Column c, int row, ByteSink out) {
        if (type == NumberType.FLOAT32) {
            out.putLittleEndian(Float.floatToRawIntBits(((FloatColumn) c).valueAt(row)), 4);
        } else if (type == NumberType.FLOAT64) {
            out.putLittleEndian(Double.doubleToRawLongBits(((DoubleColumn) c).valueAt(row)), 8);
        } else {
            out.putLittleEndian(Cells.integer(c, row, true), type.widthBytes());
        }
    }
}
