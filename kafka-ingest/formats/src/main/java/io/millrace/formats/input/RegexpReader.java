package io.millrace.formats.input;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import io.millrace.formats.layout.ByteOrderMark;
import io.millrace.formats.layout.EscapingRule;
import io.millrace.formats.layout.Lines;
import io.millrace.formats.layout.RuleScanner;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.LinearPatterns;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ValueReader;
import io.millrace.values.type.Schema;
import java.util.Arrays;

/** Regexp: each line is a row, each group a column. RE2 needs linear time, so no message can stall a consumer. */
final class RegexpReader extends RowReader {
    private final Matcher matcher;
    private final EscapingRule rule;
    private final boolean skipsUnmatched;

    RegexpReader(Schema schema, FormatSettings settings) {
        super(schema, settings);
        this.matcher = compile(settings.text(FormatSetting.FORMAT_REGEXP)).matcher(new byte[0]);
        this.rule = EscapingRule.named(settings.text(FormatSetting.FORMAT_REGEXP_ESCAPING_RULE)).requireReadable();
        this.skipsUnmatched = settings.isOn(FormatSetting.FORMAT_REGEXP_SKIP_UNMATCHED);
        if (matcher.groupCount() != schema.size()) {
            throw new UserException(ErrorCode.INCORRECT_DATA, "format_regexp has " + matcher.groupCount()
                    + " groups, but there are " + schema.size() + " columns");
        }
    }

    private static Pattern compile(String text) {
        if (text.isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The format Regexp needs the setting format_regexp");
        }
        return LinearPatterns.compile(text, "format_regexp", ErrorCode.BAD_ARGUMENTS);
    }

    @Override
    int prefix(byte[] b, int p, int end) {
        return ByteOrderMark.skip(b, p, end);
    }

    @Override
    int row(byte[] b, int p, int end, long rowNumber) {
        if (p >= end) {
            at = p;
            return NO_ROW;
        }
        int lineEnd = Lines.indexOfEnd(b, p, end);
        if (lineEnd == end && mayContinue) {
            return end;
        }
        int last = lineEnd > p && b[lineEnd - 1] == '\r' ? lineEnd - 1 : lineEnd;
        if (matcher.reset(Arrays.copyOfRange(b, p, last)).matches()) {
            for (int i = 0; i < fields.size(); i++) {
                group(i, b, p);
            }
        } else if (!skipsUnmatched) {
            throw new ParseFailure(ErrorCode.INCORRECT_DATA,
                    "The line '" + ParseFailure.shown(b, p, last, 160) + "' does not match format_regexp", p);
        }
        return Math.min(end, lineEnd + 1);
    }

    private void group(int column, byte[] b, int lineStart) {
        int from = lineStart + matcher.start(column + 1);
        int end = lineStart + matcher.end(column + 1);
        if (from < lineStart) {
            fields.appendOmitted(column);
            return;
        }
        ValueReader reader = fields.get(column);
        if (from == end && !HeaderedReader.holdsText(schema.field(column).type())) {
            fields.appendOmitted(column);
            return;
        }
        try {
            int q = fields.byRule(column, rule, RuleScanner.Stop.NONE, b, from, end);
            if (q < end && b[q] == '\t' && rule == EscapingRule.RAW) { // here a tab does not end the field
                fields.forget(column);
                reader.whole(b, from, end);
            } else if (q < end) {
                throw new ParseFailure(ErrorCode.UNEXPECTED_DATA_AFTER_PARSED_VALUE,
                        "Cannot parse '" + ParseFailure.shown(b, from, end, 160) + "' as " + reader.typeName(), q);
            }
        } catch (ParseFailure e) {
            throw fields.ofColumn(e, column);
        }
    }

    @Override
    int resync(byte[] b, int rowStart, int p, int end) {
        return Lines.skip(b, rowStart, end, 1);
    }

    @Override
    boolean namesEveryRow() {
        return true;
    }
}
