package io.millrace.formats.spreadsheet;

import io.millrace.formats.infer.LosslessGuess;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.ParseFailure;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.Set;

/** Finds a type for the objects and arrays of one key, which loses nothing of any of them. Owned by one thread. */
final class NestedSurvey {
    private enum Element {
        INTEGER, FRACTION, BOOL, STRING, OBJECT, OTHER
    }

    private final Set<Element> elements = EnumSet.noneOf(Element.class);
    private boolean hasNull;
    private boolean hasObject;
    private boolean hasArray;
    private boolean exceedsFloat64;
    long count;

    void add(byte[] b, int from, int to) {
        count++;
        hasObject |= b[from] == '{';
        hasArray |= b[from] == '[';
        int p = JsonScan.skipSpace(b, from + 1, to);
        try {
            while (b[from] == '[' && p < to - 1) {
                int after = JsonScan.skipValue(b, p, to, "", 100);
                addElement(b, p, after);
                p = JsonScan.skipSpace(b, JsonScan.skipSpace(b, after, to) + 1, to);
            }
        } catch (ParseFailure _) {
            elements.add(Element.OTHER); // such an array is kept as text
        }
    }

    private void addElement(byte[] b, int from, int to) {
        switch (b[from]) {
            case 'n' -> hasNull = true;
            case 't', 'f' -> elements.add(Element.BOOL);
            case '"' -> elements.add(Element.STRING);
            case '{' -> elements.add(Element.OBJECT);
            case '[' -> elements.add(Element.OTHER);
            default -> addNumber(b, from, to);
        }
    }

    private void addNumber(byte[] b, int from, int to) {
        int point = PlainCells.pointOfNumber(b, from, to);
        elements.add(point != to ? Element.FRACTION : to - from > 18 ? Element.OTHER : Element.INTEGER);
        if ((point < 0 || to - from > LosslessGuess.EXACT_FLOAT_DIGITS) && !exceedsFloat64) {
            String number = new String(b, from, to - from, StandardCharsets.US_ASCII);
            exceedsFloat64 = point < 0 ? LosslessGuess.isBeyondFloat64(number) : LosslessGuess.exceedsFloat64(number);
        }
    }

    String type() {
        if (hasObject) {
            return hasArray ? "String" : "JSON";
        }
        Set<Element> kinds = elements.equals(Set.of(Element.INTEGER, Element.FRACTION)) ? Set.of(Element.FRACTION)
                : elements.isEmpty() ? Set.of(Element.STRING) : elements;
        String form = hasNull ? "Array(Nullable(%s))" : "Array(%s)";
        return switch (kinds.size() > 1 ? Element.OTHER : kinds.iterator().next()) {
            case INTEGER -> form.formatted("Int64");
            case FRACTION -> exceedsFloat64 ? "String" : form.formatted("Float64");
            case BOOL -> form.formatted("Bool");
            case STRING -> form.formatted("String");
            case OBJECT -> hasNull ? "String" : "Array(JSON)";
            case OTHER -> "String";
        };
    }
}
