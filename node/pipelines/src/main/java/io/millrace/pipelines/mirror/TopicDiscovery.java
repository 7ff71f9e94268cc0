package io.millrace.pipelines.mirror;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.kafka.KafkaAccess;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.ChangeSample;
import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.ingest.peek.TopicPeek;
import io.millrace.ingest.peek.TopicSample;
import io.millrace.ingest.settings.DebeziumSettings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the Debezium topics of a mirrored database that have no tables yet, and creates for each the tables that copy its source table. An
 * instance is used once, by one thread.
 *
 * @param topics the Kafka table that says which topics the database follows. Each new Kafka table gets its settings
 * @param status the database's status view, with whose definer's rights the tables are created
 */
record TopicDiscovery(MirrorNode node, TableEntry topics, TableEntry status) {
    private static final Logger LOG = LoggerFactory.getLogger(TopicDiscovery.class);
    private static final int SAMPLE_MESSAGES = 300;
    private static final int MAX_NAME_CHARS = 100;
    static final String TOPIC = "kafka_topic_list";
    static final String GROUP = "kafka_group_name";
    private static final String QUEUE = "_queue";

    /**
     * Asks the brokers for the database's topics, and creates the tables that are missing. Returns the error for each topic whose tables,
     * or whose table in the lake, could not be created.
     */
    Map<String, String> run() {
        KafkaEngine listing = node.engineOf(topics);
        Set<String> found = new TreeSet<>();
        listing.access().ends(KafkaAccess.ANSWER_TIMEOUT).forEach(range -> found.add(range.topic()));
        Map<String, TableEntry> queues = queues();
        Map<String, String> problems = new TreeMap<>();
        for (String topic : found) {
            if (!isListingUnchanged(node.catalog().get())) {
                break;
            }
            try {
                TableEntry queue = queues.get(topic);
                if (queue == null) {
                    create(topic, listing);
                } else {
                    complete(queue);
                }
            } catch (UserException | DecoderUnavailableException | RetriableException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                problems.put(topic, String.valueOf(e.getMessage()));
            }
        }
        problems.putAll(new LakeFollower(node, topics, status).run());
        return problems;
    }

    /**
     * Whether the catalog still has the Kafka table that lists the topics, with the definition that this run began with. It is false once
     * the settings have changed or the database was dropped, since another database may have the name by now.
     */
    private boolean isListingUnchanged(Catalog catalog) {
        return catalog.entry(topics.name()).filter(now -> now.create().equals(topics.create())).isPresent();
    }

    /** Returns the Kafka tables of the database's existing mirrors, by the topic that each reads. */
    private Map<String, TableEntry> queues() {
        return queuesIn(node.catalog().get())
                .collect(Collectors.toMap(queue -> MirrorTables.setting(queue, TOPIC).orElse(""), queue -> queue,
                        (first, _) -> first));
    }

    private Stream<TableEntry> queuesIn(Catalog catalog) {
        return catalog.tables()
                .filter(table -> table.database().equals(topics.database()) && MirrorTables.isQueue(table));
    }

