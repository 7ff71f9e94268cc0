package io.millrace.folders.plan;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.ObjectName;
import io.millrace.sql.syntax.QualifiedName;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the tables and views that mirrors maintain by themselves. */
public final class MirrorObjects {

    private MirrorObjects() {}

    public static Set<ObjectName> in(Catalog catalog) {
        Stream<QualifiedName> ofTables = MirrorTables.all(catalog)
                .flatMap(mirror -> Stream.concat(
                        Stream.of(mirror.queue(), mirror.view(), mirror.target(), mirror.local()).map(TableEntry::name),
                        Stream.concat(mirror.copyNames().stream(),
                                Stream.of(mirror.lakeName(), mirror.lakeViewName())
                                        .filter(_ -> mirror.listingIn(catalog).isPresent()))));
        Stream<QualifiedName> ofDatabases = catalog.databases()
                .keySet()
                .stream()
                .filter(database -> Definition.listingOf(database, catalog).isPresent())
                .flatMap(database -> Stream.of(QualifiedName.of(database, MirrorTables.TOPICS),
                        QualifiedName.of(database, MirrorTables.STATUS)));
        return Stream.concat(ofTables, ofDatabases).map(ObjectName::table).collect(Collectors.toSet());
    }
}
