package io.millrace.backup.write;

import io.millrace.backup.format.BackupDefinitions;
import io.millrace.backup.format.BackupFile;
import io.millrace.backup.format.BackupKey;
import io.millrace.backup.format.BackupLedger;
import io.millrace.backup.format.BackupManifest;
import io.millrace.backup.format.BackupPart;
import io.millrace.backup.format.BackupRows;
import io.millrace.backup.format.BackupShard;
import io.millrace.backup.format.BackupTable;
import io.millrace.backup.format.ContentsCodec;
import io.millrace.backup.format.GuardedTables;
import io.millrace.backup.format.HiddenSecrets;
import io.millrace.backup.format.PieceWriter;
import io.millrace.backup.operation.BackupWatch;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.HiddenNames;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.database.cut.Cut;
import io.millrace.database.cut.CutLedger;
import io.millrace.database.cut.CutTable;
import io.millrace.storage.cut.CutPart;
import io.millrace.storage.object.ObjectStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Writes all files of one backup but its parts. Owned by the thread of its run. */
final class ContentsWriter {
    private final ArchiveNode node;
    private final ObjectStore store;
    private final String id;
    private final Optional<BackupKey> key;
    private final CutSelection selection;
    private final boolean isStructureOnly;
    /** Whether the password of the backup is enough to read the secrets. */
    private final boolean hasPlainSecrets;
    private final BackupWatch watch;
    private final Map<UUID, BackupFile> keeperRows = new HashMap<>();
    private final List<BackupLedger> ledgers = new ArrayList<>();
    private final Set<String> notices = new LinkedHashSet<>();

    ContentsWriter(ArchiveNode node, ObjectStore store, String id, Optional<BackupKey> key, CutSelection selection,
            BackupNeeds needs, BackupWatch watch) {
        this.node = node;
        this.store = store;
        this.id = id;
        this.key = key;
        this.selection = selection;
        this.isStructureOnly = needs.isStructureOnly();
        this.hasPlainSecrets = key.isPresent() && needs.maySeeSecrets();
        this.watch = watch;
        selection.choice().notices().forEach(this::notice);
        BackupDefinitions asked = selection.choice().definitions();
        if (!asked.catalog().directory().equals(selection.definitions().catalog().directory())) {
            notice("Users, roles, row policies, settings profiles and quotas are not saved, because "
                    + needs.author().user() + " may not see them");
        }
        if (!isStructureOnly) {
            HiddenNames hidden = new HiddenNames(selection.cut().catalog().tables(), needs.author());
            selection.cut().notices().stream().filter(text -> !hidden.areIn(text)).forEach(this::notice);
            selection.choice().rowsLeftOut().forEach(this::notice);
            if (selection.definitions()
                    .withFeeders()
                    .tables()
                    .count() < asked.withFeeders().tables().count()) {
                notice("A saved table gets rows from " + HiddenNames.SOMETHING
                        + ". If they come from Kafka, the positions are not saved");
            }
        }
    }

    private void notice(String text) {
        notices.add(text);
        watch.notice(text);
    }

    private PieceWriter newContents(long expectedBytes) {
        return new PieceWriter(store, id, "contents-" + ArchiveNode.newId(), expectedBytes, key);
    }

    /** Soon after the cut, since it does not hold these. */
    void saveUncut(UncutState state) {
        if (isStructureOnly) {
            return;
        }
        Map<LedgerKey, String> clusters = new HashMap<>();
        for (CutLedger ledger : selection.ledgers()) {
            LedgerKey of = ledger.key();
            ledgers.add(new BackupLedger(ledger.kafkaTable(), of, ledger.state(),
                    clusters.computeIfAbsent(new LedgerKey(of.cluster(), of.group(), of.topic(), 0),
                            state::kafkaClusterOf)));
        }
        selection.choice()
                .tables()
                .values()
                .stream()
                .map(BackupChoice.Chosen::entry)
                .filter(table -> table.kind() == TableKind.KEEPER_MAP)
                .forEach(table -> {
                    try (PieceWriter out = newContents(1 << 20)) {
                        if (state.readKeeperRows(table, row -> out.write(ContentsCodec.encodeKeeperRow(row)))) {
                            keeperRows.put(table.uuid(), out.endPiece());
                            out.commit();
                        } else {
                            notice("The rows of the KeeperMap table " + table.name()
                                    + " are not saved: they were in ZooKeeper");
                        }
                    }
                });
    }

