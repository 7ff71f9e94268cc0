package io.millrace.backup.offsets;

import io.millrace.backup.format.BackupDefinitions;
import io.millrace.backup.format.BackupFile;
import io.millrace.backup.format.BackupLedger;
import io.millrace.backup.format.BackupManifest;
import io.millrace.backup.format.BackupRows;
import io.millrace.backup.format.BackupShard;
import io.millrace.backup.format.BackupTable;
import io.millrace.backup.operation.RestoreSettings;
import io.millrace.backup.plan.RestorePlan;
import io.millrace.backup.plan.RestoredTable;
import io.millrace.backup.plan.RestoredTable.Action;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.MutationList;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.kafka.KafkaFeed;
import io.millrace.database.table.kafka.KafkaFeeds;
import io.millrace.ingest.fetch.LogBounds;
import io.millrace.ingest.seek.GroupDescription;
import io.millrace.ingest.settings.KafkaSection;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A backup, a cluster, its brokers and a RESTORE, all made up. Topic {@code events} has one partition, saved at offset 100. */
final class RestoreScene implements PresentPositions {
    static final LedgerKey FIRST = new LedgerKey("g", "events", 0);
    static final Instant CUT = Instant.parse("2026-01-31T12:00:00Z");

    private final Catalog saved;
    private final List<BackupLedger> savedLedgers = new ArrayList<>();
    private final Set<String> onlyFeeders = new HashSet<>();
    private final Set<String> unsure = new HashSet<>();
    private final Map<String, Long> outboxes = new HashMap<>();
    private final Map<LedgerKey, LedgerState> ledgers = new HashMap<>();
    private final List<Request> wishes = new ArrayList<>();
    private Catalog before;
    private List<String> restoring = List.of();
    private RestoreSettings settings = RestoreSettings.of(List.of());
    private Map<String, String> shardMap = Map.of("01", "01");
    private List<String> shards = List.of("01");
    private String firstCluster = "";
    private GroupDescription look = brokers("cluster", "id", 0, 150, Map.of(), List.of());
    private boolean isHeld;
    private boolean canWithhold = true;

    private record Request(String saved, String name, Action action, Optional<Set<String>> partitions) {}

    /** The cluster is as it was at the backup, and has read on to offset 130. */
    RestoreScene(String... statements) {
        this.saved = Catalogs.after(statements);
        this.before = saved;
        saved.tables()
                .filter(table -> table.name().name().startsWith("queue"))
                .forEach(table -> savedLedgers.add(new BackupLedger(table.uuid(), FIRST, at(100), "cluster")));
        ledgers.put(FIRST, at(130));
    }

    static LedgerState at(long offset) {
        return new LedgerState("id", offset, 4, "n1/process/0", 7, new Counters(offset, offset, 0, 0, 0, 0), List.of(),
                "token");
    }

    static GroupDescription brokers(String cluster, String topicId, long start, long end, Map<Integer, Long> committed,
            List<String> members) {
        return new GroupDescription.Seen(cluster,
                Map.of("events", new GroupDescription.Topic(topicId, Map.of(0, new LogBounds(start, end)))),
                Map.of("events", committed), members);
    }

    RestoreScene since(String... statements) {
        before = Catalogs.after(before, statements);
        return this;
    }

    RestoreScene inEmptyCluster() {
        before = Catalog.EMPTY;
        ledgers.clear();
        return this;
    }

    RestoreScene now(LedgerKey key, LedgerState state) {
        ledgers.put(key, state);
        return this;
    }

    RestoreScene saved(String table, LedgerKey key, LedgerState state, String cluster) {
        UUID id = Catalogs.table(saved, table).uuid();
        savedLedgers.removeIf(each -> each.kafkaTable().equals(id) && each.key().equals(key));
        savedLedgers.add(new BackupLedger(id, key, state, cluster));
        return this;
    }

    RestoreScene without(String table) {
        onlyFeeders.add(table);
        return this;
    }

    RestoreScene unsent(String table, long count) {
        outboxes.put(table, count);
        return this;
    }

    /** The backup has a row of the table, and no ledger. */
    RestoreScene withoutOffsets(String table) {
        savedLedgers.clear();
        unsure.add(table);
        return unsent(table, 1);
    }

    RestoreScene kafka(GroupDescription answer) {
        look = answer;
        return this;
    }

    RestoreScene namesBelongTo(String cluster) {
        firstCluster = cluster;
        return this;
    }

    RestoreScene shards(Map<String, String> map, String... present) {
        shardMap = new TreeMap<>(map);
        shards = List.of(present);
        return this;
    }

