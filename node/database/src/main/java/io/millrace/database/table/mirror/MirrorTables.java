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
 * The catalog entries of the objects that together keep a copy of one source table (a mirror), all taken from the same catalog. Immutable.
 *
 * @param queue the Kafka table that reads Debezium's topic
 * @param view the materialized view that writes the changes to the target
 * @param target the table that users query
 * @param local the table that stores the rows: the target itself, or the table behind it if the target is Distributed
 */
public record MirrorTables(TableEntry queue, TableEntry view, TableEntry target, TableEntry local) {
    /**
     * The name of the Kafka table that lists the topics of a mirrored database, which gets a copy of the source table behind each of those
     * Debezium topics. That table reads no messages itself.
     */
    public static final String TOPICS = "_topics";
    /**
     * The name of the view that shows the state of a mirrored database. The tables for new topics are created with the rights of this
     * view's definer.
     */
    public static final String STATUS = "_status";
    /**
     * The SETTINGS clause to append to a query that must see all committed rows of the copy of a source table. The query runs as the
     * definer of a view, and the clause overrides the settings in that user's profile that could leave rows out.
     */
    public static final String ALL_ROWS = AllRows.CLAUSE + ", wait_for_kafka = 0, apply_mutations_on_fly = 1";

    public static boolean isQueue(TableEntry table) {
        return table.kind() == TableKind.KAFKA && setting(table, DebeziumSettings.VIEW).isPresent();
    }

    /**
     * Finds the materialized view and the tables through which a Kafka table feeds a mirror, which is a copy of a source table. The result
     * is empty if the Kafka table feeds no mirror, or if one of the other objects is missing. Detached objects count as present.
     */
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

    /**
     * Finds the materialized view and the tables through which a Kafka table feeds a mirror, which is a copy of a source table.
     *
     * @throws UserException UNKNOWN_TABLE (60) if the view or its target is missing
     */
    public static MirrorTables require(TableEntry queue, Catalog catalog) {
        return of(queue, catalog).orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_TABLE, "The view that "
                + DebeziumSettings.VIEW + " of " + queue.name() + " names is missing, or so is its target"));
    }

    /** @throws UserException BAD_ARGUMENTS (36) if the table is not the one that users query of a mirror */
    public static MirrorTables ofTarget(TableEntry table, Catalog catalog) {
        return all(catalog).filter(mirror -> mirror.target().uuid().equals(table.uuid()))
                .findFirst()
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Table " + table.name() + " is no mirror. See system.mirrors"));
    }

    public static Stream<MirrorTables> all(Catalog catalog) {
        return catalog.tables().flatMap(table -> of(table, catalog).stream());
    }

    /**
     * Returns the view {@link #STATUS} of a mirrored database, given the Kafka table that lists the database's topics. The result is empty
     * for any other table, and if the view is missing or runs with the rights of its reader, not those of a definer.
     */
    public static Optional<TableEntry> statusViewOf(TableEntry topics, Catalog catalog) {
        return topics.kind() != TableKind.KAFKA || !topics.name().name().equals(TOPICS) ? Optional.empty()
                : catalog.entry(QualifiedName.of(topics.database(), STATUS))
                        .filter(view -> view.kind() == TableKind.VIEW && view.hasOwnRights());
    }

    /** Returns the SELECT of the view {@link #STATUS}, which shows the rows of {@code system.mirrors} for one mirrored database. */
    public static String statusQuery(String database) {
        return "SELECT * FROM system.mirrors WHERE database = " + SqlText.string(database);
    }

    /**
     * Whether a view is the {@link #STATUS} view of a mirrored database and still has the query that it was created with. The query may
     * name any database, because a database can be restored under another name.
     */
    public static boolean isStatusView(TableEntry view) {
        return view.name().name().equals(STATUS) && view.query()
                .filter(query -> SyntaxTrees.any(query, node -> node instanceof Literal.StringLiteral database
                        && SqlText.format(query).equals(SqlText.format(TextRows.parse(statusQuery(database.value()))))))
                .isPresent();
    }

    /**
     * Returns the two temporary names that are used while the mirror's table is copied to give it another key. The first is for the
     * Distributed table over the copy, and the second for the copy itself.
     */
    public List<QualifiedName> copyNames() {
        return Stream.of("_all", "_copy")
                .map(ending -> QualifiedName.of(local.database(), "_cdc_" + queue.uuid() + ending))
                .toList();
    }

    /** Returns the name that a mirrored database with a lake gives to the mirror's Iceberg table. */
    public QualifiedName lakeName() {
        return QualifiedName.of(target.database(), "_" + target.name().name() + "_lake");
    }

    /** Returns the name of the incremental view that writes to the table of {@link #lakeName}. */
    public QualifiedName lakeViewName() {
        return QualifiedName.of(target.database(), "_" + target.name().name() + "_lake_view");
    }

    /** Returns the name that a mirrored database gives to the table which stores the rows behind the Distributed table {@code table}. */
    public static String localNameOf(String table) {
        return "_" + table + "_local";
    }

    /**
     * Returns the value of a setting in the table's own SETTINGS clause, without looking at named collections or defaults. The result is
     * empty if the setting is absent or an empty text.
     */
    public static Optional<String> setting(TableEntry table, String name) {
        return table.storage()
                .settings()
                .stream()
                .filter(setting -> setting.name().equals(name) && setting.value() != null)
                .reduce((_, last) -> last)
                .map(setting -> Settings.text(Objects.requireNonNull(setting.value())))
                .filter(text -> !text.isEmpty());
    }

    /** Returns the Kafka table that lists the topics of the mirror's database, if that is a mirrored one. */
    public Optional<TableEntry> listingIn(Catalog catalog) {
        return catalog.entry(QualifiedName.of(queue.database(), TOPICS))
                .filter(topics -> statusViewOf(topics, catalog).isPresent());
    }

    public String topic() {
        return setting(queue, "kafka_topic_list").orElse("");
    }

    /** Returns the connector's prefix. A topic's name has that, then the schema or database, and then the table. */
    public String topicPrefix() {
        return topic().replaceFirst("(\\.[^.]*){2}$", "");
    }

    public SourceHistory history() {
        return historyOf(queue);
    }

    public static SourceHistory historyOf(TableEntry queue) {
        return SettingJson.parse(DebeziumSettings.HISTORY, setting(queue, DebeziumSettings.HISTORY).orElse(""),
                SourceHistory.class);
    }

    /**
     * Checks that no row policy hides rows of the mirror's table from the definer of its materialized view. The mirror copies, deletes and
     * looks up rows as that user, and would silently miss the hidden ones.
     *
     * @throws UserException ACCESS_DENIED (497) if a row policy filters the target or the table behind it
     */
    public void requireUnfiltered(Principal definer) {
        Stream.of(target, local).forEach(table -> definer.requireUnfiltered(table.database(), table.name().name()));
    }

    /**
     * Whether the mirror, which is the copy of a source table, lacks the Distributed table that it needs to reach its rows on all shards.
     * That is the case for a mirror with a key that was created on one shard, once the cluster has several shards.
     */
    public boolean needsDistributedTable(Topology cluster) {
        return !isSharded() && !cluster.isOneShard() && !history().key().isEmpty();
    }

    public boolean isSharded() {
        return !target.uuid().equals(local.uuid());
    }
}
