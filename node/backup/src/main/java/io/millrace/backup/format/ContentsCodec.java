package io.millrace.backup.format;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogCodec;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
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
                .with("file", BackupFile.CODEC.fields(part.file()));
        fact.cold().ifPresent(place -> f.with("disk", place.disk()).with("folder", place.folder()));
        return f.toJson() + "\n";
    }

    static BackupPart part(String line) {
        Fields f = Fields.ofJson(line);
        BackupFile file = BackupFile.CODEC.from(f.object("file"));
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
                .withObjects("shards", manifest.shards().stream().map(BackupShard.CODEC::fields).toList())
                .withObjects("tables", manifest.tables().values().stream().map(BackupTable.CODEC::fields).toList())
                .withObjects("ledgers", manifest.ledgers().stream().map(BackupLedger.CODEC::fields).toList())
                .withStrings("notices", manifest.notices());
        secrets.ifPresent(each -> f.with("secrets",
                BackupKey.Recipe.CODEC.fields(each.key().recipe())
                        .with("sealed", each.key().seal(fields(each.definitions()).toJson()))));
        return f.toJson();
    }

    public record Secrets(BackupKey key, BackupDefinitions definitions) {}

    /** @param secretKey if it is not the one that sealed the secrets, they stay hidden */
    static BackupManifest overview(String text, Optional<String> secretKey) {
        Fields f = Fields.ofJson(text);
        BackupDefinitions definitions = definitions(Optional.of("secrets")
                .filter(f::has)
                .map(f::object)
                .flatMap(secrets -> secretKey.flatMap(BackupKey.Recipe.CODEC.from(secrets)::unlock)
                        .map(key -> Fields.ofJson(key.unseal(secrets.string("sealed")))))
                .orElseGet(() -> f.object("definitions")));
        Map<UUID, BackupTable> tables = new HashMap<>();
        f.objects("tables").stream().map(BackupTable.CODEC::from).forEach(table -> tables.put(table.uuid(), table));
        if (!tables.keySet().equals(definitions.catalog().tables().map(TableEntry::uuid).collect(Collectors.toSet()))) {
            throw new CorruptionException("its tables are not those of its definitions");
        }
        return new BackupManifest(Instant.ofEpochMilli(f.longValue("timeMs")), f.booleanValue("structureOnly"),
                definitions,
                f.objects("shards").stream().map(BackupShard.CODEC::from).toList(),
                tables, f.objects("ledgers").stream().map(BackupLedger.CODEC::from).toList(), f.strings("notices"));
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
}
