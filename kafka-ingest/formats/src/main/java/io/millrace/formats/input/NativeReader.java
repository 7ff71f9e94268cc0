package io.millrace.formats.input;

import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Schema;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.dynamic.DynamicCasts;
import io.millrace.values.type.dynamic.SchemalessType;
import io.millrace.values.type.geo.GeoKind;
import io.millrace.values.type.state.StateType;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Native as clients send it over HTTP: blocks without block info. Columns are matched by name; their types must be the table's,
 * apart from LowCardinality and time zones. Clients send strings for Dynamic and JSON, so those columns take what can be cast.
 * One call of {@link #row} takes a whole block.
 */
final class NativeReader extends RowReader {
    private static final Pattern ZONE = Pattern.compile("(?<=DateTime)\\('[^']*'\\)|(?<=DateTime64\\(\\d), '[^']*'");

    private final boolean skipUnknown;

    NativeReader(Schema schema, FormatSettings settings) {
        super(schema, settings);
        this.skipUnknown = settings.isOn(FormatSetting.INPUT_FORMAT_SKIP_UNKNOWN_FIELDS);
    }

    @Override
    int row(byte[] b, int p, int end, long rowNumber) {
        if (p >= end) {
            at = p;
            return NO_ROW;
        }
        NativeColumns in = new NativeColumns(fields.context, b, p, end);
        int columns = in.readCount();
        int rows = in.readCount();
        if (columns == 0 && rows > 0) {
            throw in.incorrect("A block has " + rows + " rows but no columns");
        }
        boolean[] present = new boolean[schema.size()];
        for (int i = 0; i < columns; i++) {
            String name = in.readText();
            String typeText = in.readText();
            DataType type = StateType.inNative(DataTypes.parse(typeText), typeText);
            if (rows > 0) {
                column(name, type, rows, present, in);
            }
        }
        for (int i = 0; i < present.length; i++) {
            for (int r = 0; !present[i] && r < rows; r++) {
                fields.appendOmitted(i);
            }
        }
        return in.position();
    }

    /** A zone only says how a time is shown, and ClickHouse does not always send it. */
    private static String withoutZones(DataType type) {
        return ZONE.matcher(GeoKind.withoutNames(TypeTraits.withoutLowCardinality(type)).text()).replaceAll("");
    }

    private void column(String name, DataType type, int rows, boolean[] present, NativeColumns in) {
        int position = schema.indexOf(name);
        if (position < 0) {
            if (!skipUnknown) {
                throw in.incorrect("Unknown column " + name);
            }
            in.readColumn(type, rows);
            return;
        }
        if (present[position]) {
            throw in.incorrect("Duplicate column " + name);
        }
        present[position] = true;
        DataType wanted = schema.field(position).type();
        if (SchemalessType.isIn(wanted)) {
            // As in ClickHouse, a string stays a string where the column can hold one: the data has said what its type is.
            CastContext casts = Casts.context(settings.zone(), DynamicCasts.TEXT_SETTINGS.stream()
                    .filter(setting -> setting != FormatSetting.CAST_STRING_TO_DYNAMIC_USE_INFERENCE
                            && setting != FormatSetting.CAST_STRING_TO_VARIANT_USE_INFERENCE)
                    .collect(Collectors.toMap(FormatSetting::settingName, settings::text)));
            append(casts.between(type, wanted).apply(in.readColumn(type, rows)), position);
            return;
        }
        if (!withoutZones(type).equals(withoutZones(wanted))) {
            throw new ParseFailure(ErrorCode.TYPE_MISMATCH, "Column " + name + " has type " + wanted.text()
                    + " in the table, and " + type.text() + " in the Native data", in.position());
        }
        if (type.innerTypes().isEmpty() && !(type instanceof StateType)) {
            in.readLeaves(fields.get(position), rows);
            return;
        }
        Column read = in.readColumn(type, rows);
        // A dictionary's builder takes plain values, but not the other way round.
        append(type.equals(wanted) ? read : ColumnShapes.withoutDictionary(read), position);
    }

    private void append(Column values, int position) {
        ColumnBuilder to = fields.target().column(position);
        for (int row = 0; row < values.rowCount(); row++) {
            to.appendFrom(values, row);
        }
    }

    @Override
    boolean canResync() {
        return false;
    }
}
