package io.millrace.backup.format;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogCodec;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.shard.Placement;
import io.millrace.sql.syntax.QualifiedName;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** The pieces of the file {@code contents}. A reader ignores fields that it does not know. Pure. */
public final class ContentsCodec {
    private ContentsCodec() {}

    /** One line. */
    public static String encode(BackupPart part) {
        PartFact fact = part.fact();
        Fields f = new Fields().with("id", fact.partId().toString())
                .with("partition", fact.tablePartition())
                .with("rows", fact.rowCount())
                .with("content", fact.contentChecksum().toString())
                .with("level", fact.level())
                .with("minBlock", fact.minBlock())
                .with("maxBlock", fact.maxBlock())
                .with("schemaVersion", fact.schemaVersion())
                .with("dataVersion", fact.dataVersion())
                .withObjects("sources", fact.sourceRanges()
                        .stream()
                        .map(range -> new Fields().with("topicId", range.topicId())
                                .with("topic", range.topic())
                                .with("topicPartition", range.topicPartition())
                                .with("first", range.firstOffset())
                                .with("end", range.endOffsetExclusive()))
                        .toList())
                .with("file", part.file().fields());
        fact.cold().ifPresent(place -> f.with("disk", place.disk()).with("folder", place.folder()));
        return f.toJson() + "\n";
    }

    static BackupPart part(String line) {
        Fields f = Fields.ofJson(line);
        BackupFile file = BackupFile.of(f.object("file"));
        List<SourceRange> sources = f.objects("sources")
                .stream()
                .map(range -> new SourceRange(range.string("topicId"), range.string("topic"),
                        range.intValue("topicPartition"),
                        range.longValue("first"), range.longValue("end")))
                .toList();
        return new BackupPart(
                new PartFact(PartId.parse(f.string("id")), f.string("partition"), f.longValue("rows"), file.sizeBytes(),
                        ContentChecksum.parse(f.string("content")), file.checksum(), f.intValue("level"),
                        f.longValue("minBlock"),
                        f.longValue("maxBlock"), f.intValue("schemaVersion"), sources, f.longValue("dataVersion"),
                        f.optionalString("disk").map(disk -> new ColdPlace(disk, f.string("folder")))),
                file);
    }

    /** One line. */
    public static String encodeKeeperRow(byte[] row) {
        return Base64.getEncoder().encodeToString(row) + "\n";
    }

    static byte[] keeperRow(String line) {
        return Base64.getDecoder().decode(line);
    }

    /** @param secrets the key of the configuration, and the definitions that only its owner may read */
    public static String encode(BackupManifest manifest, Optional<Secrets> secrets) {
        Fields f = new Fields().with("timeMs", manifest.time().toEpochMilli())
                .with("structureOnly", manifest.isStructureOnly())
                .with("definitions", fields(manifest.definitions()))
                .withObjects("shards", manifest.shards()
                        .stream()
                        .map(shard -> new Fields().with("name", shard.name())
                                .with("number", shard.number())
                                .with("weight", shard.weight()))
                        .toList())
                .withObjects("tables", manifest.tables().values().stream().map(ContentsCodec::fields).toList())
                .withObjects("ledgers", manifest.ledgers().stream().map(ContentsCodec::fields).toList())
                .withStrings("notices", manifest.notices());
        secrets.ifPresent(each -> f.with("secrets",
                each.key().recipe().fields().with("sealed", each.key().seal(fields(each.definitions()).toJson()))));
        return f.toJson();
    }

    public record Secrets(BackupKey key, BackupDefinitions definitions) {}

    /** @param secretKey if it is not the one that sealed the secrets, they stay hidden */
    static BackupManifest overview(String text, Optional<String> secretKey) {
        Fields f = Fields.ofJson(text);
        BackupDefinitions definitions = definitions(optional(f, "secrets")
                .flatMap(secrets -> secretKey.flatMap(BackupKey.Recipe.of(secrets)::unlock)
                        .map(key -> Fields.ofJson(key.unseal(secrets.string("sealed")))))
                .orElseGet(() -> f.object("definitions")));
        Map<UUID, BackupTable> tables = new HashMap<>();
        f.objects("tables").stream().map(ContentsCodec::table).forEach(table -> tables.put(table.uuid(), table));
        if (!tables.keySet().equals(definitions.catalog().tables().map(TableEntry::uuid).collect(Collectors.toSet()))) {
            throw new CorruptionException("its tables are not those of its definitions");
        }
        return new BackupManifest(Instant.ofEpochMilli(f.longValue("timeMs")), f.booleanValue("structureOnly"),
                definitions,
                f.objects("shards")
                        .stream()
                        .map(shard -> new BackupShard(shard.string("name"), shard.intValue("number"),
                                shard.intValue("weight")))
                        .toList(),
                tables, f.objects("ledgers").stream().map(ContentsCodec::ledger).toList(), f.strings("notices"));
    }

