package io.millrace.formats.spreadsheet;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives each column of a file its survey, and its place in the table. Owned by one thread. */
final class FileColumns {
    private final @Nullable List<Field> table;
    private final TargetColumnNames tableNames;
    private final List<String> textColumns;
    private final List<byte[]> nullWords;
    private final boolean hasNames;
    private final List<ColumnSurvey> surveys = new ArrayList<>();
    private final List<String> givenNames = new ArrayList<>();
    private final Set<String> usedNames = new HashSet<>();
    private final Map<Field, String> takenBy = new HashMap<>();

    /**
     * @param table null if it is not there yet
     * @param hasNames false if the columns are the table's, in their order
     */
    FileColumns(@Nullable List<Field> table, boolean hasNames, List<String> textColumns, List<byte[]> nullWords) {
        this.table = table;
        this.tableNames = new TargetColumnNames(table == null ? List.of() : table);
        this.hasNames = hasNames;
        this.textColumns = textColumns;
        this.nullWords = nullWords;
    }

    /** Reads all rows, and returns their number. */
    long survey(NamedRecords rows) {
        long rowCount = 0;
        addNew(rows.names());
        RecordReader record = rows.record();
        while (rows.next()) {
            rowCount++;
            if (record.count > surveys.size()) {
                addNew(rows.names());
            }
            for (int i = 0; i < surveys.size(); i++) {
                surveys.get(i).add(record);
            }
        }
        return rowCount;
    }

    private void addNew(List<String> names) {
        for (int cell = surveys.size(); cell < names.size(); cell++) {
            String given = names.get(cell);
            String wanted = given.isEmpty() ? "c" + (cell + 1) : given;
            String name = wanted;
            for (int n = 2; !usedNames.add(name); n++) {
                name = wanted + "_" + n;
            }
            Field target = table == null ? null : targetOf(table, cell, name);
            surveys.add(new ColumnSurvey(cell, hasNames || target == null ? name : target.name(), target,
                    table == null ? textColumns.contains(name) : target == null, nullWords));
            givenNames.add(given);
        }
    }

    private @Nullable Field targetOf(List<Field> fields, int cell, String name) {
        int position = hasNames ? tableNames.find(name) : cell;
        return position < 0 || position >= fields.size() ? null : take(fields.get(position), name, takenBy);
    }

    /** Gives a column of the table to one of the file, unless another has it. */
    static Field take(Field column, String name, Map<Field, String> takenBy) {
        String other = takenBy.put(column, name);
        if (other != null) {
            throw new UserException(ErrorCode.INCORRECT_DATA, "The file has both " + Excerpt.quoted(other) + " and "
                    + Excerpt.quoted(name) + " for the column " + column.name() + ". Rename one of them");
        }
        return column;
    }

    /** Those that are loaded. Call this after {@link #survey}. */
    List<ColumnSurvey> used(boolean skipsUnknown, FileFindings findings) {
        // Separators at the ends of the lines make columns without a name or a value.
        List<ColumnSurvey> real = surveys.stream()
                .filter(survey -> survey.filledCount > 0 || !givenNames.get(survey.cell).isEmpty()
                        || survey.target != null || !hasNames && survey.cell < surveys.size() - 1)
                .toList();
        if (real.size() < surveys.size()) {
            findings.add("left out", FileFindings.counted(surveys.size() - real.size(), "column"),
                    "No name and no value");
        }
        if (table == null) {
            for (String name : textColumns) {
                if (!usedNames.contains(name)) {
                    throw new UserException(ErrorCode.BAD_ARGUMENTS, LoadOption.TEXT.shown() + " names "
                            + Excerpt.quoted(name) + ", but the file has " + listed(real.stream().map(s -> s.name)));
                }
            }
            return real;
        }
        if (!hasNames && !real.isEmpty() && real.size() != table.size()) {
            throw new UserException(ErrorCode.INCORRECT_DATA,
                    "The file has no header and " + FileFindings.counted(real.size(), "column") + ", but the table has "
                            + table.size() + ". Add a header that names them");
        }
        List<ColumnSurvey> known = real.stream().filter(survey -> survey.target != null).toList();
        reportUnmatched(real.stream().filter(survey -> survey.target == null).map(survey -> survey.name).toList(),
                known.stream().map(survey -> Objects.requireNonNull(survey.target)).toList(), table, skipsUnknown,
                findings);
        return known;
    }

    /** Reports which columns only the file or only the table has. */
    static void reportUnmatched(List<String> unknown, List<Field> known, List<Field> table, boolean skipsUnknown,
            FileFindings findings) {
        if (!unknown.isEmpty() && (known.isEmpty() || !skipsUnknown)) {
            throw new UserException(ErrorCode.INCORRECT_DATA,
                    "The table has no column " + listed(unknown.stream()) + "; it has "
                            + listed(table.stream().map(Field::name)) + (known.isEmpty()
                                    ? ". If these are values and not names, say no with " + LoadOption.HEADER.shown()
                                    : ". To leave them out, set input_format_skip_unknown_fields = 1"));
        }
        if (!unknown.isEmpty()) {
            findings.add("not loaded", listed(unknown.stream()), "The table has no such column");
        }
        Set<Field> filled = Set.copyOf(known);
        if (!known.isEmpty() && filled.size() < table.size()) {
            findings.add("missing", listed(table.stream().filter(field -> !filled.contains(field)).map(Field::name)),
                    "The file has no such column, so the rows get its default");
        }
    }

    private static String listed(Stream<String> names) {
        List<String> all = names.toList();
        return all.stream().limit(20).map(Excerpt::quoted).collect(Collectors.joining(", "))
                + (all.size() > 20 ? " and " + (all.size() - 20) + " more" : "");
    }
}
