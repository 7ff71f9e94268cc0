package io.millrace.database.cut;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.ledger.Ledgers;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.ShardNode;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.kafka.KafkaDefinition;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.ingest.settings.TopicPattern;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Which ledgers belong to which Kafka tables. Immutable. */
final class TableLedgers {
    private record Subscription(Predicate<String> topics, Set<UUID> tables) {}

    private final Ledgers ledgers;
    /** By group, then by the list of topics. */
    private final Map<String, Map<List<String>, Subscription>> groups = new TreeMap<>();
    private final List<String> notices = new ArrayList<>();
    private final Set<UUID> unread = new HashSet<>();

    /** @param shards their nodes may differ in a macro, and so in a table's group or topics */
    TableLedgers(LiveTables live, TableServices services, List<TableEntry> kafkaTables, List<Shard> shards) {
        this.ledgers = services.kafka().ledgers();
        Set<Map<String, String>> macros = macrosOf(services.storage().macros(), shards);
        for (TableEntry table : kafkaTables) {
            // An open table keeps its group when its named collection changes.
            if (live.engine(table.uuid()).orElse(null) instanceof KafkaEngine open) {
                add(table, open::settings);
            }
            macros.forEach(node -> add(table,
                    () -> KafkaDefinition.of(table, new Macros(node), services.kafka().setup(),
                            services.kafka().defaults())));
        }
    }

    static TableLedgers ofAll(LiveTables live, TableServices services, Catalog catalog, List<Shard> shards) {
        return new TableLedgers(live, services,
                catalog.tables().filter(table -> table.kind() == TableKind.KAFKA).toList(),
                shards);
    }

    private static Set<Map<String, String>> macrosOf(Macros own, List<Shard> shards) {
        Set<Map<String, String>> all = new LinkedHashSet<>(List.of(own.ofNode()));
        for (Shard shard : shards) {
            for (ShardNode node : shard.nodes()) {
                Map<String, String> macros = new HashMap<>(own.ofNode());
                macros.putAll(node.live()
                        .<Map<String, String>> map(NodeInfo::macros)
                        .orElse(Map.of("shard", shard.name(), "replica", node.name())));
                all.add(macros);
            }
        }
        return all;
    }

    private void add(TableEntry table, Supplier<KafkaTableSettings> source) {
        try {
            KafkaTableSettings settings = source.get();
            if (!settings.group().isEmpty()) {
                groups.computeIfAbsent(settings.group(), _ -> new LinkedHashMap<>())
                        .computeIfAbsent(List.copyOf(settings.topics()),
                                topics -> new Subscription(TopicPattern.of(topics).asMatchPredicate(),
                                        new LinkedHashSet<>()))
                        .tables()
                        .add(table.uuid());
            }
        } catch (UserException e) {
            unread.add(table.uuid());
            notices.add("Offsets of " + table.name() + " may be missing, because its settings cannot be read: "
                    + e.getMessage());
        }
    }

    /** Those that exist now. Asks ZooKeeper. */
    Collection<LedgerKey> list() {
        Set<LedgerKey> keys = new LinkedHashSet<>();
        groups.forEach((group, subscriptions) -> keys.addAll(
                ledgers.keysOf(group,
                        topic -> subscriptions.values().stream().anyMatch(each -> each.topics().test(topic)))));
        return keys;
    }

    /** The Kafka tables that consume by a ledger. */
    Set<UUID> tablesOf(LedgerKey key) {
        Set<UUID> users = new LinkedHashSet<>();
        groups.getOrDefault(key.group(), Map.of())
                .values()
                .stream()
                .filter(each -> each.topics().test(key.topic()))
                .forEach(each -> users.addAll(each.tables()));
        return users;
    }

    /** Each ledger once for each table that consumes by it. */
    List<CutLedger> assign(Map<LedgerKey, LedgerState> states) {
        List<CutLedger> assigned = new ArrayList<>();
        states.forEach((key, state) -> tablesOf(key).forEach(table -> assigned.add(new CutLedger(table, key, state))));
        return assigned;
    }

    /** Those of the tables that are fed by a Kafka table whose ledgers may be missing. */
    Set<UUID> lackingLedgers(Catalog catalog, List<TableEntry> tables) {
        FeedingTables feeders = new FeedingTables(catalog);
        return tables.stream()
                .filter(table -> feeders.of(table).stream().anyMatch(feeder -> unread.contains(feeder.uuid())))
                .map(TableEntry::uuid)
                .collect(Collectors.toSet());
    }

    /** Messages for the user: the tables whose ledgers may be missing. */
    List<String> notices() {
        return notices.stream().distinct().toList();
    }
}