    private static Fields fields(BackupDefinitions definitions) {
        return new Fields().with("catalog", fields(definitions.catalog()))
                .with("withFeeders", fields(definitions.withFeeders()))
                .withObjects("tablesWithoutSecrets", definitions.catalog()
                        .tables()
                        .filter(table -> definitions.tablesWithoutSecrets().contains(table.name()))
                        .map(table -> new Fields().with("database", table.database()).with("name", table.name().name()))
                        .toList())
                .withStrings("collectionsWithoutSecrets",
                        definitions.collectionsWithoutSecrets().stream().sorted().toList());
    }

    private static BackupDefinitions definitions(Fields f) {
        return new BackupDefinitions(catalog(f.object("catalog")), catalog(f.object("withFeeders")),
                f.objects("tablesWithoutSecrets")
                        .stream()
                        .map(name -> QualifiedName.of(name.string("database"), name.string("name")))
                        .collect(Collectors.toSet()),
                Set.copyOf(f.strings("collectionsWithoutSecrets")));
    }

    private static Fields fields(Catalog catalog) {
        return Fields.ofJson(new String(CatalogCodec.encode(catalog), StandardCharsets.UTF_8));
    }

    private static Catalog catalog(Fields f) {
        return CatalogCodec.decode(f.toJson().getBytes(StandardCharsets.UTF_8));
    }

    private static Fields fields(BackupTable table) {
        Fields f = new Fields().with("uuid", table.uuid().toString())
                .withStrings("partitions", table.partitions())
                .withObjects("rows", table.rows()
                        .stream()
                        .map(rows -> new Fields().with("shard", rows.shard())
                                .with("parts", rows.partCount())
                                .with("rows", rows.rowCount())
                                .with("bytes", rows.sizeBytes())
                                .with("mutations", new String(rows.mutations().encode(), StandardCharsets.UTF_8))
                                .with("list", rows.list().fields()))
                        .toList());
        table.placement().ifPresent(placement -> f.with("placement", placement.encode()));
        table.keeperRows().ifPresent(file -> f.with("keeperRows", file.fields()));
        if (table.mayRepeat()) {
            f.with("mayRepeat", true);
        }
        if (table.hadPolicies()) {
            f.with("hadPolicies", true);
        }
        return f;
    }

    private static BackupTable table(Fields f) {
        return new BackupTable(UUID.fromString(f.string("uuid")), f.strings("partitions"),
                f.optionalString("placement").map(text -> Placement.decode(text, "placement")),
                f.objects("rows")
                        .stream()
                        .map(rows -> new BackupRows(rows.string("shard"), rows.longValue("parts"),
                                rows.longValue("rows"),
                                rows.longValue("bytes"),
                                MutationList.decode(rows.string("mutations").getBytes(StandardCharsets.UTF_8)),
                                BackupFile.of(rows.object("list"))))
                        .toList(),
                optional(f, "keeperRows").map(BackupFile::of), f.has("mayRepeat") && f.booleanValue("mayRepeat"),
                f.has("hadPolicies") && f.booleanValue("hadPolicies"));
    }

    private static Fields fields(BackupLedger ledger) {
        LedgerKey key = ledger.key();
        return new Fields().with("table", ledger.kafkaTable().toString())
                .with("cluster", key.cluster())
                .with("group", key.group())
                .with("topic", key.topic())
                .with("topicPartition", key.topicPartition())
                .with("state", ledger.state().encode())
                .with("kafkaCluster", ledger.kafkaCluster());
    }

    private static BackupLedger ledger(Fields f) {
        return new BackupLedger(UUID.fromString(f.string("table")),
                new LedgerKey(f.string("cluster"), f.string("group"), f.string("topic"), f.intValue("topicPartition")),
                LedgerState.decode(f.string("state"), "ledger"), f.string("kafkaCluster"));
    }

    public static Optional<Fields> optional(Fields f, String name) {
        return f.has(name) ? Optional.of(f.object(name)) : Optional.empty();
    }
}
