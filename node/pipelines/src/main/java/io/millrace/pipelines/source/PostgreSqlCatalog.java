package io.millrace.pipelines.source;

import io.millrace.pipelines.source.PostgreSqlTypes.BaseType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads PostgreSQL's catalog, and says what Debezium will not send.
 *
 * @param publication the connector's; empty if any may be
 */
record PostgreSqlCatalog(PostgreSqlConnection source, String publication) {

    private static final String TABLES = " FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.relkind IN ('r', 'p')"
            + " AND c.relpersistence != 't' AND n.nspname NOT IN ('pg_catalog', 'information_schema')";
    /** It follows domains and one array down to a base type. */
    private static final String COLUMNS = """
            WITH RECURSIVE resolved (attnum, type, modifier, is_array) AS (
                SELECT attnum, atttypid, atttypmod, false FROM pg_attribute WHERE attrelid = ?::oid AND attnum > 0 AND NOT attisdropped
              UNION ALL
                SELECT r.attnum, CASE WHEN y.typtype = 'd' THEN y.typbasetype ELSE y.typelem END,
                    CASE WHEN r.modifier < 0 THEN y.typtypmod ELSE r.modifier END, r.is_array OR y.typtype != 'd'
                FROM resolved r JOIN pg_type y ON y.oid = r.type WHERE y.typtype = 'd' OR y.typcategory = 'A' AND y.typlen = -1)
            SELECT a.attname, quote_ident(a.attname), a.attnum, format_type(a.atttypid, a.atttypmod), a.attnotnull, a.attgenerated != '',
                has_column_privilege(a.attrelid, a.attnum, 'SELECT'), y.typname, format_type(y.oid, -1), r.modifier, y.typtype, r.is_array,
                to_json(a.attmissingval) ->> 0 IS NOT NULL, to_json(a.attmissingval) ->> 0
            FROM resolved r JOIN pg_type y ON y.oid = r.type JOIN pg_attribute a ON a.attrelid = ?::oid AND a.attnum = r.attnum
            WHERE y.typtype != 'd' AND NOT (y.typcategory = 'A' AND y.typlen = -1) ORDER BY a.attnum""";
    /** The columns of each unique index that covers all rows, in their order. */
    private static final String INDEXES = """
            SELECT i.indexrelid, a.attname, a.attnotnull, i.indisprimary, i.indisreplident, i.indimmediate
            FROM pg_index i, unnest(i.indkey) WITH ORDINALITY k (attnum, place), pg_attribute a
            WHERE i.indrelid = ?::oid AND i.indisunique AND i.indisvalid AND i.indpred IS NULL AND i.indexprs IS NULL
                AND k.place <= i.indnkeyatts AND a.attrelid = i.indrelid AND a.attnum = k.attnum ORDER BY 1, k.place""";
    /** The column with the row filter exists since PostgreSQL 15. */
    private static final String PUBLISHED = """
            SELECT quote_ident(p.pubname), p.pubinsert AND p.pubupdate AND p.pubdelete AND p.pubtruncate, to_jsonb(t) ->> 'rowfilter' IS NOT NULL
            FROM pg_publication_tables t JOIN pg_publication p USING (pubname)
            WHERE t.schemaname || '.' || t.tablename = ? AND ? IN ('', p.pubname) ORDER BY 2 DESC, 3, 1""";

    /** A row of {@code pg_class}. */
    private record Relation(String id, String quotedName, boolean isPartitioned, boolean isPartition,
            boolean hasChildren, boolean isUnlogged,
            String identity) {}

    private record Index(List<String> columns, boolean isNotNull, boolean isPrimary, boolean isIdentity,
            boolean isDeferrable) {}

    private static boolean isTrue(String text) {
        return text.equals("t");
    }

    List<String> tableNames() {
        return names("NOT c.relispartition");
    }

    List<String> partitionNames() {
        return names("c.relispartition");
    }

    private List<String> names(String condition) {
        return source.ask("SELECT n.nspname || '.' || c.relname" + TABLES + " AND " + condition + " ORDER BY 1")
                .stream()
                .map(List::getFirst)
                .toList();
    }

    List<String> serverNotes() {
        List<String> row = source.ask(
                "SELECT current_setting('wal_level'), EXISTS (SELECT FROM pg_publication WHERE ? IN ('', pubname))",
                publication).getFirst();
        List<String> notes = new ArrayList<>();
        if (!row.getFirst().equals("logical")) {
            notes.add("No change arrives until PostgreSQL is restarted after: ALTER SYSTEM SET wal_level = logical");
        }
        if (!isTrue(row.getLast())) {
            notes.add("The source lacks the publication. Run: CREATE PUBLICATION " + publicationName()
                    + " FOR ALL TABLES WITH (publish_via_partition_root = true)");
        }
        return notes;
    }

    /** Returns the name of the connector's publication as far as it is known, for a statement. */
    private String publicationName() {
        return source.ask(
                "SELECT quote_ident(coalesce(nullif(?, ''), (SELECT min(pubname::text) FROM pg_publication HAVING count(*) = 1), 'dbz_publication'))",
                publication).getFirst().getFirst();
    }

