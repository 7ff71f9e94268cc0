package io.millrace.formats.spreadsheet;

import io.millrace.values.type.Field;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.BoolType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.string.StringType;
import io.millrace.values.type.time.DateTime64Type;
import io.millrace.values.type.time.DateTimeType;
import io.millrace.values.type.time.TimeType;

/** How one column of the file is read, and into what. */
record ColumnReading(ColumnSurvey survey, Field field, boolean hasDecimalComma, DateSpelling.Order order,
        boolean areSerialDates) {
    /** @param rowCount of the file */
    static ColumnReading of(ColumnSurvey survey, long rowCount, FileSpellings spellings, FileFindings findings) {
        ColumnRole role = roleOf(survey);
        boolean isSerial = role != ColumnRole.TEXT && spellings.areSerialDates(survey);
        boolean isComma = (role.isNumber() || isSerial) && spellings.hasDecimalComma(survey);
        DateSpelling.Order order = role.isTime() ? spellings.dateOrder(survey) : DateSpelling.Order.DMY;
        Field field = survey.target != null ? survey.target
                : NewTable.column(survey, rowCount, isComma, isSerial, findings);
        ColumnReading reading = new ColumnReading(survey, field, isComma, order, isSerial);
        reading.reportLosses(rowCount, findings);
        return reading;
    }

    static ColumnRole roleOf(ColumnSurvey survey) {
        return survey.target == null ? NewTable.role(survey) : ColumnRole.of(survey.target.type());
    }

    ColumnRole role() {
        return ColumnRole.of(field.type());
    }

    private void reportLosses(long rowCount, FileFindings findings) {
        ColumnRole role = role();
        if (role == ColumnRole.TEXT || role == ColumnRole.OTHER) {
            return;
        }
        String instead = field.type().isNullable() ? "NULL" : "the column's default";
        if (survey.nothing != null) {
            findings.add("no value", FileFindings.counted(survey.nothingCount, "cell"),
                    survey.nothing.says("means no value, and becomes " + instead));
        }
        if (survey.notFinite != null && role != ColumnRole.FLOAT) {
            findings.add("no value", "NaN", survey.notFinite.says("means no value, and becomes " + instead));
        }
        if (survey.filledCount < rowCount && !field.type().isNullable()) {
            findings.add("no value", FileFindings.counted(rowCount - survey.filledCount, "empty cell"),
                    "Column " + field.name() + " cannot hold NULL, so they become its default");
        }
        int cutDigits = switch (TypeTraits.plain(field.type())) {
            case DecimalType decimal -> survey.numbers.digits(hasDecimalComma).scale - decimal.scale();
            case DateTime64Type time -> survey.dates.fractionDigits - time.precision();
            case DateTimeType _ -> survey.dates.fractionDigits;
            default -> 0;
        };
        if (cutDigits > 0) {
            findings.add("cut", FileFindings.counted(cutDigits, "digit"),
                    "Column " + field.name() + " has more digits after the point than " + field.type().text()
                            + " keeps");
        }
    }

    /** Whether the type's reader takes every filled cell as it stands. */
    boolean isPlain() {
        NumberSurvey numbers = survey.numbers;
        boolean arePlainNumbers = numbers.count == survey.filledCount && numbers.unusual == null && !hasDecimalComma;
        boolean arePlainDates = survey.dates.count == survey.filledCount && survey.dates.unusual == null;
        return switch (role()) {
            case TEXT -> true;
            case FLOAT -> arePlainNumbers && numbers.digits(false).whole < Math.log10(Float.MAX_VALUE);
            case DECIMAL -> arePlainNumbers;
            case INTEGER -> arePlainNumbers && !numbers.digits(false).hasFraction;
            case DATE -> arePlainDates && !survey.dates.hasTime;
            case TIME -> arePlainDates;
            case BOOL, OTHER -> false;
        };
    }

    /** Whether the survey shows that no cell can fail. */
    boolean isSure() {
        int wholeDigits = survey.numbers.digits(false).whole;
        return switch (TypeTraits.plain(field.type())) {
            case StringType _ -> true;
            case BoolType _ -> survey.boolCount + survey.nothingCount == survey.filledCount;
            case NumberType number when number.isFloating() -> isPlain();
            case NumberType number -> isPlain() && (number.isSigned() || !survey.numbers.hasNegative)
                    && wholeDigits <= (int) ((8 * number.widthBytes() - 1) * Math.log10(2));
            case DecimalType decimal -> isPlain() && wholeDigits <= decimal.precision() - decimal.scale();
            case TimeType _ -> isPlain() && survey.dates.fitNarrowTypes();
            default -> false;
        };
    }
}
