package io.millrace.formats.input;

import io.millrace.formats.layout.CustomLayout;
import io.millrace.formats.layout.Delimiter;
import io.millrace.formats.layout.EscapingRule;
import io.millrace.formats.layout.HeaderLines;
import io.millrace.formats.layout.RuleScanner;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.Schema;
import java.util.List;

/** CustomSeparated and CustomSeparatedIgnoreSpaces, with and without header. */
final class CustomReader extends HeaderedReader {
    private final CustomLayout layout;
    private final EscapingRule rule;
    private final Delimiter rowEnd;
    private final RuleScanner.Stop stop;
    private final boolean variable;
    private final boolean skipsLastLines;

    CustomReader(Schema schema, FormatSettings settings, boolean ignoresSpaces, HeaderLines header) {
        super(schema, settings, header, settings.isOn(FormatSetting.INPUT_FORMAT_CUSTOM_DETECT_HEADER));
        this.layout = CustomLayout.of(settings, ignoresSpaces);
        this.rule = layout.rule().requireReadable();
        this.rowEnd = layout.afterRow().or(layout.betweenRows());
        this.stop = new RuleScanner.Stop(layout.betweenFields(), rowEnd);
        this.variable = settings.isOn(FormatSetting.INPUT_FORMAT_CUSTOM_ALLOW_VARIABLE_NUMBER_OF_COLUMNS);
        this.skipsLastLines = settings.isOn(FormatSetting.INPUT_FORMAT_CUSTOM_SKIP_TRAILING_EMPTY_LINES);
    }

    @Override
    int start(byte[] b, int p, int end) {
        return layout.beforeResult().expect(b, super.start(b, p, end), end);
    }

    @Override
    int headerLine(byte[] b, int p, int end, List<String> into) {
        try {
            int q = fields.rules.text(rule, stop, b, layout.beforeRow().expect(b, p, end), end, into);
            while (hasField(b, q, end)) {
                q = fields.rules.text(rule, stop, b, between(b, q, end), end, into);
            }
            q = layout.afterRow().expectRowEnd(b, q, end);
            return Math.max(q, layout.betweenRows().after(b, q, end));
        } catch (ParseFailure e) {
            if (hasHeader) {
                throw e.inHeader();
            }
            into.clear(); // not a line of names, so it is read as a row
            return p;
        }
    }

    private boolean hasField(byte[] b, int p, int end) {
        return !rowEnd.startsAt(b, p, end) && layout.betweenFields().after(b, p, end) > p;
    }

    @Override
    int row(byte[] b, int p, int end, long rowNumber) {
        int last = layout.afterResult().after(b, p, end);
        while (skipsLastLines && last >= 0 && last < end && (b[last] == '\n' || b[last] == '\r')) {
            last++;
        }
        if (last == end || p == end) {
            at = p;
            return mayContinue ? end : NO_ROW;
        }
        int q = super.row(b, p, end, rowNumber);
        if (q == p) {
            throw ParseFailure.expected("a row", b, p, end);
        }
        return q;
    }

    @Override
    int rowStart(byte[] b, int p, int end, long rowNumber) {
        return layout.beforeRow().expect(b, rowNumber == 0 ? p : layout.betweenRows().expect(b, p, end), end);
    }

    @Override
    int between(byte[] b, int p, int end) {
        return layout.betweenFields().expect(b, p, end);
    }

    @Override
    boolean endsEarly(byte[] b, int p, int end) {
        return variable && (p >= end || rowEnd.startsAt(b, p, end));
    }

    @Override
    int field(int column, boolean last, byte[] b, int p, int end) {
        return fields.byRule(column, rule, stop, b, p, end);
    }

    @Override
    int skipField(byte[] b, int p, int end) {
        return fields.rules.skip(rule, stop, b, p, end);
    }

    @Override
    int rowEnd(byte[] b, int p, int end, long rowNumber) {
        int q = p;
        while (variable && hasField(b, q, end)) {
            q = skipField(b, between(b, q, end), end);
        }
        return layout.afterRow().expectRowEnd(b, q, end);
    }

    @Override
    int suffix(byte[] b, int p, int end) {
        return layout.afterResult().expect(b, p, end);
    }

    @Override
    boolean canResync() {
        return !rowEnd.isEmpty();
    }

    @Override
    int resync(byte[] b, int rowStart, int p, int end) {
        return layout.afterRow().resync(layout.betweenRows(), b, rowStart, p, end);
    }

    @Override
    boolean namesEveryRow() {
        return true;
    }
}
