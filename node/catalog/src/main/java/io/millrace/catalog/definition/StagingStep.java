package io.millrace.catalog.definition;

import io.millrace.catalog.definition.CatalogStep.Effect;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** What a RESTORE puts into the DDL log. Pure, so all nodes decide alike. */
public sealed interface StagingStep {
    /** The id of the {@link StagedRestore}. */
    UUID id();

    /** @throws UserException when the step is invalid; the catalog stays as it was */
    CatalogStep apply(Catalog catalog);

    /** Stages the first definitions. */
    record Begin(UUID id, String node, String instanceId, Catalog piece) implements StagingStep {
        @Override
        public CatalogStep apply(Catalog catalog) {
            return new Extend(id, piece)
                    .apply(catalog.withStaged(id, new StagedRestore(id, node, instanceId, Catalog.NOTHING, Set.of())));
        }
    }

    /** Stages more of them. */
    record Extend(UUID id, Catalog piece) implements StagingStep {
        @Override
        public CatalogStep apply(Catalog catalog) {
            StagedRestore old = require(catalog, id);
            catalog.stagedTables()
                    .filter(table -> piece.entry(table.name()).isPresent())
                    .findFirst()
                    .ifPresent(table -> {
                        throw new UserException(ErrorCode.TABLE_ALREADY_EXISTS,
                                "Table " + table.name() + " is being restored by another RESTORE; see system.backups");
                    });
            return new CatalogStep(
                    catalog.withStaged(id,
                            new StagedRestore(id, old.node(), old.instanceId(), old.contents().plus(piece),
                                    old.heldTables())),
                    piece.tables().filter(StagedRestore::isOpened).<Effect> map(Effect.Appeared::new).toList());
        }
    }

    /** Stops the consumers of these Kafka tables. */
    record Hold(UUID id, Set<UUID> tables) implements StagingStep {
        public Hold {
            tables = Set.copyOf(tables);
        }

        @Override
        public CatalogStep apply(Catalog catalog) {
            StagedRestore old = require(catalog, id);
            return new CatalogStep(
                    catalog.withStaged(id, new StagedRestore(id, old.node(), old.instanceId(), old.contents(), tables)),
                    List.of());
        }
    }

    /**
     * Puts the staged definitions in the place of those that have their names.
     *
     * @param scratch staged tables that are dropped instead, because their rows were added to others
     * @param keepUntilMs how long UNDROP can bring replaced tables back; 0 deletes them at once
     */
    record Publish(UUID id, Set<UUID> scratch, long keepUntilMs) implements StagingStep {
        public Publish {
            scratch = Set.copyOf(scratch);
        }

        @Override
        public CatalogStep apply(Catalog catalog) {
            Catalog all = require(catalog, id).contents();
            Catalog contents = all.onlyTables(table -> !scratch.contains(table.uuid()));
            Catalog next = catalog.withStaged(id, null);
            List<Effect> effects = new ArrayList<>();
            for (TableEntry old : replaced(catalog, contents)) {
                next = next.without(old.name());
                effects.add(new Effect.Dropped(old));
            }
            // Before the new tables appear, so that they get no effects for the change.
            for (NamedCollection collection : contents.collections().values()) {
                CatalogStep changed = CatalogMachine.withCollection(next, collection);
                next = changed.next();
                effects.addAll(changed.effects());
            }
            CatalogStep dropped = new CatalogStep(next.plus(contents), effects);
            CatalogStep kept = keepUntilMs == 0 ? dropped : DroppedTables.keep(dropped, keepUntilMs);
            return CatalogMachine.checked(catalog, new CatalogStep(kept.next(),
                    Stream.concat(kept.effects().stream(), all.tables().flatMap(table -> effect(table).stream()))
                            .toList()));
        }

        private Optional<Effect> effect(TableEntry table) {
            if (scratch.contains(table.uuid())) {
                return Optional.of(new Effect.Dropped(table));
            }
            if (StagedRestore.isOpened(table)) {
                return table.isDetached() ? Optional.of(new Effect.Detached(table)) : Optional.empty();
            }
            return table.isDetached() ? Optional.empty() : Optional.of(new Effect.Appeared(table));
        }

        /** A view takes its hidden table with it. */
        private static List<TableEntry> replaced(Catalog catalog, Catalog contents) {
            return contents.tables()
                    .flatMap(table -> catalog.entry(table.name()).stream())
                    .flatMap(old -> Stream.concat(Stream.of(old), old.innerTable().flatMap(catalog::entry).stream()))
                    .distinct()
                    .sorted(TableEntries.VIEWS_FIRST)
                    .toList();
        }
    }

    /** Drops what is staged. Does nothing if it is published or discarded already. */
    record Discard(UUID id) implements StagingStep {
        @Override
        public CatalogStep apply(Catalog catalog) {
            return new CatalogStep(catalog.withStaged(id, null),
                    catalog.staged(id)
                            .stream()
                            .flatMap(restore -> restore.contents().tables())
                            .<Effect> map(Effect.Dropped::new)
                            .toList());
        }
    }

    /** @throws UserException ABORTED (236) if the restore was discarded */
    static StagedRestore require(Catalog catalog, UUID id) {
        return catalog.staged(id)
                .orElseThrow(() -> new UserException(ErrorCode.ABORTED,
                        "The cluster has given this RESTORE up, because its node had lost its session in ZooKeeper."
                                + " Nothing was restored; run it again"));
    }
}
