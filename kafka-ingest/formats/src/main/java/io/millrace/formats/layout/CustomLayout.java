package io.millrace.formats.layout;

import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import java.util.function.Function;

/** The {@code format_custom_*} settings. */
public record CustomLayout(EscapingRule rule, Delimiter beforeResult, Delimiter beforeRow, Delimiter betweenFields,
        Delimiter afterRow, Delimiter betweenRows, Delimiter afterResult) {
    public static CustomLayout of(FormatSettings settings, boolean ignoresSpaces) {
        Function<FormatSetting, Delimiter> delimiter = setting -> new Delimiter(settings.text(setting), ignoresSpaces);
        return new CustomLayout(EscapingRule.named(settings.text(FormatSetting.FORMAT_CUSTOM_ESCAPING_RULE)),
                delimiter.apply(FormatSetting.FORMAT_CUSTOM_RESULT_BEFORE_DELIMITER),
                delimiter.apply(FormatSetting.FORMAT_CUSTOM_ROW_BEFORE_DELIMITER),
                delimiter.apply(FormatSetting.FORMAT_CUSTOM_FIELD_DELIMITER),
                delimiter.apply(FormatSetting.FORMAT_CUSTOM_ROW_AFTER_DELIMITER),
                delimiter.apply(FormatSetting.FORMAT_CUSTOM_ROW_BETWEEN_DELIMITER),
                delimiter.apply(FormatSetting.FORMAT_CUSTOM_RESULT_AFTER_DELIMITER));
    }
}
