package io.millrace.pipelines.mirror;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.ChangeColumns;
import io.millrace.formats.debezium.DebeziumDecoder;
import io.millrace.ingest.peek.TopicPeek;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Runs {@code CREATE DATABASE … ENGINE = Debezium(brokers, topics)}. It creates an ordinary database with a Kafka table that lists the
 * topics, and a status view. From these two, {@link TopicDiscovery} later creates, for each topic, the tables that keep a copy of its
 * source table. Thread-safe.
 */
public record CreateMirroredDatabase(Mirrors mirrors) implements StatementTask<DdlStatement.CreateDatabase> {
    private static final String FORMAT = "kafka_format";

    @Override
    public boolean takes(DdlStatement.CreateDatabase create, QueryContext context) {
        return isMirrored(create);
    }

    public static boolean isMirrored(DdlStatement.CreateDatabase create) {
        return create.engine() != null && DebeziumDecoder.isFormat(create.engine().name());
    }

    /** Returns the statements that create the database, the Kafka table that lists its topics, and its status view. */
    public static List<String> statementsOf(DdlStatement.CreateDatabase create) {
        String database = SqlText.identifier(create.name());
        return List.of("CREATE DATABASE " + database, listing(create),
                "CREATE VIEW " + database + "." + MirrorTables.STATUS
                        + " DEFINER = CURRENT_USER SQL SECURITY DEFINER AS " + MirrorTables.statusQuery(create.name()));
    }

    /** Returns the statement that would create a mirrored database as it is now, given the Kafka table that lists its topics. */
    public static DdlStatement.CreateDatabase definitionOf(TableEntry listing) {
        Setting usualGroup = new Setting(TopicDiscovery.GROUP,
                new Literal.StringLiteral(usualGroup(listing.database())));
        Expression topics = new Literal.StringLiteral(
                TopicGlob.textOf(MirrorTables.setting(listing, TopicDiscovery.TOPIC).orElse("")));
        return new DdlStatement.CreateDatabase(false, listing.database(), null,
                new DdlStatement.Engine(DebeziumDecoder.FORMAT,
                        Stream.concat(listing.engine().orElseThrow().argumentList().stream().limit(1),
                                Stream.of(topics)).toList()),
                listing.storage()
                        .settings()
                        .stream()
                        .filter(setting -> !setting.equals(usualGroup)
                                && !Set.of(TopicDiscovery.TOPIC, FORMAT).contains(setting.name()))
                        .toList(),
                null);
    }

    private static String usualGroup(String database) {
        return "millrace-" + database.replaceAll("\\W", "_");
    }

    @Override
    public QueryResult run(DdlStatement.CreateDatabase create, StatementCall call) {
        MirrorNode node = mirrors.node();
        String database = SqlText.identifier(create.name());
        List<String> parts = statementsOf(create);
        if (create.ifNotExists() && node.catalog().get().database(create.name()).isPresent()) {
            return call.done();
        }
        DefinerStatements statements = new DefinerStatements(node.statements(), call.context().principal(),
                call.context().currentDatabase());
        statements.run(parts.getFirst());
        try {
            statements.run(parts.get(1));
            requireBrokers(node, QualifiedName.of(create.name(), MirrorTables.TOPICS));
            statements.run(parts.getLast());
        } catch (UserException e) {
            try {
                new DefinerStatements(node.statements(), Principal.NODE, create.name()).runIf(
                        catalog -> catalog.tables()
                                .noneMatch(table -> table.database().equals(create.name())
                                        && !table.name().name().equals(MirrorTables.TOPICS)),
                        "DROP DATABASE " + database);
            } catch (UserException left) {
                throw e.withDetail(". The database stays, without a mirror: " + left.getMessage());
            }
            throw e;
        }
        return call.done();
    }

    private static void requireBrokers(MirrorNode node, QualifiedName listing) {
        var _ = new TopicPeek(node.engineOf(node.catalog().get().require(listing)).access().config(), () -> {})
                .topics();
    }

    private static String listing(DdlStatement.CreateDatabase create) {
        List<Expression> arguments = Objects.requireNonNull(create.engine()).argumentList();
        if (arguments.size() != 2 || !(arguments.getLast() instanceof Literal.StringLiteral topics)) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    "The database engine Debezium takes the brokers or"
                            + " a named collection, and the topics, as in Debezium('kafka:9092', 'shop.public.*')");
        }
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put(TopicDiscovery.GROUP, SqlText.string(usualGroup(create.name())));
        for (Setting setting : create.settings()) {
            if (setting.name().matches("kafka_(topic_list|format|mirror_(view|history|state))")
                    || setting.value() == null) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "A mirrored database does not take the setting " + setting.name());
            }
            settings.put(setting.name(), SqlText.literal(setting.value()));
        }
        settings.put(TopicDiscovery.TOPIC, SqlText.string(new TopicGlob(topics.value()).pattern()));
        settings.put(FORMAT, SqlText.string(DebeziumDecoder.FORMAT));
        return "CREATE TABLE " + SqlText.name(QualifiedName.of(create.name(), MirrorTables.TOPICS)) + " ("
                + ChangeColumns.OPERATION
                + " String) ENGINE = " + TopicDiscovery.engineText(arguments.subList(0, 1)) + " SETTINGS "
                + MirrorDesign.assignments(settings, ", ")
                + " COMMENT 'Reads nothing. Each of its topics gets a table, with these settings'";
    }
}
