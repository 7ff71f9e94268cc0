package io.millrace.sql.function.map;

import io.millrace.values.column.ArrayColumn;
import io.millrace.values.column.Column;
import io.millrace.values.column.TupleColumn;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.DataType;
import io.millrace.values.type.map.MapType;

/** The keys or the values of a map. */
enum MapSide {
    KEYS, VALUES;

    DataType typeIn(MapType map) {
        return this == KEYS ? map.key() : map.value();
    }

    /** One row for each entry. */
    Column columnIn(ArrayColumn maps) {
        return ((TupleColumn) maps.elements()).elements().get(this == KEYS ? 0 : 1);
    }

    /** One array for each map. */
    ArrayColumn arraysIn(ArrayColumn maps) {
        return ColumnShapes.withElements(maps, columnIn(maps));
    }
}
