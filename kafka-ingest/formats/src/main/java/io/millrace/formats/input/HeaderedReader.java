package io.millrace.formats.input;

import io.millrace.formats.layout.ByteOrderMark;
import io.millrace.formats.layout.HeaderLines;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.enumeration.EnumType;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Formats with the fields of a row in a fixed order, which a header of names, and one of types, may give. */
abstract class HeaderedReader extends RowReader {
    /** Whether the name of the format says that there is a header. */
    final boolean hasHeader;

    private final boolean hasTypes;
    private final boolean detectsHeader;
    private final ColumnNames columnNames;
    /** Column by position in the row, -1 for one that is skipped. */
    private int[] order = new int[0];
    private boolean[] present = new boolean[0];
    private boolean allPresent;
    /** The column whose value was read last, which an error is about; -1 when it is about none. */
    private int reading;
    /** Text is known to follow the blank lines before this row, so a long run of them is looked at only once. */
    private long rowAfterBlanks;
    /** Whether no line stood before the first row. */
    private boolean isHeadless;

    /** @param detectsHeader whether a first line that holds only column names is taken for a header */
    HeaderedReader(Schema schema, FormatSettings settings, HeaderLines header, boolean detectsHeader) {
        super(schema, settings);
        this.hasHeader = header != HeaderLines.NONE;
        this.hasTypes = header == HeaderLines.NAMES_AND_TYPES;
        this.detectsHeader = detectsHeader;
        this.columnNames = new ColumnNames(schema, settings);
    }

    /** Reads a line of texts. */
    abstract int headerLine(byte[] b, int p, int end, List<String> into);

    /** Skips what stands before a row, such as blank lines where a row has several fields; {@link #NO_ROW} when there is none, with {@link #at} set. */
    abstract int rowStart(byte[] b, int p, int end, long rowNumber);

    abstract int between(byte[] b, int p, int end);

    abstract int rowEnd(byte[] b, int p, int end, long rowNumber);

    abstract int field(int column, boolean last, byte[] b, int p, int end);

    abstract int skipField(byte[] b, int p, int end);

    /**
     * Leaves one name for each column, where the format may have several.
     *
     * @param isHeader false if the line may be data
     */
    void joinNames(List<String> line, boolean isHeader, int p) {}

    /** The same for the line of types. */
    void joinTypes(List<String> line) {}

    /** The column at a position in the row; negative if it is skipped. */
    final int columnAt(int position) {
        return order[position];
    }

    /** How many fields a row has. */
    final int fieldCount() {
        return order.length;
    }

    /** Whether the row ends here though fields are missing, and that is allowed. */
    boolean endsEarly(byte[] b, int p, int end) {
        return false;
    }

    /** Whether a run of this byte is ignored at the end of the input. */
    boolean isSkippedAtEnd(byte c) {
        return false;
    }

    /** Skips what may stand before a header: a byte order mark, lines to be left out. */
    int start(byte[] b, int p, int end) {
        return ByteOrderMark.skip(b, p, end);
    }

    /**
     * Called when the header or the first row, which begins at {@code p}, has failed. Usual line ends thus cost no check.
     *
     * @return whether its line ends explain that, and are read as such from now on
     */
    boolean learnLineEnd(byte[] b, int p, int end) {
        return false;
    }

    /** Undoes {@link #learnLineEnd}, for the next message. */
    void forgetLineEnd() {}

    /** The failure of the line at {@code p}, with its likely cause if that is a common one. */
    ParseFailure withCause(ParseFailure e, byte[] b, int p, int end) {
        return e;
    }

    @Override
    final int prefix(byte[] b, int p, int end) {
        forgetLineEnd();
        try {
            try {
                return header(b, p, end);
            } catch (ParseFailure e) {
                if (e.isCutOff() || !learnLineEnd(b, p, end)) {
                    throw e;
                }
                return header(b, p, end);
            }
        } catch (ParseFailure e) {
            throw withCause(e, b, p, end);
        }
    }

