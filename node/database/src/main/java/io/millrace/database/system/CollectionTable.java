package io.millrace.database.system;

import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.sql.access.Need;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** {@code system.named_collections}. It never shows a value. */
final class CollectionTable {
    private static final Disclosure SHOWN = Disclosure.OPEN.where((viewer, row) -> viewer
            .may(new Need(Privilege.SHOW_NAMED_COLLECTIONS, GrantTarget.named(row.text("name")))));

    private CollectionTable() {}

    static RowTable of(Supplier<Map<String, NamedCollection>> collections) {
        return new RowTable("named_collections", SHOWN, """
                name String
                collection Map(String, String)
                source String
                create_query String
                """,
                (sink, _) -> collections.get()
                        .values()
                        .stream()
                        .map(NamedCollection::hidden)
                        .forEach(each -> sink.row(each.name(),
                                each.entries()
                                        .keySet()
                                        .stream()
                                        .map(key -> List.of(key, each.text(key).orElseThrow()))
                                        .toList(),
                                each.source().name(),
                                each.source() == NamedCollection.Source.SQL ? each.statement() : "")));
    }
}
