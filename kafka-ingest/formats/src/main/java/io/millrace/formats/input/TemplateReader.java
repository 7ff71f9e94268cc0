package io.millrace.formats.input;

import io.millrace.formats.layout.ByteOrderMark;
import io.millrace.formats.layout.Delimiter;
import io.millrace.formats.layout.EscapingRule;
import io.millrace.formats.layout.RuleScanner;
import io.millrace.formats.layout.TemplateLayout;
import io.millrace.formats.layout.TextTemplate;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.Schema;
import java.util.List;

/** Template and TemplateIgnoreSpaces. */
final class TemplateReader extends RowReader {
    private final TemplateLayout layout;
    private final List<TextTemplate.Slot> slots;
    private final RuleScanner.Stop[] stops;
    private final Delimiter afterData;
    private final boolean[] present;

    TemplateReader(Schema schema, FormatSettings settings, boolean ignoresSpaces) {
        super(schema, settings);
        this.layout = TemplateLayout.of(schema, settings, ignoresSpaces);
        this.slots = layout.row().slots();
        this.afterData = layout.result().slots().get(layout.dataSlot()).after();
        this.present = new boolean[schema.size()];
        this.stops = slots.stream().map(TemplateReader::stop).toArray(RuleScanner.Stop[]::new);
        if (slots.getLast().after().isEmpty()) {
            stops[stops.length - 1] = new RuleScanner.Stop(layout.betweenRows(), afterData);
        }
        if (layout.hasExtraRows()) {
            throw TextTemplate.invalid("${totals}, ${min} and ${max} cannot be read");
        }
        if (layout.slots().anyMatch(slot -> slot.rule() == EscapingRule.XML)) {
            throw TextTemplate.invalid("the escaping rule XML cannot be read");
        }
        for (TextTemplate.Slot slot : slots) {
            if (slot.index() >= 0) {
                if (present[slot.index()]) {
                    throw TextTemplate.invalid("the column " + schema.field(slot.index()).name() + " is read twice");
                }
                present[slot.index()] = true;
            }
        }
    }

    private static RuleScanner.Stop stop(TextTemplate.Slot slot) {
        return new RuleScanner.Stop(slot.after(), Delimiter.EMPTY);
    }

    @Override
    int prefix(byte[] b, int p, int end) {
        return skipResult(0, layout.dataSlot(), b,
                layout.result().start().expect(b, ByteOrderMark.skip(b, p, end), end), end);
    }

    private int skipResult(int fromSlot, int endSlotExclusive, byte[] b, int p, int end) {
        int q = p;
        for (int i = fromSlot; i < endSlotExclusive; i++) {
            TextTemplate.Slot slot = layout.result().slots().get(i);
            q = slot.after()
                    .expect(b, slot.rule() == EscapingRule.NONE ? q
                            : fields.rules.skip(slot.rule(), stop(slot), b, q, end), end);
        }
        return q;
    }

    @Override
    int row(byte[] b, int p, int end, long rowNumber) {
        if (p == end || isSuffix(b, p, end)) {
            at = p;
            return mayContinue ? end : NO_ROW;
        }
        int q = layout.row().start().expect(b, rowNumber == 0 ? p : layout.betweenRows().expect(b, p, end), end);
        for (int i = 0; i < stops.length; i++) {
            TextTemplate.Slot slot = slots.get(i);
            try {
                q = slot.index() < 0 ? fields.rules.skip(slot.rule(), stops[i], b, q, end)
                        : fields.byRule(slot.index(), slot.rule(), stops[i], b, q, end);
                q = i + 1 < stops.length ? slot.after().expect(b, q, end) : slot.after().expectRowEnd(b, q, end);
            } catch (ParseFailure e) {
                throw slot.index() < 0 ? e : fields.ofColumn(e, slot.index());
            }
        }
        if (q == p) {
            throw ParseFailure.expected("a row", b, p, end);
        }
        for (int i = 0; i < present.length; i++) {
            if (!present[i]) {
                fields.appendOmitted(i);
            }
        }
        return q;
    }

    /** Whether the rest of the input is the end of the result's template, with at most a line feed behind it. */
    private boolean isSuffix(byte[] b, int p, int end) {
        if (afterData.after(b, p, end) < 0) {
            return false;
        }
        try {
            int q = suffix(b, p, end);
            return q == end
                    || q + 1 == end && b[q] == '\n' && (q > p || slots.size() > 1 || !layout.row().start().isEmpty());
        } catch (ParseFailure e) {
            return false; // it only begins like the end, so it is read as a row
        }
    }

    @Override
    int suffix(byte[] b, int p, int end) {
        return skipResult(layout.dataSlot(), layout.result().slots().size(), b, p, end);
    }

    @Override
    boolean canResync() {
        return !slots.getLast().after().or(layout.betweenRows()).isEmpty();
    }

    @Override
    int resync(byte[] b, int rowStart, int p, int end) {
        return slots.getLast().after().resync(layout.betweenRows(), b, rowStart, p, end);
    }

    @Override
    boolean namesEveryRow() {
        return true;
    }
}
