package io.millrace.formats.layout;

import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The {@code format_template_*} settings.
 *
 * @param dataSlot where the rows are among the slots of {@code result}
 */
public record TemplateLayout(TextTemplate result, int dataSlot, TextTemplate row, Delimiter betweenRows) {
    /** What the result's template can name. */
    public enum ResultPart {
        DATA, TOTALS, MIN, MAX, ROWS, ROWS_BEFORE_LIMIT, TIME, ROWS_READ, BYTES_READ;

        /** Whether the row's template writes it. */
        boolean isRows() {
            return this == DATA || this == TOTALS || this == MIN || this == MAX;
        }
    }

    public static final List<ResultPart> PARTS = List.of(ResultPart.values());

    public static TemplateLayout of(Schema schema, FormatSettings settings, boolean ignoresSpaces) {
        TextTemplate row = TextTemplate.parse(
                text(settings, FormatSetting.FORMAT_TEMPLATE_ROW, FormatSetting.FORMAT_TEMPLATE_ROW_FORMAT),
                schema.names(), ignoresSpaces);
        if (row.slots().stream().allMatch(slot -> slot.index() < 0)) {
            throw TextTemplate
                    .invalid("the row names no column. Set format_template_row_format or format_template_row");
        }
        for (TextTemplate.Slot slot : row.slots()) {
            if (slot.index() >= 0 && slot.rule() == EscapingRule.NONE) {
                throw TextTemplate.invalid("the column " + schema.field(slot.index()).name() + " has no escaping rule");
            }
        }
        String text = text(settings, FormatSetting.FORMAT_TEMPLATE_RESULTSET,
                FormatSetting.FORMAT_TEMPLATE_RESULTSET_FORMAT);
        TextTemplate result = TextTemplate.parse(text.isEmpty() ? "${data}" : text,
                PARTS.stream().map(part -> part.name().toLowerCase(Locale.ROOT)).toList(), ignoresSpaces);
        List<TextTemplate.Slot> named = result.slots().stream().filter(slot -> slot.index() >= 0).toList();
        if (named.isEmpty() || !isData(named.getFirst()) || named.stream().filter(TemplateLayout::isData).count() > 1) {
            throw TextTemplate.invalid("the result needs ${data} once, before its other names");
        }
        if (named.stream().anyMatch(slot -> PARTS.get(slot.index()).isRows() != (slot.rule() == EscapingRule.NONE))) {
            throw TextTemplate.invalid(
                    "${data}, ${totals}, ${min} and ${max} take no escaping rule, and the other names of the result need one");
        }
        return new TemplateLayout(result, result.slots().indexOf(named.getFirst()), row,
                new Delimiter(settings.text(FormatSetting.FORMAT_TEMPLATE_ROWS_BETWEEN_DELIMITER), ignoresSpaces));
    }

    private static boolean isData(TextTemplate.Slot slot) {
        return PARTS.get(slot.index()) == ResultPart.DATA;
    }

    private static String text(FormatSettings settings, FormatSetting file, FormatSetting inline) {
        if (settings.text(file).isEmpty()) {
            return settings.text(inline);
        }
        if (!settings.text(inline).isEmpty()) {
            throw TextTemplate
                    .invalid("set either " + file.settingName() + " or " + inline.settingName() + ", not both");
        }
        return settings.schemas().readFile(settings.text(file));
    }

    /** Whether the result names totals or extremes, which only the answer to a query has. */
    public boolean hasExtraRows() {
        return result.slots()
                .stream()
                .anyMatch(slot -> slot.index() >= 0 && !isData(slot) && PARTS.get(slot.index()).isRows());
    }

    /** The slots of both templates. */
    public Stream<TextTemplate.Slot> slots() {
        return Stream.concat(result.slots().stream(), row.slots().stream());
    }
}
