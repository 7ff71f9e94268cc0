package io.millrace.catalog.definition;

import io.millrace.catalog.definition.CatalogStep.Effect;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The steps that keep, restore and free dropped tables. Pure. */
public final class DroppedTables {
    /** Each statement stores the whole catalog, so it must stay small. */
    private static final int MAX_KEPT = 100;

    private DroppedTables() {}

    /** The step of a DROP, but its tables are only closed. Not a KeeperMap: the next one at its path must be empty. */
    public static CatalogStep keep(CatalogStep drop, long untilMs) {
        List<DroppedTable> kept = new ArrayList<>(drop.next().dropped());
        List<Effect> effects = new ArrayList<>();
        for (Effect effect : drop.effects()) {
            if (effect instanceof Effect.Dropped(TableEntry table) && table.kind() != TableKind.KEEPER_MAP) {
                kept.add(new DroppedTable(table, untilMs));
                effects.add(new Effect.Detached(table));
            } else {
                effects.add(effect);
            }
        }
        while (kept.size() > MAX_KEPT) {
            effects.add(new Effect.Dropped(kept.removeFirst().table()));
        }
        return new CatalogStep(drop.next().withDropped(kept), effects);
    }

    /** Deletes the chosen ones for good. */
    public static CatalogStep free(Catalog catalog, Predicate<TableEntry> isChosen) {
        return new CatalogStep(
                catalog.withDropped(catalog.dropped().stream().filter(d -> !isChosen.test(d.table())).toList()),
                catalog.dropped()
                        .stream()
                        .map(DroppedTable::table)
                        .filter(isChosen)
                        .<Effect> map(Effect.Dropped::new)
                        .toList());
    }

    /** A materialized view comes back with its hidden table. */
    static CatalogStep undrop(Catalog catalog, QualifiedName name, @Nullable UUID uuid) {
        catalog.requireDatabase(Objects.requireNonNull(name.database()));
        if (catalog.entry(name).isPresent()) {
            throw new UserException(ErrorCode.TABLE_ALREADY_EXISTS,
                    "Cannot undrop table " + name + ": a table with this name exists");
        }
        TableEntry table = catalog.dropped()
                .reversed()
                .stream()
                .map(DroppedTable::table)
                .filter(t -> t.name().equals(name) && (uuid == null || t.uuid().equals(uuid)))
                .findFirst()
                .orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_TABLE,
                        "Cannot undrop table " + name + ": it is not in system.dropped_tables"))
                .detached(false);
        CatalogStep inner = table.innerTable()
                .filter(hidden -> table.unread() == null && catalog.entry(hidden).isEmpty())
                .map(hidden -> undrop(catalog, hidden, null))
                .orElse(new CatalogStep(catalog, List.of()));
        List<DroppedTable> others = inner.next()
                .dropped()
                .stream()
                .filter(d -> !d.table().uuid().equals(table.uuid()))
                .toList();
        return new CatalogStep(inner.next().withDropped(others).with(table),
                Stream.concat(inner.effects().stream(), Stream.of(new Effect.Appeared(table))).toList());
    }
}
