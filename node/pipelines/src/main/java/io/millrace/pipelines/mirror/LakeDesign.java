package io.millrace.pipelines.mirror;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.IncrementalResults;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.system.TextRows;
import io.millrace.database.table.iceberg.IcebergSetting;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.ChangeColumns;
import io.millrace.lake.schema.LakeTypes;
import io.millrace.pipelines.naming.LakeRequest;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Field;
import io.millrace.values.type.TypeTraits;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which statement brings the Iceberg table of a mirror, and the view that writes to it, nearer to the mirror's key. Pure. */
record LakeDesign(MirrorTables mirror, Catalog catalog, LakeRequest lake, long intervalSeconds) {
    /**
     * Returns nothing if both are as they should be. The view itself follows all other changes of the mirror's columns. One with another query is
     * the user's, and stays.
     *
     * @throws UserException NOT_IMPLEMENTED (48) if the mirror has no key
     */
    Optional<String> nextStatement() {
        Optional<TableEntry> view = catalog.entry(mirror.lakeViewName());
        view.filter(found -> !found.isIncremental()).ifPresent(found -> {
            throw new UserException(ErrorCode.TABLE_ALREADY_EXISTS,
                    "The view for the lake needs the name " + found.name() + ". Rename what has it");
        });
        if (view.filter(found -> found.isDetached() || !hasOwnQuery(found)).isPresent()) {
            return Optional.empty();
        }
        if (mirror.history().key().isEmpty()) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "The source table has no key, so its rows cannot be told apart in a lake."
                            + " Give it a primary key, or set message.key.columns in the connector");
        }
        Optional<TableEntry> table = catalog.entry(mirror.lakeName());
        if (view.isPresent()) {
            boolean hasKey = view.get()
                    .target()
                    .flatMap(catalog::entry)
                    .map(LakeDesign::keyOf)
                    .equals(Optional.of(keyOf(mirror.local())));
            return hasKey && table.isPresent() ? Optional.empty()
                    : Optional.of("DROP VIEW " + SqlText.name(mirror.lakeViewName()));
        }
        if (table.isEmpty()) {
            return Optional
                    .of(table("CREATE", lake.engine(mirror.target().name()), lake.settingsOf(mirror.target().name())));
        }
        return Optional.of(!table.get().isKeyedLake() || fits(table.get()) ? view() : replacement(table.get()));
    }

    private String query() {
        return "SELECT * EXCEPT (" + ChangeColumns.VERSION + ", " + ChangeColumns.DELETED + ") FROM "
                + SqlText.name(mirror.target().name());
    }

    private boolean hasOwnQuery(TableEntry view) {
        return SqlText.format(view.query().orElseThrow()).equals(SqlText.format(TextRows.parse(query())));
    }

    private String view() {
        return "CREATE MATERIALIZED VIEW " + SqlText.name(mirror.lakeViewName()) + " REFRESH EVERY " + intervalSeconds
                + " SECOND INCREMENTAL TO "
                + SqlText.name(mirror.lakeName()) + " AS " + query();
    }

    /** With the types that the key has in a lake. */
    private static List<Field> keyOf(TableEntry table) {
        return Objects.requireNonNull(table.storage().orderBy())
                .expressions()
                .stream()
                .flatMap(each -> each instanceof Expression.Identifier name ? table.column(name.joined()).stream()
                        : Stream.empty())
                .map(column -> new Field(column.name(), LakeTypes.orText(TypeTraits.plain(column.type()))))
                .toList();
    }

    private static List<String> keyNamesOf(TableEntry table) {
        return keyOf(table).stream().map(Field::name).toList();
    }

    private List<Field> columns() {
        return mirror.target()
                .columns()
                .stream()
                .filter(column -> column.isStored() && !IncrementalResults.isHidden(column)
                        && !ChangeColumns.includes(column.name()))
                .map(column -> new Field(column.name(), LakeTypes.orText(column.declaredType())))
                .toList();
    }

    private boolean fits(TableEntry table) {
        return keyNamesOf(table).equals(keyNamesOf(mirror.local()))
                && table.columns()
                        .stream()
                        .map(column -> new Field(column.name(), column.declaredType()))
                        .toList()
                        .equals(columns());
    }

    /** The new table has the place and the settings of the old one, and may replace the rows that the old one and its predecessors have written. */
    private String replacement(TableEntry old) {
        String name = IcebergSetting.ICEBERG_PREVIOUS_WRITERS.key();
        Setting writers = new Setting(name, new Literal.StringLiteral(
                old.uuid() + MirrorTables.setting(old, name).map(earlier -> "," + earlier).orElse("")));
        DdlStatement.Engine engine = old.engine().orElseThrow();
        return table("CREATE OR REPLACE",
                engine.argumentList()
                        .stream()
                        .map(SqlText::format)
                        .collect(Collectors.joining(", ", engine.name() + "(", ")")),
                Stream.concat(old.storage().settings().stream().filter(setting -> !setting.name().equals(name)),
                        Stream.of(writers)).toList());
    }

    private String table(String verb, String engine, List<Setting> settings) {
        Map<String, String> texts = new LinkedHashMap<>();
        settings.forEach(
                setting -> texts.put(setting.name(), SqlText.literal(Objects.requireNonNull(setting.value()))));
        return verb + " TABLE " + SqlText.name(mirror.lakeName()) + MirrorDesign.definitions(columns(), List.of())
                + " ENGINE = " + engine + " ORDER BY "
                + MirrorDesign.tuple(keyNamesOf(mirror.local()))
                + (texts.isEmpty() ? "" : " SETTINGS " + MirrorDesign.assignments(texts, ", "));
    }
}
