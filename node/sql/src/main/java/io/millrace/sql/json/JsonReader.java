package io.millrace.sql.json;

import io.millrace.values.column.ArrayColumnBuilder;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.ColumnBuilder;
import io.millrace.values.column.NullableColumnBuilder;
import io.millrace.values.column.TupleColumnBuilder;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.JsonKind;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueText;
import io.millrace.values.type.map.MapType;
import io.millrace.values.type.tuple.TupleType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Puts a JSON value into a builder as JSONExtract does: what does not fit becomes the default. This class walks the structure, and the
 * type reads each plain value. Used by one thread.
 */
public final class JsonReader {
    private final boolean isNullable;
    private final List<JsonReader> inner;
    private final boolean isMap;
    /** The names of a named tuple's elements. It is empty for any other type. */
    private final List<String> elementNames;
    /** The same names as a table; null if there are none. */
    private final @Nullable MemberNames names;
    private final ValueText values;
    private final ByteSink text = new ByteSink(64);
    /** Has found the members for a named tuple's elements already; null if the reader must look for them. */
    private @Nullable MemberSearch search;
    /** The number of the tuple's path in that search. */
    private int ownPath;
    /** The number of the first element's path. Those of the other elements follow it. */
    private int firstPath;
    private int nextPlace;
    private boolean anyElementFits;

    public JsonReader(DataType type, FormatSettings settings) {
        DataType plain = TypeTraits.plain(type);
        this.isNullable = type.isNullable();
        this.inner = plain.innerTypes().stream().map(t -> new JsonReader(t, settings)).toList();
        this.isMap = plain instanceof MapType;
        this.elementNames = plain instanceof TupleType tuple ? tuple.names() : List.of();
        this.names = elementNames.isEmpty() ? null
                : new MemberNames(elementNames.stream().map(ByteText::encode).toList());
        this.values = new ValueText(plain, settings, true);
    }

    /**
     * Returns a search whose first path is the given one. It also finds the members that named tuples take from the value there, which saves
     * a second pass over that value. From now on, this reader must be given only the value that the search has found last.
     */
    public MemberSearch searchFor(List<String> path) {
        List<List<String>> paths = new ArrayList<>(List.of(path));
        List<JsonReader> tuples = new ArrayList<>();
        addPaths(0, paths, tuples);
        MemberSearch shared = new MemberSearch(new MemberTree(paths));
        tuples.forEach(tuple -> tuple.search = shared);
        return shared;
    }

    private void addPaths(int path, List<List<String>> paths, List<JsonReader> tuples) {
        if (names != null) {
            tuples.add(this);
            ownPath = path;
            firstPath = paths.size();
            elementNames.forEach(name -> paths.add(Stream.concat(paths.get(path).stream(), Stream.of(name)).toList()));
            for (int i = 0; i < inner.size(); i++) {
                inner.get(i).addPaths(firstPath + i, paths, tuples);
            }
        }
    }

    /** Appends one row: the cursor's current value, or the default. Tells whether the value fitted. The cursor may move. */
    public boolean read(JsonCursor cursor, ColumnBuilder out) {
        boolean fits = tryRead(cursor, out);
        if (!fits) {
            out.appendDefault();
        }
        return fits;
    }

    /** As {@link #read}, but appends nothing if the value does not fit. */
    public boolean tryRead(JsonCursor cursor, ColumnBuilder out) {
        JsonKind kind = JsonKind.of(cursor.kind());
        if (kind != JsonKind.NULL) {
            return append(kind, cursor, out);
        }
        if (isNullable) {
            out.appendDefault();
        }
        return isNullable;
    }

