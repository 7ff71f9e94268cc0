package io.millrace.formats.spreadsheet;

import io.millrace.formats.infer.ColumnRules;
import io.millrace.formats.infer.LosslessGuess;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Field;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Chooses types and a sorting key for a table that is to hold a file. */
final class NewTable {
    private static final int MAX_DECIMAL_DIGITS = 38;

    private NewTable() {}

    /** FLOAT stands for all numbers, and TIME for all dates. */
    static ColumnRole role(ColumnSurvey survey) {
        long valueCount = survey.numbers.count + survey.dates.count + survey.boolCount + survey.nested.count;
        if (survey.textCount > 0 || valueCount == 0) {
            return ColumnRole.TEXT;
        } else if (survey.numbers.count == valueCount) {
            return survey.numbers.loss().isEmpty() ? ColumnRole.FLOAT : ColumnRole.TEXT;
        } else if (survey.dates.count == valueCount) {
            return ColumnRole.TIME;
        } else if (survey.boolCount == valueCount) {
            // NO alone may be Norway.
            return !survey.hasOtherBoolWords || survey.hasTrue && survey.hasFalse ? ColumnRole.BOOL : ColumnRole.TEXT;
        }
        return survey.nested.count == valueCount && survey.nothing == null ? ColumnRole.OTHER : ColumnRole.TEXT;
    }

    static Field column(ColumnSurvey survey, long rowCount, boolean hasDecimalComma, boolean areSerialDates,
            FileFindings findings) {
        ColumnRole role = role(survey);
        NumberSurvey.Digits digits = survey.numbers.digits(hasDecimalComma);
        String type = switch (role) {
            case INTEGER, FLOAT, DECIMAL -> areSerialDates ? digits.scale > 0 ? "DateTime64(0)" : "Date32"
                    : numberType(survey, digits);
            case DATE, TIME -> timeType(survey.dates);
            case BOOL -> "Bool";
            case OTHER -> survey.nested.type();
            case TEXT -> "String";
        };
        boolean hasMissing = survey.filledCount < rowCount || survey.nothing != null
                || survey.notFinite != null && !type.equals("Float64");
        if (type.equals("String")) {
            explainText(survey, findings);
            type = survey.isRepetitive() ? "LowCardinality(String)" : type;
        } else if (hasMissing && ColumnRules.needsNullForMissing(DataTypes.parse(type))) {
            type = "Nullable(" + type + ")";
        }
        return new Field(survey.name, DataTypes.parse(type));
    }

    private static String numberType(ColumnSurvey survey, NumberSurvey.Digits digits) {
        if (!digits.hasFraction && survey.notFinite == null) {
            if (!survey.numbers.exceedsInt64) {
                return "Int64";
            }
            boolean areFloats = survey.numbers.unusual != null && digits.whole > MAX_DECIMAL_DIGITS;
            return areFloats && !survey.numbers.exceedsFloat64 ? "Float64" : "String";
        }
        boolean isLargeAmount = digits.significant > LosslessGuess.EXACT_FLOAT_DIGITS && digits.whole > 12;
        if ((survey.numbers.exceedsFloat64 || isLargeAmount) && survey.notFinite == null
                && digits.whole + digits.scale <= MAX_DECIMAL_DIGITS) {
            return "Decimal(" + MAX_DECIMAL_DIGITS + ", " + digits.scale + ")";
        }
        return survey.numbers.exceedsFloat64 ? "String" : "Float64";
    }

    private static String timeType(DateSurvey dates) {
        if (!LosslessGuess.holdsYear(dates.leastYear, dates.fractionDigits)
                || !LosslessGuess.holdsYear(dates.mostYear, dates.fractionDigits)) {
            return "String";
        }
        boolean isNarrow = dates.fitNarrowTypes() && dates.shortYear == null;
        if (!dates.hasTime) {
            return isNarrow ? "Date" : "Date32";
        }
        return isNarrow && dates.fractionDigits == 0 ? "DateTime"
                : "DateTime64(" + Math.ceilDiv(dates.fractionDigits, 3) * 3 + ")";
    }

    private static void explainText(ColumnSurvey survey, FileFindings findings) {
        long mostValues = Math.max(survey.numbers.count, survey.dates.count);
        Excerpt value = survey.numbers.count > survey.dates.count ? survey.numbers.first : survey.dates.first;
        String why = null;
        if (survey.text != null && mostValues > survey.textCount) {
            why = survey.text.says("is no " + (survey.numbers.count == mostValues ? "number" : "date"));
        } else if (survey.text == null && value != null) {
            why = survey.numbers.loss()
                    .orElse("No other type holds all values of column " + survey.name + ", such as " + value.shown());
        }
        if (why != null) {
            findings.add("text", survey.name, why + ", so the column is a String, with its cells as they stand");
        }
    }

    /** The first time that is never missing, since most queries ask for a range of time; else an identifier. */
    static Optional<String> sortingKey(List<Field> columns) {
        List<Field> filled = columns.stream().filter(column -> !column.type().isNullable()).toList();
        return Stream
                .concat(filled.stream().filter(column -> ColumnRole.of(column.type()).isTime()),
                        filled.stream()
                                .filter(column -> ColumnRules.isKeyName(column.name())
                                        && Set.of(ColumnRole.INTEGER, ColumnRole.TEXT)
                                                .contains(ColumnRole.of(column.type()))))
                .map(Field::name)
                .findFirst();
    }
}
