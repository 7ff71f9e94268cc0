package io.millrace.values.type.decimal;

import io.millrace.values.column.Cells;
import io.millrace.values.column.Column;
import io.millrace.values.column.WideIntegers;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FixedWidthWriter;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;

/** Decimal without trailing zeros, unless a setting wants them. */
final class DecimalWriter extends FixedWidthWriter {
    private final DecimalType type;
    private final boolean trailingZeros;
    private final boolean quoteInJson;

    DecimalWriter(DecimalType type, FormatSettings settings) {
        super(type.shape());
        this.type = type;
        this.trailingZeros = settings.isOn(FormatSetting.OUTPUT_FORMAT_DECIMAL_TRAILING_ZEROS);
        this.quoteInJson = settings.isOn(FormatSetting.OUTPUT_FORMAT_JSON_QUOTE_DECIMALS);
    }

    @Override
    public void text(Column c, int row, ByteSink out) {
        if (type.widthBytes() > 8) {
            digits(WideIntegers.at(c, row).toString(), out);
            return;
        }
        out.putDecimal(Cells.integer(c, row, true), type.scale(), trailingZeros);
    }

    private void digits(String unscaled, ByteSink out) {
        int scale = type.scale();
        int sign = unscaled.charAt(0) == '-' ? 1 : 0;
        String all = unscaled.length() - sign > scale
                ? unscaled.substring(sign)
                : "0".repeat(scale + 1 - (unscaled.length() - sign)) + unscaled.substring(sign);
        int end = all.length();
        if (!trailingZeros) {
            while (end > all.length() - scale && all.charAt(end - 1) == '0') {
                end--;
            }
        }
        if (sign == 1) {
            out.put('-');
        }
        int point = all.length() - scale;
        out.put(all.substring(0, point));
        if (end > point) {
            out.put('.');
            out.put(all.substring(point, end));
        }
    }

    @Override
    public void json(Column c, int row, ByteSink out) {
        if (quoteInJson) {
            out.put('"');
        }
        text(c, row, out);
        if (quoteInJson) {
            out.put('"');
        }
    }
}