    Optional<SourceTable> table(String name) {
        return source.ask(
                "SELECT c.oid, quote_ident(n.nspname) || '.' || quote_ident(c.relname), c.relkind = 'p', c.relispartition,"
                        + " EXISTS (SELECT FROM pg_inherits WHERE inhparent = c.oid), c.relpersistence = 'u', c.relreplident"
                        + TABLES
                        + " AND n.nspname || '.' || c.relname = ?",
                name)
                .stream()
                .findFirst()
                .map(row -> table(name, new Relation(row.get(0), row.get(1), isTrue(row.get(2)), isTrue(row.get(3)),
                        isTrue(row.get(4)), isTrue(row.get(5)), row.get(6))));
    }

    private SourceTable table(String name, Relation relation) {
        List<Index> indexes = indexes(relation);
        List<List<String>> published = source.ask(PUBLISHED, name, publication);
        List<String> notes = new ArrayList<>();
        publicationNote(relation, published).ifPresent(notes::add);
        identityNote(relation, indexes).ifPresent(notes::add);
        if (relation.hasChildren() && !relation.isPartitioned()) {
            notes.add(
                    "The rows of the tables that inherit from it come only in a snapshot. Mirror those tables, or use partitions.");
        }
        List<SourceField> columns = new ArrayList<>();
        for (List<String> row : source.ask(COLUMNS, relation.id(), relation.id())) {
            BaseType type = new BaseType(row.get(7), row.get(8), Integer.parseInt(row.get(9)), row.get(10).equals("e"),
                    isTrue(row.get(11)));
            columns.add(column(row, type));
            if (isTrue(row.get(5))) {
                notes.add("Column " + row.getFirst()
                        + " is generated, so changes do not carry it and it cannot stay equal. Compute it in your queries.");
            } else if (PostgreSqlTypes.lacksPlaceholder(type) && !relation.identity().equals("f")) {
                notes.add("An update of another column erases a large value of " + row.getFirst() + " in the mirror."
                        + fullIdentity(relation));
            }
        }
        return new SourceTable(name, relation.quotedName(), Long.parseLong(relation.id()), columns,
                indexes.stream().filter(Index::isPrimary).findFirst().map(Index::columns).orElse(List.of()),
                indexes.stream().filter(Index::isNotNull).map(index -> Set.copyOf(index.columns())).toList(),
                !published.isEmpty() && isTrue(published.getFirst().get(2)), false, notes);
    }

    private static SourceField column(List<String> row, BaseType type) {
        Optional<SourceField.Reading> reading = PostgreSqlTypes.readingOf("t." + row.get(1), type);
        String whyUnread = !isTrue(row.get(6)) ? "the connection's user may not read it"
                : isTrue(row.get(5)) ? "it is generated"
                        : row.get(10).equals("c") ? "Debezium does not send a composite type"
                                : reading.isEmpty() ? "it has the type " + row.get(3) : "";
        return new SourceField(row.get(0), Integer.parseInt(row.get(2)), row.get(3), !isTrue(row.get(4)),
                reading.filter(_ -> whyUnread.isEmpty()),
                whyUnread, Optional.of(row.get(13)).filter(_ -> isTrue(row.get(12)) && whyUnread.isEmpty()));
    }

    private List<Index> indexes(Relation relation) {
        return source.ask(INDEXES, relation.id())
                .stream()
                .collect(Collectors.groupingBy(List::getFirst, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(rows -> new Index(rows.stream().map(row -> row.get(1)).toList(),
                        rows.stream().allMatch(row -> isTrue(row.get(2))),
                        isTrue(rows.getFirst().get(3)), isTrue(rows.getFirst().get(4)),
                        !isTrue(rows.getFirst().get(5))))
                .toList();
    }

    private Optional<String> publicationNote(Relation relation, List<List<String>> published) {
        if (relation.isUnlogged()) {
            return Optional.of("The table is UNLOGGED, so its changes do not arrive. Run: ALTER TABLE "
                    + relation.quotedName() + " SET LOGGED");
        }
        if (published.isEmpty()) {
            String alter = " Run: ALTER PUBLICATION " + publicationName();
            return Optional.of(relation.isPartition()
                    ? "It is a partition, whose changes come under the name of its table. Name it in the connector's table.exclude.list."
                    : relation.isPartitioned()
                            ? "Its changes arrive only if it is published as one table." + alter
                                    + " SET (publish_via_partition_root = true)"
                            : "The table is in no publication, so its changes do not arrive." + alter + " ADD TABLE "
                                    + relation.quotedName());
        }
        return Optional
                .of("The publication leaves out some kinds of changes. Run: ALTER PUBLICATION "
                        + published.getFirst().getFirst()
                        + " SET (publish = 'insert, update, delete, truncate')")
                .filter(_ -> !isTrue(published.getFirst().get(1)));
    }

    private static Optional<String> identityNote(Relation relation, List<Index> indexes) {
        Optional<Index> primary = indexes.stream().filter(Index::isPrimary).findFirst();
        Optional<String> why = Optional.ofNullable(switch (relation.identity()) {
            case "f" -> null;
            case "i" -> primary.filter(index -> !index.isIdentity()).isPresent()
                    ? "Its replica identity is not its primary key, so deletes arrive without their key."
                    : null;
            default -> relation.identity().equals("n") || primary.filter(index -> !index.isDeferrable()).isEmpty()
                    ? "It has no replica identity, so PostgreSQL refuses its updates and deletes while it is published."
                    : null;
        });
        return why.map(text -> text + fullIdentity(relation));
    }

    private static String fullIdentity(Relation relation) {
        return " Run: ALTER TABLE " + relation.quotedName() + " REPLICA IDENTITY FULL";
    }
}