    /**
     * Samples a new Debezium topic, and creates the Kafka table, the view and the tables that keep a copy of its source table. The Kafka
     * table is created first, because the other objects can be derived from it after a crash.
     */
    private void create(String topic, KafkaEngine listing) {
        TopicSample oldest = new TopicPeek(listing.access().config(), () -> {}).sample(topic, SAMPLE_MESSAGES,
                Optional.of(Instant.EPOCH));
        ChangeSample sample = ChangeSamples.of(oldest.messages(), listing.settings(),
                node.services().server().formats());
        String own = TopicGlob.ownPart(topic, listing.settings().topics());
        // The source's own name for the table is preferred, because a topic's name cannot have all characters that a table's name can.
        String name = sample.tableName().filter(table -> table.length() == own.length()).orElse(own.replace('.', '_'));
        MirrorDesign design = MirrorDesign.of(
                namesOf(freeName(name.substring(0, Math.min(name.length(), MAX_NAME_CHARS)))),
                sample, Optional.empty());
        Map<String, String> settings = new LinkedHashMap<>(design.settings(sample, oldest.topic(), node.takesNotes()));
        topics.storage()
                .settings()
                .stream()
                .filter(setting -> !DebeziumSettings.OF_DATABASE.contains(setting.name()))
                .forEach(setting -> settings.put(setting.name(),
                        SqlText.literal(Objects.requireNonNull(setting.value()))));
        settings.put(TOPIC, SqlText.string(topic));
        // The group's name gets a random ending. With the group of an earlier, dropped table, reading would not start at the beginning.
        settings.put(GROUP, SqlText.string(listing.settings().group() + "-" + topic + "-"
                + HexFormat.of().toHexDigits(node.context().threads().random().nextInt())));
        DdlStatement.Engine engine = topics.engine().orElseThrow();
        node.context().failpoints().reach(MirrorFailpoints.BEFORE_CREATING);
        node.asDefinerOf(status)
                .runIf(catalog -> isListingUnchanged(catalog) && queuesIn(catalog)
                        .noneMatch(queue -> MirrorTables.setting(queue, TOPIC).equals(Optional.of(topic))),
                        design.queue(engineText(engine.argumentList()), settings));
        createRest(design);
        LOG.info("Topic {} is mirrored in {}", topic, design.names().target());
    }

    static String engineText(List<Expression> arguments) {
        return arguments.stream().map(SqlText::format).collect(Collectors.joining(", ", "Kafka(", ")"));
    }

    private String freeName(String wanted) {
        Catalog catalog = node.catalog().get();
        for (int number = 1;; number++) {
            String name = number == 1 ? wanted : wanted + "_" + number;
            MirrorDesign.Names names = namesOf(name);
            // The names of the Kafka table and the view must be free too, not only those of the tables with the rows, because a mirror
            // whose creation was interrupted may have only its Kafka table.
            if (Stream.of(names.local(), names.target(), names.queue(), names.view())
                    .allMatch(each -> catalog.entry(each).isEmpty())) {
                return name;
            }
        }
    }

    private MirrorDesign.Names namesOf(String table) {
        Function<String, QualifiedName> named = name -> QualifiedName.of(topics.database(), name);
        boolean isOneShard = node.services().storage().topologies().current().isOneShard();
        return new MirrorDesign.Names(named.apply(isOneShard ? table : MirrorTables.localNameOf(table)),
                named.apply(table),
                named.apply("_" + table + QUEUE), named.apply("_" + table + "_mv"));
    }

    /**
     * Creates the objects that a mirror still lacks because a crash came between its CREATE statements. It refuses if the Kafka table has
     * already read messages, since a new table would then get only the rest of the topic.
     */
    private void complete(TableEntry queue) {
        Catalog catalog = node.catalog().get();
        if (queue.isDetached() || MirrorTables.of(queue, catalog).isPresent()) {
            return;
        }
        KafkaEngine engine = node.engineOf(queue);
        String name = queue.name().name();
        if (!engine.access().ledgers().isEmpty() || !name.matches("_.+" + QUEUE)) {
            throw new UserException(ErrorCode.UNKNOWN_TABLE, "The view or the table of " + queue.name()
                    + " is missing. If you have renamed it, rename it back. To mirror the topic anew, drop what is left of them, and then that Kafka table");
        }
        createRest(MirrorDesign.of(namesOf(name.substring(1, name.length() - QUEUE.length())), queue,
                engine.settings().reading().debezium().history().orElseThrow()));
    }

    private void createRest(MirrorDesign design) {
        DefinerStatements statements = node.asDefinerOf(status);
        BiConsumer<QualifiedName, String> create = (name, sql) -> {
            if (node.catalog().get().entry(name).isEmpty()) {
                statements.runIf(this::isListingUnchanged, sql);
            }
        };
        create.accept(design.names().local(), design.table());
        design.distributed().ifPresent(sql -> create.accept(design.names().target(), sql));
        create.accept(design.names().view(), design.view());
    }
}