    RestoreScene besideLevel8() {
        canWithhold = false;
        return this;
    }

    RestoreScene held() {
        isHeld = true;
        return this;
    }

    RestoreScene with(String... names) {
        settings = RestoreSettings.of(((Statement.Restore) SqlParser
                .parse("RESTORE ALL FROM File('b') SETTINGS " + String.join(", ", names))
                .statement()).clause().settings());
        return this;
    }

    /** {@code t}, or {@code t>copy} for another name. */
    RestoreScene restore(String... names) {
        for (String each : names) {
            List<String> pair = List.of(each.split(">", -1));
            wishes.add(new Request(pair.getFirst(), pair.getLast(),
                    before.entry(named(pair.getLast())).isPresent() ? Action.REPLACE : Action.CREATE,
                    Optional.empty()));
        }
        return this;
    }

    RestoreScene restoreAll() {
        return restore(saved.tables().map(table -> table.name().name()).toArray(String[]::new));
    }

    RestoreScene restorePartition(String name, Action action) {
        wishes.add(new Request(name, name, action, Optional.of(Set.of("1"))));
        return this;
    }

    /** The definitions of tables that get other names or groups. */
    RestoreScene as(String... statements) {
        restoring = List.of(statements);
        return this;
    }

    private static QualifiedName named(String table) {
        return QualifiedName.of("default", table);
    }

    OffsetDecision decide() {
        Set<QualifiedName> unchanged = wishes.stream()
                .filter(wanted -> wanted.saved().equals(wanted.name()) && wanted.action() != Action.ADD)
                .map(wanted -> named(wanted.name()))
                .collect(Collectors.toSet());
        Catalog after = Catalogs.after(before.plus(saved.onlyTables(table -> unchanged.contains(table.name()))),
                restoring.toArray(String[]::new));
        List<RestoredTable> tables = wishes.stream()
                .map(wanted -> new RestoredTable(Catalogs.table(saved, wanted.saved()),
                        Catalogs.table(after, wanted.name()),
                        wanted.action(), before.entry(named(wanted.name())), !settings.isStructureOnly(),
                        wanted.partitions(), false))
                .toList();
        OffsetCase facts = OffsetCase.of(manifest(),
                new RestorePlan(new UUID(0, 0), tables, shardMap, Catalog.NOTHING, before, after, List.of(), List.of()),
                settings,
                this, shards, (catalog, names) -> new KafkaFeeds(catalog, table -> KafkaFeed.of(table,
                        new Macros(Map.of("shard", "01")), () -> KafkaSection.EMPTY,
                        KafkaTableSettings.SessionDefaults.CLICKHOUSE, names)));
        return OffsetDecision.of(facts,
                isHeld ? before.tables().map(TableEntry::uuid).collect(Collectors.toSet()) : Set.of(), Instant.EPOCH);
    }

    private BackupManifest manifest() {
        Catalog contents = saved.onlyTables(table -> !onlyFeeders.contains(table.name().name()));
        Map<UUID, BackupTable> tables = new HashMap<>();
        contents.tables()
                .forEach(table -> tables.put(table.uuid(), new BackupTable(table.uuid(), List.of(), Optional.empty(),
                        Stream.ofNullable(outboxes.get(table.name().name()))
                                .map(count -> new BackupRows("01", 1, count, 1, MutationList.NONE,
                                        new BackupFile("0".repeat(32), "contents-" + "0".repeat(32), 0, 0,
                                                "0".repeat(32))))
                                .toList(),
                        Optional.empty(), unsure.contains(table.name().name()), false)));
        return new BackupManifest(CUT, false, new BackupDefinitions(contents, saved),
                shardMap.keySet().stream().map(name -> new BackupShard(name, 1, 1)).toList(), tables, savedLedgers,
                List.of());
    }

    @Override
    public Map<LedgerKey, LedgerState> ledgers(String group) {
        Map<LedgerKey, LedgerState> found = new HashMap<>(ledgers);
        found.keySet().removeIf(key -> !key.group().equals(group));
        return found;
    }

    @Override
    public LedgerKey locate(String cluster, String group, String topic, int topicPartition) {
        return new LedgerKey(firstCluster.isEmpty() || firstCluster.equals(cluster) ? "" : cluster, group, topic,
                topicPartition);
    }

    @Override
    public GroupDescription look(KafkaFeed table, String group) {
        return look;
    }

    @Override
    public boolean canWithhold() {
        return canWithhold;
    }
}
