package io.millrace.database.table.mirror;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.coordination.shard.Topology;
import io.millrace.database.system.TextRows;
import io.millrace.formats.debezium.SettingJson;
import io.millrace.formats.debezium.SourceHistory;
import io.millrace.ingest.settings.DebeziumSettings;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.AllRows;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The objects of one mirrored table, in one catalog. Pure.
 *
 * @param target what the view writes to, and what users query
 * @param local  what stores the rows: the target, or the table behind it
 */
public record MirrorTables(TableEntry queue, TableEntry view, TableEntry target, TableEntry local) {
    /** The Kafka table that lists the topics of a mirrored database. It reads nothing. */
    public static final String TOPICS = "_topics";
    /** The view of such a database whose definer creates its tables. */
    public static final String STATUS = "_status";
    /** For the end of a query that must see all committed rows of the target, whatever the definer's profile says. */
    public static final String ALL_ROWS = AllRows.CLAUSE + ", wait_for_kafka = 0, apply_mutations_on_fly = 1";

    public static boolean isQueue(TableEntry table) {
        return table.kind() == TableKind.KAFKA && setting(table, DebeziumSettings.VIEW).isPresent();
    }

    /** Empty unless it is a mirror's Kafka table, and the other objects are there. They may be detached. */
    public static Optional<MirrorTables> of(TableEntry queue, Catalog catalog) {
        return setting(queue, DebeziumSettings.VIEW).filter(_ -> queue.kind() == TableKind.KAFKA)
                .flatMap(name -> catalog.entry(QualifiedName.of(queue.database(), name)))
                .filter(view -> ViewSources.of(view).equals(Optional.of(queue.name())))
                .flatMap(view -> view.target()
                        .flatMap(catalog::entry)
                        .flatMap(target -> target.passesTo()
                                .map(catalog::entry)
                                .orElse(Optional.of(target))
                                .map(local -> new MirrorTables(queue, view, target, local))));
    }

    /** @throws UserException UNKNOWN_TABLE (60) */
    public static MirrorTables require(TableEntry queue, Catalog catalog) {
        return of(queue, catalog).orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_TABLE, "The view that "
                + DebeziumSettings.VIEW + " of " + queue.name() + " names is missing, or so is its target"));
    }

    public static Stream<MirrorTables> all(Catalog catalog) {
        return catalog.tables().flatMap(table -> of(table, catalog).stream());
    }

    /** If the table lists the topics of a mirrored database, the view {@link #STATUS} of that database. */
    public static Optional<TableEntry> statusViewOf(TableEntry topics, Catalog catalog) {
        return topics.kind() != TableKind.KAFKA || !topics.name().name().equals(TOPICS) ? Optional.empty()
                : catalog.entry(QualifiedName.of(topics.database(), STATUS))
                        .filter(view -> view.kind() == TableKind.VIEW && view.hasOwnRights());
    }

    /** The query of the view {@link #STATUS}. */
    public static String statusQuery(String database) {
        return "SELECT * FROM system.mirrors WHERE database = " + SqlText.string(database);
    }

    /** Whether it is a view {@link #STATUS} with the query that it was made with. A restored one may name another database. */
    public static boolean isStatusView(TableEntry view) {
        return view.name().name().equals(STATUS) && view.query()
                .filter(query -> SyntaxTrees.any(query, node -> node instanceof Literal.StringLiteral database
                        && SqlText.format(query).equals(SqlText.format(TextRows.parse(statusQuery(database.value()))))))
                .isPresent();
    }

    /** The names under which the table is copied when its key changes: the Distributed table of the copy, and the copy. */
    public List<QualifiedName> copyNames() {
        return Stream.of("_all", "_copy")
                .map(ending -> QualifiedName.of(local.database(), "_cdc_" + queue.uuid() + ending))
                .toList();
    }

    /** The name that a mirrored database gives the table behind a Distributed one. */
    public static String localNameOf(String table) {
        return "_" + table + "_local";
    }

    /** Of the table's own SETTINGS. */
    public static Optional<String> setting(TableEntry table, String name) {
        return table.storage()
                .settings()
                .stream()
                .filter(setting -> setting.name().equals(name) && setting.value() != null)
                .reduce((_, last) -> last)
                .map(setting -> Settings.text(Objects.requireNonNull(setting.value())))
                .filter(text -> !text.isEmpty());
    }

    public SourceHistory history() {
        return SettingJson.parse(DebeziumSettings.HISTORY, setting(queue, DebeziumSettings.HISTORY).orElse(""),
                SourceHistory.class);
    }

    /** @throws UserException ACCESS_DENIED (497) if a row policy would keep rows from what the definer copies, deletes or looks up */
    public void requireUnfiltered(Principal definer) {
        Stream.of(target, local).forEach(table -> definer.requireUnfiltered(table.database(), table.name().name()));
    }

    /** Whether it has a key, and was made before the cluster had several shards. */
    public boolean needsDistributedTable(Topology cluster) {
        return !isSharded() && !cluster.isOneShard() && !history().key().isEmpty();
    }

    public boolean isSharded() {
        return !target.uuid().equals(local.uuid());
    }
}
