package io.millrace.formats.infer;

import io.millrace.formats.layout.EscapingRule;
import io.millrace.formats.layout.Lines;
import io.millrace.values.text.FieldText;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import java.nio.charset.StandardCharsets;

/** Finds the columns of TSKV. Stateless. */
final class TskvSampler {
    private TskvSampler() {}

    static FoundColumns sample(Sample in, FormatSettings settings) {
        FoundColumns columns = new FoundColumns(settings, FoundColumns.Notation.TEXT);
        FieldText text = new FieldText(settings);
        FieldGuesser guesser = new FieldGuesser(settings);
        boolean allowsCrLf = settings.isOn(FormatSetting.INPUT_FORMAT_TSV_CRLF_END_OF_LINE);
        in.skipByteOrderMark();
        while (!in.isAtEnd() && in.hasRoom(settings)) {
            int end = allowsCrLf ? Lines.beforeCrLf(in.bytes, in.at, in.end, true) : in.end;
            do {
                int from = in.at;
                in.at = text.escaped(in.bytes, from, end);
                int sign = equalsSign(in.bytes, from, in.at);
                if (sign < in.at) {
                    text.escaped(in.bytes, from, sign);
                    columns.add(new String(text.source, text.from, text.length, StandardCharsets.UTF_8),
                            guesser.of(EscapingRule.ESCAPED, in.bytes, sign + 1, in.at));
                } else if (from < in.at && !in.text(from, in.at).equals("tskv")) {
                    throw in.incorrect("The field '" + ParseFailure.shown(in.bytes, from, in.at, 80) + "' has no '='");
                }
            } while (in.skip('\t'));
            in.at = Lines.skip(in.bytes, in.at, in.end, 1);
            in.rowCount++;
        }
        return columns;
    }

    private static int equalsSign(byte[] b, int from, int end) {
        int p = from;
        while (p < end && b[p] != '=') {
            p += b[p] == '\\' ? 2 : 1;
        }
        return Math.min(p, end);
    }
}
