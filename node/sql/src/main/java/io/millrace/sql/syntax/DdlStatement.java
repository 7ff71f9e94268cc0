package io.millrace.sql.syntax;

import io.millrace.sql.syntax.Statement.EntityKind;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A statement that changes what exists. It may be run on all nodes: {@link #cluster()}. Immutable. */
public sealed interface DdlStatement extends Statement
        permits DdlStatement.CreateDatabase, DdlStatement.CreateTableOrView,
        DdlStatement.CreateFunction, DdlStatement.DropFunction,
        DdlStatement.CreateNamedCollection, DdlStatement.AlterNamedCollection, DdlStatement.DropNamedCollection,
        DdlStatement.Drop, DdlStatement.Detach, DdlStatement.Attach, DdlStatement.Truncate, DdlStatement.Rename,
        DdlStatement.Undrop, DdlStatement.Exchange, DdlStatement.Optimize, DdlStatement.AlterTable,
        DdlStatement.DeleteFrom, AccessStatement {

    /** The name after ON CLUSTER, or null. */
    @Nullable
    String cluster();

    record CreateDatabase(boolean ifNotExists, String name, @Nullable String cluster, @Nullable Engine engine,
            List<Setting> settings, @Nullable String comment) implements DdlStatement {
        public CreateDatabase {
            settings = List.copyOf(settings);
        }
    }

    /** CREATE of a table, a dictionary or a view. */
    sealed interface CreateTableOrView extends DdlStatement {
        QualifiedName name();

        @Nullable
        UUID uuid();

        TableElements definition();

        default Storage storage() {
            return Storage.NONE;
        }

        @Nullable
        String comment();

        default CreateTableOrView withoutUuid() {
            return switch (this) {
                case CreateTable s -> new CreateTable(s.mode, s.temporary, s.ifNotExists, s.name, null, s.cluster,
                        s.definition, s.storage, s.as, s.comment);
                case CreateView s -> new CreateView(s.orReplace, s.ifNotExists, s.name, null, s.cluster, s.definition,
                        s.query, s.comment, s.security);
                case CreateMaterializedView s -> new CreateMaterializedView(s.orReplace, s.ifNotExists, s.name, null,
                        s.cluster, s.target, s.definition, s.storage, s.populate, s.refresh, s.query, s.comment,
                        s.security);
            };
        }

        /** @param storage a plain view has none, and ignores it */
        default CreateTableOrView with(
                QualifiedName name, TableElements definition, Storage storage, @Nullable String comment) {
            return switch (this) {
                case CreateTable s -> new CreateTable(s.mode, s.temporary, s.ifNotExists, name, s.uuid, s.cluster,
                        definition, storage, s.as, comment);
                case CreateView s -> new CreateView(s.orReplace, s.ifNotExists, name, s.uuid, s.cluster, definition,
                        s.query, comment, s.security);
                case CreateMaterializedView s -> new CreateMaterializedView(s.orReplace, s.ifNotExists, name, s.uuid,
                        s.cluster, s.target, definition, storage, s.populate, s.refresh, s.query, comment, s.security);
            };
        }
    }

    /**
     * CREATE TABLE.
     *
     * @param definition empty if the columns come from {@code as}
     * @param as where columns or rows come from; null if nothing follows AS
     */
    record CreateTable(CreateMode mode, boolean temporary, boolean ifNotExists, QualifiedName name,
            @Nullable UUID uuid, @Nullable String cluster, TableElements definition, Storage storage,
            @Nullable CreateSource as, @Nullable String comment) implements CreateTableOrView {
        /** Without options, source and comment. */
        public static CreateTable of(
                QualifiedName name, @Nullable UUID uuid, TableElements definition, Storage storage) {
            return new CreateTable(CreateMode.CREATE, false, false, name, uuid, null, definition, storage, null, null);
        }

        public CreateTable with(TableElements newDefinition, Storage newStorage) {
            return new CreateTable(mode, temporary, ifNotExists, name, uuid, cluster, newDefinition, newStorage, as,
                    comment);
        }

        public CreateTable with(@Nullable CreateSource source) {
            return new CreateTable(mode,
                    temporary, ifNotExists, name, uuid, cluster, definition, storage, source, comment);
        }
    }

    enum CreateMode {
        CREATE, CREATE_OR_REPLACE, REPLACE
    }

    sealed interface CreateSource {
        /** Makes the statement a CREATE DICTIONARY. */
        record OfDictionary(DictionaryClauses clauses) implements CreateSource {}

        /** {@code AS other_table}: its columns, its engine if none is written, and its rows if CLONE is written. */
        record OfTable(QualifiedName name, boolean withRows) implements CreateSource {
            public OfTable(QualifiedName name) {
                this(name, false);
            }
        }

        record OfFunction(Expression.FunctionCall call) implements CreateSource {}

        /** {@code AS SELECT}: columns of the result if none are written, and its rows unless EMPTY is written. */
        record OfQuery(Query query, boolean withRows) implements CreateSource {}
    }

    record CreateView(boolean orReplace, boolean ifNotExists, QualifiedName name, @Nullable UUID uuid,
            @Nullable String cluster, TableElements definition, Query query,
            @Nullable String comment, @Nullable ViewSecurity security) implements CreateTableOrView {}

    /**
     * CREATE MATERIALIZED VIEW, with a target ({@code TO}) or with the storage of its own inner table.
     *
     * @param definition empty if no columns are written
     */
    record CreateMaterializedView(boolean orReplace, boolean ifNotExists, QualifiedName name, @Nullable UUID uuid,
            @Nullable String cluster, @Nullable QualifiedName target, TableElements definition, Storage storage,
            boolean populate, @Nullable RefreshClause refresh, Query query,
            @Nullable String comment, @Nullable ViewSecurity security) implements CreateTableOrView {}

    record CreateFunction(boolean orReplace, boolean ifNotExists, String name, @Nullable String cluster,
            Expression.Lambda lambda) implements DdlStatement {}

    record DropFunction(boolean ifExists, String name, @Nullable String cluster) implements DdlStatement {}

    record CreateNamedCollection(boolean ifNotExists, String name, @Nullable String cluster,
            List<CollectionEntry> entries) implements DdlStatement {
        public CreateNamedCollection {
            entries = List.copyOf(entries);
        }
    }

    /** @param overridable null if not written */
    record CollectionEntry(String key, Literal value, @Nullable Boolean overridable) {
        /** Without the value, which may be a secret. */
        @Override
        public String toString() {
            return key;
        }
    }

    record AlterNamedCollection(boolean ifExists, String name, @Nullable String cluster, List<CollectionEntry> set,
            List<String> deleted) implements DdlStatement {
        public AlterNamedCollection {
            set = List.copyOf(set);
            deleted = List.copyOf(deleted);
        }
    }

    record DropNamedCollection(boolean ifExists, String name, @Nullable String cluster) implements DdlStatement {}

    record Drop(EntityKind kind, boolean temporary, boolean ifExists, List<QualifiedName> names,
            @Nullable String cluster, boolean sync) implements DdlStatement {
        public Drop {
            names = List.copyOf(names);
        }

        public Drop withSync() {
            return new Drop(kind, temporary, ifExists, names, cluster, true);
        }
    }

    record Detach(EntityKind kind, boolean ifExists, QualifiedName name, @Nullable String cluster,
            boolean permanently, boolean sync) implements DdlStatement {}

    record Attach(EntityKind kind, boolean ifNotExists, QualifiedName name,
            @Nullable String cluster) implements DdlStatement {}

    record Truncate(boolean ifExists, QualifiedName name, @Nullable String cluster,
            boolean sync) implements DdlStatement {}

    record Rename(List<RenamePair> pairs, @Nullable String cluster) implements DdlStatement {
        public Rename {
            pairs = List.copyOf(pairs);
        }
    }

    record RenamePair(boolean ifExists, QualifiedName from, QualifiedName to) {}

    /** @param uuid null: the table of this name that was dropped last */
    record Undrop(QualifiedName name, @Nullable UUID uuid, @Nullable String cluster) implements DdlStatement {}

    record Exchange(QualifiedName left, QualifiedName right, @Nullable String cluster) implements DdlStatement {}

    /** @param deduplicateBy null without DEDUPLICATE, empty without BY */
    record Optimize(QualifiedName name, @Nullable String cluster, @Nullable PartitionChoice partition, boolean isFinal,
            boolean isCleanup, @Nullable List<Expression> deduplicateBy) implements DdlStatement {
        public Optimize {
            deduplicateBy = deduplicateBy == null ? null : List.copyOf(deduplicateBy);
        }
    }

    record AlterTable(QualifiedName name, @Nullable String cluster, List<AlterAction> actions) implements DdlStatement {
        public AlterTable {
            actions = List.copyOf(actions);
        }
    }

    /** {@code DELETE FROM t WHERE condition}. */
    record DeleteFrom(QualifiedName name, @Nullable String cluster, @Nullable PartitionChoice partition,
            Expression where) implements DdlStatement {}

    // ------------------------------------------------------------------------------------------------ their pieces

    /** What stands in the parentheses of CREATE, but for the primary key, which is in {@link Storage}. */
    record TableElements(List<ColumnDefinition> columns, List<IndexDefinition> indexes,
            List<ConstraintDefinition> constraints, List<ProjectionDefinition> projections) {

        public static final TableElements NONE = new TableElements(List.of(), List.of(), List.of());

        public TableElements {
            columns = List.copyOf(columns);
            indexes = List.copyOf(indexes);
            constraints = List.copyOf(constraints);
            projections = List.copyOf(projections);
        }

        /** Without projections. */
        public TableElements(List<ColumnDefinition> columns, List<IndexDefinition> indexes,
                List<ConstraintDefinition> constraints) {
            this(columns, indexes, constraints, List.of());
        }

        public TableElements withColumns(List<ColumnDefinition> others) {
            return new TableElements(others, indexes, constraints, projections);
        }

        public boolean isEmpty() {
            return equals(NONE);
        }
    }

    /**
     * A column.
     *
     * @param type null if the default's type is meant, or if ALTER changes something else
     * @param nullable true for NULL, false for NOT NULL, null if neither is written
     * @param defaultKind null without DEFAULT, MATERIALIZED, ALIAS or EPHEMERAL
     * @param defaultExpression null also for an EPHEMERAL without expression
     * @param codecs what stands in CODEC(...)
     */
    record ColumnDefinition(String name, @Nullable TypeName type, @Nullable Boolean nullable,
            @Nullable DefaultKind defaultKind, @Nullable Expression defaultExpression, @Nullable String comment,
            List<Expression> codecs, @Nullable Expression ttl) {
        public ColumnDefinition {
            codecs = List.copyOf(codecs);
            if (defaultExpression != null && defaultKind == null) {
                throw new IllegalArgumentException("default without kind: column=" + name);
            }
        }

        public static ColumnDefinition of(String name, TypeName type) {
            return new ColumnDefinition(name, type, null, null, null, null, List.of(), null);
        }
    }

    enum DefaultKind {
        DEFAULT, MATERIALIZED, ALIAS, EPHEMERAL
    }

    /** @param select has only WITH, its columns, WHERE and GROUP BY */
    record ProjectionDefinition(String name, Query.Select select, List<Expression> orderBy) {
        public ProjectionDefinition {
            orderBy = List.copyOf(orderBy);
        }
    }

    record IndexDefinition(String name, Expression expression, Expression type, long granularity) {

        /** The expression, or the elements of its tuple. */
        public List<Expression> expressions() {
            return expression.untupled();
        }

        /** In lower case, without arguments. */
        public String typeName() {
            return (type instanceof Expression.FunctionCall call ? call.name()
                    : ((Expression.Identifier) type).joined()).toLowerCase(Locale.ROOT);
        }
    }

    /** @param assume ASSUME rather than CHECK */
    record ConstraintDefinition(String name, boolean assume, Expression condition) {}

    /** @param arguments null if no parentheses were written */
    record Engine(String name, @Nullable List<Expression> arguments) {
        public Engine {
            arguments = arguments == null ? null : List.copyOf(arguments);
        }

        /** The arguments, none without parentheses. */
        public List<Expression> argumentList() {
            return arguments == null ? List.of() : arguments;
        }
    }

    /** PARTITION BY, PRIMARY KEY or ORDER BY of a table, its tuple taken apart. */
    record Key(List<KeyElement> elements, KeyForm form) {
        /** The key of a table that is not sorted. */
        public static final Key NONE = new Key(List.of(), KeyForm.TUPLE);

        public Key {
            elements = List.copyOf(elements);
            if (form == KeyForm.BARE && elements.size() != 1) {
                throw new IllegalArgumentException("elements without parentheses: " + elements.size());
            }
        }

        public List<Expression> expressions() {
            return elements.stream().map(KeyElement::expression).toList();
        }
    }

    /** @param descending only in ORDER BY */
    record KeyElement(Expression expression, boolean descending) {}

    /** How a key is written, which SHOW CREATE keeps. */
    enum KeyForm {
        /** {@code a} */
        BARE,
        /** {@code (a, b)} */
        PARENTHESES,
        /** {@code tuple(a, b)} */
        TUPLE
    }

    /** Engine and its clauses; all absent in {@link #NONE}. */
    record Storage(@Nullable Engine engine, @Nullable Key partitionBy, @Nullable Key primaryKey,
            @Nullable Key orderBy, @Nullable Expression sampleBy, List<TtlElement> ttl,
            List<Setting> settings) {

        public static final Storage NONE = new Storage(null, null, null, null, null, List.of(), List.of());

        public Storage {
            ttl = List.copyOf(ttl);
            settings = List.copyOf(settings);
        }

        public Storage withEngine(@Nullable Engine other) {
            return new Storage(other, partitionBy, primaryKey, orderBy, sampleBy, ttl, settings);
        }

        public Storage withSettings(List<Setting> others) {
            return new Storage(engine, partitionBy, primaryKey, orderBy, sampleBy, ttl, others);
        }

        public Storage plus(Setting setting) {
            return withSettings(Stream.concat(settings.stream(), Stream.of(setting)).toList());
        }
    }

    /**
     * One rule of a table's TTL.
     *
     * @param destination null if rows are deleted or grouped
     */
    record TtlElement(Expression expression, @Nullable TtlDestination destination, @Nullable Expression where,
            List<Expression> groupBy, List<AlterAction.Assignment> assignments) {
        public TtlElement {
            groupBy = List.copyOf(groupBy);
            assignments = List.copyOf(assignments);
        }
    }

    /** How expired rows are kept. */
    sealed interface TtlDestination {
        /** @param kind DISK or VOLUME */
        record Move(String kind, boolean ifExists, String name) implements TtlDestination {}

        record Recompress(List<Expression> codecs) implements TtlDestination {
            public Recompress {
                codecs = List.copyOf(codecs);
            }
        }
    }

    /** {@code PARTITION expression}, {@code PARTITION ID 'id'} or {@code PARTITION ALL}. */
    sealed interface PartitionChoice {

        record ByValue(Expression value) implements PartitionChoice {}

        record ById(String id) implements PartitionChoice {}

        enum All implements PartitionChoice {
            ALL
        }
    }
}
