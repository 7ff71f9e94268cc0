package io.millrace.sql.table;

import io.millrace.values.type.DataType;
import java.util.List;

/** What {@code dictGet} and {@code dictHas} read. Thread-safe. */
public interface DictionaryTable extends TableSource {
    /** What a {@link KeySearch} of the dictionary takes. */
    sealed interface Key {
        /** One column for each type. */
        record Exact(List<DataType> types) implements Key {}

        /** One column for each type, and then a point that lies in a range. */
        record InRange(List<DataType> types, DataType point) implements Key {}

        /** One column of IPv4, UInt32, IPv6 or FixedString(16). */
        record InNetwork() implements Key {}
    }

    Key key();

    /** Whether {@code dictGet} can read the column. */
    boolean isAttribute(String column);

    /** For one query. It may load the dictionary. */
    KeySearch search(QueryContext context);
}
