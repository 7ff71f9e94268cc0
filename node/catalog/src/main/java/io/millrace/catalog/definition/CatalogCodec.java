package io.millrace.catalog.definition;

import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.EntityCodec;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.UserFunctions;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The catalog as stored by a node: JSON with a format number; statements as text.
 *
 * <pre>
 * {"format": 1, "ddlIndex": 7, "formatLevel": 2, "databases": [{"name": "default", "uuid": "…", "tables": [
 *   {"create": "CREATE TABLE …", "columnIds": {"a": 1}, "nextColumnId": 2, "schemaVersion": 0, "detached": false}]}]}
 * </pre>
 *
 * Format 2 adds {@code "typeChanges"} to a table, and the lists {@code "dropped"} and {@code "collections"} (CREATE statements).
 * It is written only when needed. Format 3 is the same, but leaves out the tables of a base catalog.
 * Format 4 is format 2 with the list {@code "functions"} (CREATE statements), which format 3 may have too.
 * Format 5 is format 4 with the list {@code "staged"}, which format 3 may have too: id, node, instance, held tables and a catalog.
 * Format 6 is format 5 with the list {@code "access"}, see {@link EntityCodec}. Format 3 never has it.
 * From format level 8 on, a view may have {@code "history"} in any of them. Formats 3, 5 and 6 may have the list {@code "jobs"}: id, whether
 * it is swapped, the tables that it uses, and its shadows.
 */
public final class CatalogCodec {
    private static final int FORMAT = 1;
    private static final int SECOND_FORMAT = 2;
    private static final int ADDITIONS_FORMAT = 3;
    private static final int FUNCTIONS_FORMAT = 4;
    private static final int STAGED_FORMAT = 5;
    private static final int ACCESS_FORMAT = 6;

    private CatalogCodec() {}

    public static byte[] encode(Catalog catalog) {
        if (!catalog.directory().isEmpty()) {
            return encode(catalog, ACCESS_FORMAT, _ -> true);
        }
        if (!catalog.staged().isEmpty() || !catalog.jobs().isEmpty()) {
            return encode(catalog, STAGED_FORMAT, _ -> true);
        }
        if (!catalog.functions().byName().isEmpty()) {
            return encode(catalog, FUNCTIONS_FORMAT, _ -> true);
        }
        return encode(catalog, needsSecondFormat(catalog) ? SECOND_FORMAT : FORMAT, _ -> true);
    }

    /** The other tables must be exactly those of the base. The directory is left out. */
    public static byte[] encodeAdditions(Catalog catalog, Predicate<TableEntry> isAdded) {
        return encode(catalog, ADDITIONS_FORMAT, isAdded);
    }

    private static byte[] encode(Catalog catalog, int format, Predicate<TableEntry> isIncluded) {
        List<Fields> databases = new ArrayList<>();
        for (DatabaseEntry database : catalog.databases().values()) {
            databases.add(new Fields().with("name", database.name())
                    .with("uuid", database.uuid().toString())
                    .withObjects("tables",
                            database.tables().values().stream().filter(isIncluded).map(CatalogCodec::encode).toList()));
        }
        Fields root = new Fields().with("format", format)
                .with("ddlIndex", catalog.ddlIndex())
                .with("formatLevel", catalog.formatLevel())
                .withObjects("databases", databases);
        if (!catalog.collections().isEmpty()) {
            root = root.withStrings("collections",
                    catalog.collections().values().stream().map(NamedCollection::statement).toList());
        }
        UserFunctions functions = catalog.functions();
        if (!functions.byName().isEmpty()) {
            root = root.withStrings("functions",
                    functions.byName().keySet().stream().map(functions::createStatement).toList());
        }
        if (!catalog.staged().isEmpty()) {
            root = root.withObjects("staged", catalog.staged().stream().map(CatalogCodec::encodeStaged).toList());
        }
        if (!catalog.jobs().isEmpty()) {
            root = root.withObjects("jobs", catalog.jobs().stream().map(CatalogCodec::encodeJob).toList());
        }
        if (format == ACCESS_FORMAT) {
            root = root.withObjects("access", catalog.directory().entities().map(EntityCodec::encode).toList());
        }
        List<Fields> dropped = catalog.dropped()
                .stream()
                .map(d -> encode(d.table()).with("keptUntilMs", d.keptUntilMs()))
                .toList();
        return (dropped.isEmpty() ? root : root.withObjects("dropped", dropped)).toJson()
                .getBytes(StandardCharsets.UTF_8);
    }

