package io.millrace.values.type.wide;

import io.millrace.values.column.Column;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FixedWidthWriter;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;

/** Decimal digits. JSON quotes them when it quotes 64-bit integers. */
final class WideIntegerWriter extends FixedWidthWriter {
    private final WideIntegerType type;
    private final WideValue value;
    private final boolean isQuotedInJson;

    WideIntegerWriter(WideIntegerType type, FormatSettings settings) {
        super(type.shape());
        this.type = type;
        this.value = new WideValue(type.widthBytes());
        this.isQuotedInJson = settings.isOn(FormatSetting.OUTPUT_FORMAT_JSON_QUOTE_64BIT_INTEGERS);
    }

    @Override
    public void text(Column c, int row, ByteSink out) {
        value.load(c, row, type.isSigned());
        if (type.isSigned() && value.hasSignBit()) {
            out.put('-');
            value.negate();
        }
        digits(out);
    }

    private void digits(ByteSink out) {
        long lastNine = value.divide(1_000_000_000);
        if (value.bitCount() == 0) {
            out.putLong(lastNine);
        } else {
            digits(out);
            out.putPadded(lastNine, 9);
        }
    }

    @Override
    public void json(Column c, int row, ByteSink out) {
        if (isQuotedInJson) {
            out.put('"');
        }
        text(c, row, out);
        if (isQuotedInJson) {
            out.put('"');
        }
    }
}
