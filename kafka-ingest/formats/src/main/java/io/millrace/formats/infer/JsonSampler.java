package io.millrace.formats.infer;

import io.millrace.formats.layout.JsonEnvelope;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.string.StringType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds the columns of the JSON formats that have names or columns. One method for each layout. Owned by one thread. */
final class JsonSampler {
    private final Sample in;
    private final FormatSettings settings;
    private final JsonGuesser json;
    private final FoundColumns columns;

    JsonSampler(Sample in, FormatSettings settings) {
        this.in = in;
        this.settings = settings;
        this.json = new JsonGuesser(settings);
        this.columns = new FoundColumns(settings, FoundColumns.Notation.JSON);
        in.skipByteOrderMark();
        in.skipSpace();
    }

    /** JSONEachRow: objects, which may be in one array. */
    FoundColumns eachRow() {
        boolean isInArray = in.skipToken('[');
        while (!in.isAtEnd() && !in.sees(isInArray ? ']' : ';') && in.hasRoom(settings)) {
            row();
            in.skipToken(',');
        }
        return columns;
    }

    private void row() {
        Set<String> keys = new HashSet<>();
        in.list('{', '}', () -> {
            String key = json.key(in);
            if (!keys.add(key)) {
                throw FoundColumns.repeated(key);
            }
            Guess value = json.value(in);
            if (!key.isEmpty() || !in.skipsEmptyKeys) {
                columns.add(key, value);
            }
        });
        in.rowCount++;
    }

    /** JSON: a document with {@code "meta"}, or else JSONEachRow. */
    FoundColumns documentOrEachRow() {
        int start = in.at;
        try {
            return document();
        } catch (ParseFailure e) {
            in.at = start;
            return eachRow();
        }
    }

    /** A document that declares its columns in {@code "meta"}. */
    FoundColumns document() {
        List<JsonEnvelope.Declared> declared = new ArrayList<>();
        in.at = new JsonEnvelope(settings).open(in.bytes, in.at, in.end, declared);
        return FoundColumns.declared(settings,
                declared.stream()
                        .map(column -> FoundColumns.field(column.name(), DataTypes.parseDeclared(column.type())))
                        .toList());
    }

    /** JSONObjectEachRow: one object whose values are the rows. */
    FoundColumns objectOfRows() {
        String nameColumn = settings.text(FormatSetting.FORMAT_JSON_OBJECT_EACH_ROW_COLUMN_FOR_OBJECT_NAME);
        if (!nameColumn.isEmpty()) {
            columns.add(nameColumn, new Guess.Declared(StringType.STRING));
        }
        in.expectToken('{');
        while (!in.skipToken('}') && in.hasRoom(settings)) {
            json.key(in);
            row();
            in.skipToken(',');
        }
        return columns;
    }

    /** JSONColumns: one object with an array for each column. */
    FoundColumns namedColumns() {
        in.list('{', '}', () -> column(json.key(in)));
        in.skipSpace();
        return columns;
    }

    /** JSONCompactColumns: one array with an array for each column. */
    FoundColumns compactColumns() {
        int start = in.at;
        List<Guess> arrays = new ArrayList<>();
        in.list('[', ']', () -> arrays.add(json.value(in)));
        in.at = start;
        var names = columns.nameByPosition(arrays.size()).iterator();
        in.list('[', ']', () -> column(names.next()));
        in.skipSpace();
        return columns;
    }

    private void column(String name) {
        columns.add(name, Guess.Unknown.NOTHING);
        in.list('[', ']', () -> columns.add(name, json.value(in)));
    }
}