    private static Fields encodeStaged(StagedRestore restore) {
        return new Fields().with("id", restore.id().toString())
                .with("node", restore.node())
                .with("instance", restore.instanceId())
                .withStrings("held", restore.heldTables().stream().map(UUID::toString).sorted().toList())
                .with("catalog", Fields.ofJson(new String(encode(restore.contents()), StandardCharsets.UTF_8)));
    }

    private static StagedRestore decodeStaged(Fields fields) {
        return new StagedRestore(UUID.fromString(fields.string("id")), fields.string("node"), fields.string("instance"),
                decode(fields.object("catalog").toJson().getBytes(StandardCharsets.UTF_8)),
                fields.strings("held").stream().map(UUID::fromString).collect(Collectors.toSet()));
    }

    public static Fields encodeJob(ShadowJob job) {
        return new Fields().with("id", job.id().toString())
                .with("swapped", job.isSwapped())
                .withStrings("uses", job.uses().stream().map(UUID::toString).toList())
                .withObjects("shadows",
                        job.shadows()
                                .stream()
                                .map(shadow -> new Fields().with("of", shadow.of().toString())
                                        .with("table", encode(shadow.table())))
                                .toList());
    }

    public static ShadowJob decodeJob(Fields fields) {
        return new ShadowJob(UUID.fromString(fields.string("id")), fields.booleanValue("swapped"),
                fields.strings("uses").stream().map(UUID::fromString).toList(),
                fields.objects("shadows")
                        .stream()
                        .map(shadow -> new ShadowJob.Shadow(UUID.fromString(shadow.string("of")),
                                decodeOrKeep(shadow.object("table"))))
                        .toList());
    }

    private static Fields encode(TableEntry table) {
        if (table.unread() != null) {
            return table.unread().fields().with("detached", table.isDetached());
        }
        Fields ids = new Fields();
        table.columns().forEach(column -> ids.with(column.name(), column.id()));
        Fields fields = new Fields().with("create", SqlText.format(table.create()))
                .with("columnIds", ids)
                .with("nextColumnId", table.nextColumnId())
                .with("schemaVersion", table.schemaVersion())
                .with("detached", table.isDetached());
        if (table.history() != TableEntry.History.NONE) {
            fields = fields.with("history", table.history().name());
        }
        List<Fields> changes = table.columns()
                .stream()
                .flatMap(column -> column.typeChanges().stream().map(change -> encodeChange(column.id(), change)))
                .toList();
        return changes.isEmpty() ? fields : fields.withObjects("typeChanges", changes);
    }

    /** @throws CorruptionException when the bytes are not a catalog of this format */
    public static Catalog decode(byte[] bytes) {
        return decode(bytes, null);
    }

    /** @param base is read only if {@code bytes} are additions */
    public static Catalog decode(byte[] bytes, byte @Nullable [] base) {
        try {
            Fields root = Fields.ofJson(new String(bytes, StandardCharsets.UTF_8));
            Catalog before = Catalog.EMPTY;
            if (base != null && root.longValue("format") == ADDITIONS_FORMAT) {
                before = decode(base);
            } else if (root.longValue("format") < FORMAT || root.longValue("format") > ACCESS_FORMAT
                    || root.longValue("format") == ADDITIONS_FORMAT) {
                throw new CorruptionException(
                        "format " + root.longValue("format") + ", expected " + FORMAT + ", " + SECOND_FORMAT + ", "
                                + FUNCTIONS_FORMAT + ", " + STAGED_FORMAT + " or " + ACCESS_FORMAT);
            }
            Map<String, DatabaseEntry> databases = new TreeMap<>();
            for (Fields database : root.objects("databases")) {
                String name = database.string("name");
                Map<String, TableEntry> tables = new TreeMap<>(
                        before.database(name).map(DatabaseEntry::tables).orElse(Map.of()));
                for (Fields table : database.objects("tables")) {
                    TableEntry entry = decodeOrKeep(table);
                    tables.put(entry.name().name(), entry);
                }
                databases.put(name, new DatabaseEntry(name, UUID.fromString(database.string("uuid")), tables));
            }
            List<DroppedTable> dropped = !root.has("dropped") ? List.of()
                    : root.objects("dropped")
                            .stream()
                            .map(table -> new DroppedTable(decodeOrKeep(table), table.longValue("keptUntilMs")))
                            .toList();
            return new Catalog(databases, root.longValue("ddlIndex"),
                    (int) root.longValue("formatLevel", FormatLevel.FIRST), dropped, collections(root),
                    functions(root),
                    root.has("staged") ? root.objects("staged").stream().map(CatalogCodec::decodeStaged).toList()
                            : List.of(),
                    root.has("access") ? Directory.EMPTY.plus(root.objects("access").stream().map(EntityCodec::decode))
                            : Directory.EMPTY,
                    root.has("jobs") ? root.objects("jobs").stream().map(CatalogCodec::decodeJob).toList() : List.of());
        } catch (CorruptionException e) {
            throw new CorruptionException("stored catalog cannot be read: " + e.getMessage(), e);
        } catch (UserException | IllegalArgumentException | IllegalStateException e) {
            throw new CorruptionException("stored catalog is invalid: " + e.getMessage(), e);
        }
    }

