package io.millrace.catalog.deadletter;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.stream.Stream;

/** The two stored tables of database {@code system}. Ordinary statements create them when a definition first needs them. Pure. */
public final class DeadLetterTables {
    private static final String DATABASE = "system";

    public static final QualifiedName LETTERS = QualifiedName.of(DATABASE, "dead_letter_queue");
    public static final QualifiedName REPLAYS = QualifiedName.of(DATABASE, "dead_letter_replays");

    public static final List<String> STATEMENTS = List.of("CREATE DATABASE IF NOT EXISTS system", """
            CREATE TABLE IF NOT EXISTS system.dead_letter_replays (letter_id UUID, event_time DateTime DEFAULT now())
            ENGINE = MergeTree ORDER BY event_time""", """
            CREATE TABLE IF NOT EXISTS system.dead_letter_queue (
                table_engine Enum8('Kafka' = 1, 'RabbitMQ' = 2), event_date Date, event_time DateTime,
                event_time_microseconds DateTime64(6), database LowCardinality(String), table LowCardinality(String),
                error String, raw_message String,
                kafka_topic_name String, kafka_partition UInt64, kafka_offset UInt64, kafka_key String,
                rabbitmq_exchange_name String, rabbitmq_message_id String, rabbitmq_message_timestamp DateTime,
                rabbitmq_message_redelivered UInt8, rabbitmq_message_delivery_tag UInt64, rabbitmq_channel_id String,
                kafka_timestamp_ms Int64, kafka_header_names Array(String), kafka_header_values Array(String),
                kafka_tombstone UInt8, view_path Array(String), letter_id UUID)
            ENGINE = MergeTree PARTITION BY toYYYYMM(event_date) ORDER BY (event_date, event_time)""");

    private DeadLetterTables() {}

    public static boolean includes(QualifiedName name) {
        return name.equals(LETTERS) || name.equals(REPLAYS);
    }

    public static boolean areIn(Catalog catalog) {
        return catalog.entry(LETTERS).isPresent() && catalog.entry(REPLAYS).isPresent();
    }

    public static Stream<DdlStatement> statements() {
        return STATEMENTS.stream().map(text -> (DdlStatement) SqlParser.parse(text).statement());
    }

    /** @throws UserException QUERY_NOT_ALLOWED if consumers could no longer rely on the two, or another table would join them */
    public static void check(CatalogStep.Effect effect) {
        boolean isRefused = switch (effect) {
            case CatalogStep.Effect.Appeared e -> isForeign(e.table());
            case CatalogStep.Effect.Altered e -> isForeign(e.after());
            case CatalogStep.Effect.Detached e -> includes(e.table().name());
            case CatalogStep.Effect.Dropped e -> includes(e.table().name());
            case CatalogStep.Effect.Renamed(QualifiedName from, TableEntry after) ->
                includes(from) || after.database().equals(DATABASE);
        };
        if (isRefused) {
            throw new UserException(ErrorCode.QUERY_NOT_ALLOWED,
                    "The tables of database system and their columns are fixed. To remove dead letters, use TRUNCATE, DELETE or a TTL");
        }
    }

    private static boolean isForeign(TableEntry table) {
        return table.database().equals(DATABASE)
                && statements().noneMatch(statement -> statement instanceof DdlStatement.CreateTable own
                        && own.name().equals(table.name()) && table.engineName().equals("MergeTree")
                        && table.elements().constraints().isEmpty()
                        && own.definition().columns().equals(table.elements().columns()));
    }
}
