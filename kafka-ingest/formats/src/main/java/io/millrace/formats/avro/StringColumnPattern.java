package io.millrace.formats.avro;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** {@code output_format_avro_string_column_pattern}, with a limit on backtracking. */
final class StringColumnPattern {
    private static final FormatSetting SETTING = FormatSetting.OUTPUT_FORMAT_AVRO_STRING_COLUMN_PATTERN;
    private static final int MAX_READS = 10_000_000;

    private final Pattern pattern;
    private int readCount;

    StringColumnPattern(FormatSettings settings) {
        try {
            this.pattern = Pattern.compile(settings.text(SETTING));
        } catch (PatternSyntaxException e) {
            throw unusable(e.getDescription());
        }
    }

    boolean isFoundIn(String name) {
        return pattern.matcher(new CharSequence() {
            @Override
            public char charAt(int index) {
                if (++readCount > MAX_READS) {
                    throw unusable("it takes too long for the column " + name);
                }
                return name.charAt(index);
            }

            @Override
            public int length() {
                return name.length();
            }

            @Override
            public CharSequence subSequence(int start, int end) {
                return name.substring(start, end);
            }

            @Override
            public String toString() {
                return name;
            }
        }).find();
    }

    private static UserException unusable(String why) {
        return new UserException(ErrorCode.CANNOT_COMPILE_REGEXP, "Cannot use " + SETTING.settingName() + ": " + why);
    }
}