    private int header(byte[] b, int p, int end) {
        int q = start(b, p, end);
        inSchemaOrder();
        rowAfterBlanks = 0;
        if (hasHeader && q < end) {
            List<String> found = new ArrayList<>();
            q = headerLine(b, q, end, found);
            boolean usesHeader = settings.isOn(FormatSetting.INPUT_FORMAT_WITH_NAMES_USE_HEADER);
            joinNames(found, usesHeader, q);
            if (usesHeader) {
                inOrderOf(found, q);
            }
            if (hasTypes) {
                q = typesLine(b, q, end, found);
            }
        } else if (!hasHeader && detectsHeader) {
            q = detectHeader(b, q, end);
        }
        isHeadless = !hasHeader && q == ByteOrderMark.skip(b, p, end);
        return q;
    }

    private void inSchemaOrder() {
        order = new int[fields.size()];
        present = new boolean[fields.size()];
        Arrays.setAll(order, i -> i);
        Arrays.fill(present, true);
        allPresent = true;
    }

    final void inOrderOf(List<String> found, int p) {
        order = new int[found.size()];
        Arrays.fill(present, false);
        // A name spelt exactly like the column wins over one in another letter case.
        boolean[] exact = new boolean[present.length];
        for (String name : found) {
            if (columnNames.isExact(name)) {
                exact[columnNames.find(name)] = true;
            }
        }
        for (int i = 0; i < order.length; i++) {
            order[i] = columnNames.find(found.get(i));
            if (order[i] == ColumnNames.AMBIGUOUS) {
                throw ColumnNames.ambiguous(found.get(i), p).inHeader();
            }
            if (order[i] >= 0 && exact[order[i]] && !columnNames.isExact(found.get(i))) {
                order[i] = ColumnNames.UNKNOWN;
            }
            if (order[i] < 0) {
                if (!settings.isOn(FormatSetting.INPUT_FORMAT_SKIP_UNKNOWN_FIELDS)) {
                    throw inHeader("Unknown field found in format header: '" + found.get(i) + "' at position " + i
                            + "\nSet the 'input_format_skip_unknown_fields' parameter explicitly to ignore and proceed",
                            p);
                }
                continue;
            }
            if (present[order[i]]) {
                throw inHeader("Duplicate field found while parsing format header: " + found.get(i), p);
            }
            present[order[i]] = true;
        }
        allPresent = true;
        boolean anyPresent = false;
        for (boolean one : present) {
            allPresent &= one;
            anyPresent |= one;
        }
        if (!anyPresent) {
            // Every row would be nothing but defaults: the line is no header, or has another delimiter.
            throw inHeader("No name in the header is a column of the table: '" + String.join("', '", found) + "'"
                    + otherDelimiter(found), p);
        }
    }

    private static String otherDelimiter(List<String> found) {
        String name = found.isEmpty() ? "" : found.getFirst();
        for (String delimiter : found.size() > 1 ? List.<String> of() : List.of("\t", ";", "|", ",")) {
            if (name.contains(delimiter)) {
                return "; are its fields separated by " + (delimiter.equals("\t") ? "tabs" : "'" + delimiter + "'")
                        + "? CSV has the setting format_csv_delimiter, TSV has tabs, and `millrace load` finds out";
            }
        }
        return "";
    }

    private int typesLine(byte[] b, int p, int end, List<String> found) {
        List<String> texts = new ArrayList<>();
        int q = headerLine(b, p, end, texts);
        joinTypes(texts);
        if (texts.size() != found.size()) {
            throw inHeader("The number of data types differs from the number of column names in input data", q);
        }
        for (int i = 0; i < texts.size() && settings.isOn(FormatSetting.INPUT_FORMAT_WITH_TYPES_USE_HEADER); i++) {
            int column = order.length == texts.size() ? order[i] : -1;
            if (column >= 0) {
                Field field = schema.field(column);
                if (!texts.get(i).equals(field.declaredType().text())) {
                    throw inHeader(
                            "Type of '" + field.name() + "' must be " + field.declaredType().text() + ", not "
                                    + texts.get(i),
                            q);
                }
            }
        }
        return q;
    }

