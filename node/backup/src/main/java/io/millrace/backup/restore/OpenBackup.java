package io.millrace.backup.restore;

import io.millrace.backup.format.BackupManifest;
import io.millrace.backup.format.BackupPart;
import io.millrace.backup.format.BackupReader;
import io.millrace.backup.format.BackupRows;
import io.millrace.backup.format.BackupTable;
import io.millrace.backup.offsets.RestoredGroups;
import io.millrace.backup.place.BackupPlace;
import io.millrace.backup.plan.ColdAmount;
import io.millrace.backup.plan.RestoreSource;
import io.millrace.backup.plan.RestoredTable;
import io.millrace.backup.plan.RowAmount;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.coordination.log.PartFact;
import io.millrace.database.system.StorageNames;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.database.table.mergetree.PartitionClause;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.tier.StoragePolicies;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** Answers the planner from an open backup. Used by the thread of one RESTORE. */
final class OpenBackup implements RestoreSource {
    private final BackupReader reader;
    private final BackupManifest manifest;
    private final RestoredGroups groups;
    private final Macros macros;
    private final StoragePolicies policies;
    private final QueryContext context;
    /** Lists of parts are files, and each plan asks several times. By table, shard and table partition. */
    private final Map<UUID, Map<String, Map<String, Amounts>>> partitions = new HashMap<>();
    private final Map<UUID, RowAmount> keeperRows = new HashMap<>();

    private record Amounts(RowAmount rows, ColdAmount cold) {
        static final Amounts NONE = new Amounts(RowAmount.NONE, ColdAmount.NONE);

        static Amounts of(PartFact part) {
            return new Amounts(new RowAmount(part.rowCount(), part.sizeBytes()),
                    part.isCold() ? new ColdAmount(part.sizeBytes(), part.sizeBytes()) : ColdAmount.NONE);
        }

        Amounts plus(Amounts other) {
            return new Amounts(rows.plus(other.rows), cold.plus(other.cold));
        }
    }

    OpenBackup(BackupReader reader, RestoredGroups groups, Macros macros, StoragePolicies policies,
            QueryContext context) {
        this.reader = reader;
        this.manifest = reader.manifest();
        this.groups = groups;
        this.macros = macros;
        this.policies = policies;
        this.context = context;
    }

    @Override
    public Catalog catalog() {
        return manifest.catalog();
    }

    @Override
    public List<BackupPlace> holders() {
        return reader.head().holders().stream().map(link -> reader.placeOf(link.id())).toList();
    }

    @Override
    public List<String> shards() {
        return manifest.shardNames();
    }

    @Override
    public Map<String, RowAmount> rows(TableEntry table, Optional<Set<String>> ids) {
        BackupTable saved = manifest.table(table.uuid());
        if (saved.keeperRows().isPresent()) {
            return Map.of("",
                    keeperRows.computeIfAbsent(table.uuid(), id -> new RowAmount(reader.keeperRows(id).size(), 0)));
        }
        return saved.rows()
                .stream()
                .collect(Collectors.toMap(BackupRows::shard,
                        rows -> ids.map(_ -> amounts(table.uuid(), rows.shard(), ids).rows())
                                .orElse(new RowAmount(rows.rowCount(), rows.sizeBytes()))));
    }

    @Override
    public Map<String, ColdAmount> coldParts(RestoredTable table) {
        UUID saved = table.saved().uuid();
        return !new StorageNames(table.result(), policies).targetDisk().keepsCold() ? Map.of()
                : manifest.table(saved)
                        .rows()
                        .stream()
                        .collect(Collectors.toMap(BackupRows::shard,
                                rows -> amounts(saved, rows.shard(), table.partitions()).cold()));
    }

    /** @param ids empty for all table partitions */
    private Amounts amounts(UUID table, String shard, Optional<Set<String>> ids) {
        Map<String, Amounts> all = partitions.computeIfAbsent(table, _ -> new HashMap<>())
                .computeIfAbsent(shard, _ -> reader.parts(table, shard)
                        .stream()
                        .map(BackupPart::fact)
                        .collect(Collectors.toMap(PartFact::tablePartition, Amounts::of, Amounts::plus)));
        return ids.orElse(all.keySet())
                .stream()
                .map(id -> all.getOrDefault(id, Amounts.NONE))
                .reduce(Amounts.NONE, Amounts::plus);
    }

    @Override
    public boolean lacksSecrets(TableEntry table) {
        return manifest.definitions().tablesWithoutSecrets().contains(table.name());
    }

    @Override
    public boolean lacksSecrets(NamedCollection collection) {
        return manifest.definitions().collectionsWithoutSecrets().contains(collection.name());
    }

    @Override
    public boolean hadPolicies(TableEntry table) {
        return manifest.table(table.uuid()).hadPolicies();
    }

    @Override
    public boolean isStructureOnly() {
        return manifest.isStructureOnly();
    }

    @Override
    public Optional<Set<String>> partitions(TableEntry table) {
        return Optional.of(Set.copyOf(manifest.table(table.uuid()).partitions())).filter(ids -> !ids.isEmpty());
    }

    @Override
    public Optional<String> partitionId(TableEntry table, DdlStatement.PartitionChoice choice) {
        return new PartitionClause(MergeTreeDefinition.of(table, macros), context).id(choice);
    }

    @Override
    public DdlStatement.CreateTable withGroup(TableEntry saved, DdlStatement.CreateTable renamed) {
        return groups.apply(saved, renamed);
    }
}