    /** A definition that cannot be decoded makes its table unreadable; it does not stop the node. */
    private static TableEntry decodeOrKeep(Fields fields) {
        try {
            return decode(fields);
        } catch (CorruptionException | UserException | IllegalArgumentException | IllegalStateException e) {
            return UnreadDefinition.keep(fields, e);
        }
    }

    private static TableEntry decode(Fields fields) {
        String text = fields.string("create");
        if (!(SqlParser.parse(text).statement() instanceof DdlStatement create)) {
            throw new CorruptionException("a statement creates nothing: " + text);
        }
        TableEntry fresh = TableEntries.of(create).getLast();
        Fields ids = fields.object("columnIds");
        List<CatalogColumn> columns = new ArrayList<>();
        for (CatalogColumn column : fresh.columns()) {
            if (!ids.has(column.name())) {
                throw new CorruptionException("no id for column " + column.name() + " of " + fresh.name());
            }
            int id = ids.intValue(column.name());
            columns.add(new CatalogColumn(id, column.declaredType(), column.written(), typeChanges(fields, id)));
        }
        return new TableEntry(create, fresh.kind(), columns, fields.intValue("nextColumnId"),
                fields.intValue("schemaVersion"), fields.booleanValue("detached"))
                .with(fields.optionalString("history")
                        .map(TableEntry.History::valueOf)
                        .orElse(TableEntry.History.NONE));
    }

    private static Fields encodeChange(int columnId, TypeChange change) {
        Fields fields = new Fields().with("columnId", columnId)
                .with("schemaVersion", change.schemaVersion())
                .with("type", change.type().text())
                .with("keepsValues", change.keepsValues());
        return change.nullValue() == null ? fields : fields.with("nullValue", SqlText.format(change.nullValue()));
    }

    private static List<TypeChange> typeChanges(Fields table, int columnId) {
        return !table.has("typeChanges") ? List.of()
                : table.objects("typeChanges")
                        .stream()
                        .filter(change -> change.intValue("columnId") == columnId)
                        .map(change -> new TypeChange(change.intValue("schemaVersion"),
                                DataTypes.parse(change.string("type")),
                                change.optionalString("nullValue").map(SqlParser::parseExpression).orElse(null),
                                change.booleanValue("keepsValues")))
                        .toList();
    }

    private static boolean needsSecondFormat(Catalog catalog) {
        return !catalog.collections().isEmpty() || !catalog.dropped().isEmpty() || catalog.tables()
                .flatMap(table -> table.columns().stream())
                .anyMatch(column -> !column.typeChanges().isEmpty());
    }

    private static UserFunctions functions(Fields root) {
        Map<String, Expression.Lambda> functions = new TreeMap<>();
        for (String text : root.has("functions") ? root.strings("functions") : List.<String> of()) {
            if (!(SqlParser.parse(text).statement() instanceof DdlStatement.CreateFunction create)) {
                throw new CorruptionException("not a function: " + SecretText.hide(text));
            }
            functions.put(create.name(), create.lambda());
        }
        return new UserFunctions(functions);
    }

    private static Map<String, NamedCollection> collections(Fields root) {
        Map<String, NamedCollection> collections = new TreeMap<>();
        for (String text : root.has("collections") ? root.strings("collections") : List.<String> of()) {
            if (!(SqlParser.parse(text).statement() instanceof DdlStatement.CreateNamedCollection create)) {
                throw new CorruptionException("not a named collection: " + SecretText.hide(text));
            }
            collections.put(create.name(), NamedCollection.of(create));
        }
        return collections;
    }
}