    private int detectHeader(byte[] b, int p, int end) {
        if (p >= end) {
            return p;
        }
        List<String> found = new ArrayList<>();
        int q;
        try {
            q = headerLine(b, p, end, found);
        } catch (ParseFailure e) {
            if (e.isCutOff()) {
                return p;
            }
            throw e.inHeader();
        }
        joinNames(found, false, q);
        if (!isHeader(found)) {
            return p;
        }
        inOrderOf(found, q);
        List<String> second = new ArrayList<>();
        int r;
        try {
            r = q < end ? headerLine(b, q, end, second) : q;
        } catch (ParseFailure e) {
            return q; // not a line of types: it is read as a row, whose error says what is wrong
        }
        joinTypes(second);
        boolean isTypes = second.size() == found.size();
        for (int i = 0; isTypes && i < second.size(); i++) {
            isTypes = order[i] >= 0 && second.get(i).equals(schema.field(order[i]).declaredType().text());
        }
        return isTypes ? r : q;
    }

    /** Whether a line names columns only. In another letter case it may be data, if all these columns can hold a name. */
    private boolean isHeader(List<String> line) {
        boolean isExact = true;
        boolean canBeData = true;
        for (String name : line) {
            int column = columnNames.find(name);
            if (column < 0) {
                return false;
            }
            isExact &= columnNames.isExact(name);
            canBeData &= holdsText(column);
        }
        return !line.isEmpty() && (isExact || !canBeData);
    }

    /** Whether the column accepts any text, so that a name in it cannot be told from a value. */
    final boolean holdsText(int column) {
        return holdsText(schema.field(column).type());
    }

    static boolean holdsText(DataType type) {
        DataType plain = TypeTraits.plain(type);
        return StringType.isStringLike(plain) || plain instanceof EnumType;
    }

    private static ParseFailure inHeader(String message, int p) {
        return new ParseFailure(ErrorCode.INCORRECT_DATA, message, p).inHeader();
    }

    @Override
    int row(byte[] b, int p, int end, long rowNumber) {
        try {
            return rowNumber == 0 ? firstRow(b, p, end) : line(b, p, end, rowNumber);
        } catch (ParseFailure e) {
            throw withCause(e, b, p, end);
        }
    }

    private int firstRow(byte[] b, int p, int end) {
        int rowCount = fields.target().rowCount();
        try {
            return line(b, p, end, 0);
        } catch (ParseFailure e) {
            if (e.isCutOff() || !learnLineEnd(b, p, end)) {
                throw e;
            }
            fields.target().truncate(rowCount);
            return line(b, isHeadless ? header(b, p, end) : p, end, 0);
        }
    }

    /** As {@link #row}. */
    int line(byte[] b, int p, int end, long rowNumber) {
        if (p < end && isSkippedAtEnd(b[p]) && rowNumber >= rowAfterBlanks && isBlankToEnd(b, p, end, rowNumber)) {
            at = end;
            return mayContinue ? end : NO_ROW;
        }
        int from = rowStart(b, p, end, rowNumber);
        if (from == NO_ROW) {
            return NO_ROW;
        }
        reading = ColumnNames.UNKNOWN;
        int q;
        try {
            q = fields(b, from, end, rowNumber);
        } catch (ParseFailure e) {
            throw reading < 0 || !e.isOfRow() ? e : fields.ofColumn(e, reading);
        }
        if (!allPresent) {
            for (int i = 0; i < present.length; i++) {
                if (!present[i]) {
                    fields.appendAbsent(i, from);
                }
            }
        }
        return q;
    }

    private boolean isBlankToEnd(byte[] b, int p, int end, long rowNumber) {
        int lineFeeds = 0;
        int returns = 0;
        for (int q = p; q < end; q++) {
            if (!isSkippedAtEnd(b[q])) {
                rowAfterBlanks = rowNumber + Math.max(lineFeeds, returns);
                return false;
            }
            lineFeeds += b[q] == '\n' ? 1 : 0;
            returns += b[q] == '\r' ? 1 : 0;
        }
        return true;
    }

    private int fields(byte[] b, int p, int end, long rowNumber) {
        int q = p;
        for (int i = 0; i < order.length; i++) {
            if (endsEarly(b, q, end)) {
                reading = ColumnNames.UNKNOWN;
                for (int rest = i; rest < order.length; rest++) {
                    if (order[rest] >= 0) {
                        fields.appendAbsent(order[rest], q);
                    }
                }
                break;
            }
            if (i > 0) {
                q = between(b, q, end);
            }
            int column = order[i];
            reading = column;
            q = column < 0 ? skipField(b, q, end) : field(column, i == order.length - 1, b, q, end);
        }
        return rowEnd(b, q, end, rowNumber);
    }
}
