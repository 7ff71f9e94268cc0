package io.millrace.sql.function.json;

import io.millrace.sql.json.JsonCursor;
import io.millrace.sql.json.MemberSearch;
import io.millrace.sql.json.MemberTree;
import io.millrace.values.column.Column;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringInput;
import io.millrace.values.column.TupleColumn;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Puts a cursor on the value that some names of members lead to, in the text of one row after the other. Used by one thread. */
final class JsonLocator {
    private final JsonCursor cursor = new JsonCursor();
    private final StringInput texts;
    /** Exactly one of the two is there. */
    private final @Nullable LongColumn spans;
    private final @Nullable MemberSearch search;

    /** @param argument the texts, or what {@link #located} has made of them */
    JsonLocator(Column argument, List<String> names) {
        this(argument, () -> new MemberSearch(new MemberTree(List.of(names))));
    }

    /** @param searches makes a search whose first path is the wanted one; it is not called if the values have been found already */
    JsonLocator(Column argument, Supplier<MemberSearch> searches) {
        if (argument instanceof TupleColumn located) {
            this.texts = StringInput.of(located.elements().getFirst());
            this.spans = (LongColumn) located.elements().getLast();
            this.search = null;
        } else {
            this.texts = StringInput.of(argument);
            this.spans = null;
            this.search = searches.get();
        }
    }

    /** Stands in for the texts as the first argument of a {@link JsonFunction}, when its values have been found already. */
    static Column located(Column texts, LongColumn spans) {
        return new TupleColumn(List.of(texts, spans), texts.rowCount());
    }

    JsonCursor cursor() {
        return cursor;
    }

    /** Returns whether the row's text is valid and has the value. */
    @SuppressWarnings("NullAway") // there is a search where there are no spans
    boolean find(int row) {
        int from = texts.start(row);
        int end = texts.end(row);
        if (spans != null) {
            return cursor.open(texts.bytes(), from, end, spans.valueAt(row));
        }
        search.search(texts.bytes(), from, end);
        return cursor.open(texts.bytes(), from, end, search.span(0));
    }
}