    private boolean append(JsonKind kind, JsonCursor cursor, ColumnBuilder out) {
        if (out instanceof NullableColumnBuilder nullable) {
            boolean fits = append(kind, cursor, nullable.values());
            if (fits) {
                nullable.endValue();
            }
            return fits;
        }
        if (out instanceof ArrayColumnBuilder array) {
            return isMap ? kind == JsonKind.OBJECT && map(cursor, array)
                    : kind == JsonKind.ARRAY && array(cursor, array);
        }
        if (out instanceof TupleColumnBuilder tuple) {
            return tuple(cursor, tuple);
        }
        if (kind == JsonKind.NUMBER || kind == JsonKind.BOOLEAN) {
            return values.tryExtract(kind, cursor.bytes(), cursor.valueFrom(), cursor.valueEnd(), out);
        }
        int last = cursor.valueEnd() - 1;
        if (kind == JsonKind.STRING && !cursor.hasEscape(cursor.valueFrom() + 1, last)) {
            return values.tryExtract(kind, cursor.bytes(), cursor.valueFrom() + 1, last, out);
        }
        text.clear();
        if (kind == JsonKind.STRING) {
            cursor.string(text);
        } else {
            cursor.raw(text);
        }
        return values.tryExtract(kind, text.array(), 0, text.length(), out);
    }

    private boolean map(JsonCursor cursor, ArrayColumnBuilder out) {
        TupleColumnBuilder entries = (TupleColumnBuilder) out.elements();
        List<JsonReader> keyAndValue = inner.getFirst().inner;
        cursor.forEach((nameFrom, nameEnd, start, stop) -> {
            cursor.enter(nameFrom - 1, nameEnd + 1);
            keyAndValue.get(0).read(cursor, entries.elements().get(0));
            cursor.enter(start, stop);
            keyAndValue.get(1).read(cursor, entries.elements().get(1));
            entries.endRow();
        });
        out.endRow();
        return true;
    }

    /** By name if both sides have names, else by place. A tuple fits if any of its elements does. */
    private boolean tuple(JsonCursor cursor, TupleColumnBuilder out) {
        // An element takes the first value of its name that fits, and the search knows only the first of all. The search also finds
        // nothing inside arrays, whose values a tuple takes by place.
        MemberSearch found = search;
        boolean anyFits = found != null && !found.hasRepeatedName() && found.isObjectAt(ownPath, cursor)
                ? readFound(found, cursor, out)
                : readMembers(cursor, out);
        if (!anyFits) {
            return false;
        }
        for (ColumnBuilder element : out.elements()) {
            if (element.rowCount() == out.rowCount()) {
                element.appendDefault();
            }
        }
        out.endRow();
        return true;
    }

    private boolean readFound(MemberSearch found, JsonCursor cursor, TupleColumnBuilder out) {
        boolean anyFits = false;
        for (int i = 0; i < inner.size(); i++) {
            anyFits |= found.moveTo(firstPath + i, cursor) && inner.get(i).tryRead(cursor, out.elements().get(i));
        }
        return anyFits;
    }

    private boolean readMembers(JsonCursor cursor, TupleColumnBuilder out) {
        List<ColumnBuilder> elements = out.elements();
        nextPlace = 0;
        anyElementFits = false;
        cursor.forEach((nameFrom, nameEnd, start, stop) -> {
            int place = nameFrom < 0 || names == null ? nextPlace++ : cursor.find(names, nameFrom, nameEnd);
            if (place != MemberNames.NONE && place < elements.size()
                    && elements.get(place).rowCount() == out.rowCount()) {
                cursor.enter(start, stop);
                anyElementFits |= inner.get(place).tryRead(cursor, elements.get(place));
            }
        });
        return anyElementFits;
    }

    private boolean array(JsonCursor cursor, ArrayColumnBuilder out) {
        boolean[] anyFits = new boolean[1];
        int count = cursor.forEach((nameFrom, nameEnd, start, stop) -> {
            cursor.enter(start, stop);
            anyFits[0] |= inner.getFirst().read(cursor, out.elements());
        });
        if (count > 0 && !anyFits[0]) {
            out.truncate(out.rowCount());
            return false;
        }
        out.endRow();
        return true;
    }
}
