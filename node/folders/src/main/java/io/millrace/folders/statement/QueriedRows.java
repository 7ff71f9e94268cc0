package io.millrace.folders.statement;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.database.table.insert.RetypedColumns;
import io.millrace.folders.applied.SqlSender;
import io.millrace.folders.plan.RowFacts;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.AllRows;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Answers a plan's questions by queries, each only when it is asked. Used by the thread of one statement. */
final class QueriedRows implements RowFacts {
    private final SqlSender node;
    private final Principal user;
    private final Catalog catalog;
    private final boolean isOneShard;
    private @Nullable Map<QualifiedName, Size> sizes;

    QueriedRows(SqlSender node, Principal user, Catalog catalog, boolean isOneShard) {
        this.node = node;
        this.user = user;
        this.catalog = catalog;
        this.isOneShard = isOneShard;
    }

    @Override
    public Optional<Size> sizeOf(QualifiedName table) {
        Optional<TableEntry> entry = catalog.attached(table).filter(found -> found.kind() == TableKind.MERGE_TREE);
        return entry.map(_ -> sizes().getOrDefault(table, new Size(0, 0)));
    }

    boolean exists(QualifiedName table) {
        return catalog.entry(table).isPresent();
    }

    /** Returns the size only to a user who could count the rows. */
    Optional<Size> shownSizeOf(QualifiedName table) {
        return catalog.attached(table).filter(this::isReadable).flatMap(_ -> sizeOf(table));
    }

    private boolean isReadable(TableEntry table) {
        QualifiedName name = catalog.tables()
                .filter(view -> table.name().isInnerTable() && view.innerTable().equals(Optional.of(table.name())))
                .findFirst()
                .orElse(table)
                .name();
        return user.seesWhole(table.database(), name.name());
    }

    /** A shard that is down is left out. POPULATE and DROP check its rows themselves. */
    private Map<QualifiedName, Size> sizes() {
        if (sizes == null) {
            Map<QualifiedName, Size> all = new HashMap<>();
            for (List<String> row : node
                    .ask("SELECT database, table, toString(sum(rows)), toString(sum(bytes_on_disk)) FROM "
                            + (isOneShard ? "system.parts" : "cluster(default, system.parts)")
                            + " WHERE active GROUP BY database, table"
                            + (isOneShard ? "" : ", _shard_num") + " SETTINGS skip_unavailable_shards = 1")) {
                QualifiedName name = QualifiedName.of(row.getFirst(), row.get(1));
                boolean isOneLog = catalog.entry(name).filter(ShardPaths::isOneLog).isPresent();
                all.merge(name, new Size(Long.parseLong(row.get(2)), Long.parseLong(row.get(3))),
                        (first, next) -> isOneLog ? first
                                : new Size(first.rowCount() + next.rowCount(), first.sizeBytes() + next.sizeBytes()));
            }
            sizes = all;
        }
        return sizes;
    }

    @Override
    public OptionalLong countChanged(TableEntry table, CatalogColumn column, DataType type) {
        if (!isReadable(table)) {
            return OptionalLong.empty();
        }
        Expression value = Expression.Identifier.of(column.name());
        // NULL becomes the column's default, and CAST would refuse it.
        boolean losesNull = column.type().isNullable() && !type.isNullable();
        Expression known = losesNull ? Expression.FunctionCall.of("assumeNotNull", value) : value;
        String differs = SqlText.format(
                RetypedColumns.differs(known, losesNull ? TypeTraits.withoutNullable(column.type()) : column.type(),
                        SmallRows.cast(known, type), type));
        String name = SqlText.name(table.name());
        return OptionalLong.of(Long.parseLong(node.ask("SELECT toString(countIf("
                + (losesNull ? "if(isNull(" + SqlText.format(value) + "), 1, " + differs + ")" : differs)
                + ")) FROM " + (isOneShard || !ShardPaths.isSharded(table) ? name : "cluster(default, " + name + ")")
                + AllRows.CLAUSE + ", final = 0").getFirst().getFirst()));
    }

    @Override
    public boolean hasFailedJob(QualifiedName view) {
        return node
                .ask("SELECT status FROM system.jobs WHERE database = "
                        + SqlText.string(Objects.requireNonNull(view.database())) + " AND table = "
                        + SqlText.string(view.name()) + " ORDER BY start_time DESC LIMIT 1")
                .stream()
                .anyMatch(row -> Set.of("failed", "cancelled").contains(row.getFirst()));
    }
}