    /** @param files all pieces that this has written, but for the lists in the overview's file */
    record Written(BackupFile overview, Optional<BackupFile> sql, List<BackupFile> files) {}

    Written write(Map<PartId, BackupFile> parts) {
        Cut cut = selection.cut();
        BackupDefinitions hidden = HiddenSecrets.of(selection.definitions());
        Optional<BackupFile> sql = key.isPresent() ? Optional.empty() : Optional.of(writeSql(hidden.catalog()));
        try (PieceWriter out = newContents(400L * parts.size())) {
            Map<UUID, List<BackupRows>> rows = new HashMap<>();
            selection.tables()
                    .forEach(table -> rows.computeIfAbsent(table.table(), _ -> new ArrayList<>())
                            .add(writeList(table, parts, out)));
            Map<UUID, BackupTable> tables = new HashMap<>();
            GuardedTables guarded = new GuardedTables(cut.catalog().directory());
            Set<UUID> withPolicies = cut.catalog()
                    .tables()
                    .filter(table -> guarded.contains(table.name()))
                    .map(TableEntry::uuid)
                    .collect(Collectors.toSet());
            selection.choice()
                    .uuids()
                    .forEach(uuid -> tables.put(uuid,
                            new BackupTable(uuid, selection.partitions().getOrDefault(uuid, List.of()),
                                    Optional.ofNullable(cut.placements().get(uuid)),
                                    rows.getOrDefault(uuid, List.of()), Optional.ofNullable(keeperRows.get(uuid)),
                                    cut.mayRepeat().contains(uuid), withPolicies.contains(uuid))));
            Optional<ContentsCodec.Secrets> secrets = hasPlainSecrets ? Optional.empty() : secrets(hidden);
            out.write(ContentsCodec.encode(
                    new BackupManifest(cut.time(), isStructureOnly, hasPlainSecrets ? selection.definitions() : hidden,
                            cut.shards()
                                    .stream()
                                    .map(shard -> new BackupShard(shard.name(), shard.number(), shard.weight()))
                                    .toList(),
                            tables, ledgers,
                            List.copyOf(notices)),
                    secrets));
            BackupFile overview = out.endPiece();
            out.commit();
            return new Written(overview, sql, Stream.of(List.of(overview), sql.stream().toList(), keeperRows.values())
                    .flatMap(Collection::stream)
                    .toList());
        }
    }

    private BackupFile writeSql(Catalog hidden) {
        String text = DefinitionsText.of(hidden, selection.cut().time());
        try (PieceWriter out = new PieceWriter(store, id, "definitions-" + ArchiveNode.newId() + ".sql", text.length(),
                Optional.empty())) {
            out.write(text);
            BackupFile file = out.endPiece();
            out.commit();
            return file;
        }
    }

    private BackupRows writeList(CutTable table, Map<PartId, BackupFile> files, PieceWriter out) {
        List<PartFact> facts = table.parts().stream().map(CutPart::fact).toList();
        facts.stream()
                .map(fact -> ContentsCodec
                        .encode(new BackupPart(fact, Objects.requireNonNull(files.get(fact.partId())))))
                .gather(Gatherers.windowFixed(256))
                .forEach(lines -> {
                    watch.checkCancelled();
                    out.write(String.join("", lines));
                });
        return new BackupRows(table.shard(), facts.size(), facts.stream().mapToLong(PartFact::rowCount).sum(),
                facts.stream().mapToLong(PartFact::sizeBytes).sum(), table.mutations(), out.endPiece());
    }

    private Optional<ContentsCodec.Secrets> secrets(BackupDefinitions hidden) {
        if (hidden.withFeeders().equals(selection.definitions().withFeeders())) {
            return Optional.empty();
        }
        Optional<String> secretKey = node.sites().places().secretKey();
        if (secretKey.isEmpty() && hidden.lacksSecrets()) {
            notice("Secrets are left out of "
                    + Stream.concat(hidden.tablesWithoutSecrets().stream().map(name -> "table " + name),
                            hidden.collectionsWithoutSecrets().stream().map(name -> "named collection " + name))
                            .sorted()
                            .collect(Collectors.joining(", "))
                    + (key.isEmpty() ? ". To save them, use the setting password"
                            : ". To save them, get the grants displaySecretsInShowAndSelect and SHOW NAMED COLLECTIONS SECRETS")
                    + ", or configure backups.secret_key");
        }
        return secretKey.map(
                text -> new ContentsCodec.Secrets(BackupKey.create(text, node.iterations()), selection.definitions()));
    }
}
