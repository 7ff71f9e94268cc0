package io.millrace.database.table.kafka;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.EngineName;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.table.definition.KafkaSetup;
import io.millrace.database.table.definition.TableServices;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The node logs in with its own credentials only at brokers that the operator has chosen. Catalogs are compared, and not statements,
 * because a table's brokers and login also follow from its name and its collection. Any thread.
 */
public record LentCredentials(TableServices services) {
    private static final String BROKERS = "kafka_broker_list";
    private static final Pattern BROKER = Pattern.compile("(?:\\w+://)?([\\w.-]+|\\[[\\p{XDigit}:.]+]):(\\d{1,5})");

    /** @throws UserException ACCESS_DENIED (497) if a restricted author has a table send them to a further broker */
    public void check(Principal author, Catalog before, Catalog after) {
        if (author.isUnrestricted()) {
            return;
        }
        boolean areCollectionsKept = before.collections().equals(after.collections());
        Map<UUID, TableEntry> earlier = kafkaTables(before)
                .collect(Collectors.toMap(TableEntry::uuid, table -> table, (first, _) -> first));
        kafkaTables(after).forEach(table -> {
            TableEntry old = earlier.get(table.uuid());
            if (areCollectionsKept && table.equals(old)) {
                return;
            }
            if (!(old == null ? List.<String> of() : unchosen(old, before)).containsAll(unchosen(table, after))) {
                throw refusal(author);
            }
        });
    }

    /** The same for a table that is in no catalog. */
    public void check(Principal author, TableEntry table, Catalog catalog) {
        if (!author.isUnrestricted() && !unchosen(table, catalog).isEmpty()) {
            throw refusal(author);
        }
    }

    /**
     * Whether the statement could lend the credentials in some catalog. Then no other may come between its check and the DDL log.
     * This goes by the text: a statement that changes nothing now, as with IF NOT EXISTS, may change something after another.
     */
    public static boolean mayLend(Principal author, DdlStatement statement) {
        return !author.isUnrestricted() && SyntaxTrees.any(statement, node -> switch (node) {
            case DdlStatement.Engine engine -> engine.name().equalsIgnoreCase(EngineName.KAFKA.text());
            case DdlStatement.CreateNamedCollection _,DdlStatement.AlterNamedCollection _,DdlStatement.DropNamedCollection _ ->
                true;
            default -> node instanceof AlterAction.ModifySetting || node instanceof AlterAction.ResetSetting;
        });
    }

    /** It names no table and no broker, since the author may not see all that use a collection. */
    private static UserException refusal(Principal author) {
        return new UserException(ErrorCode.ACCESS_DENIED, author.user() + ": Not enough privileges. A Kafka table"
                + " would log in with the node's credentials at a broker that the configuration does not name."
                + " Add its brokers to remote_url_allow_hosts, or give the table a login of its own");
    }

    private static Stream<TableEntry> kafkaTables(Catalog catalog) {
        return catalog.storedTables().filter(table -> table.kind() == TableKind.KAFKA);
    }

    /** The brokers that get the node's credentials from this table, and that the configuration does not name. */
    private List<String> unchosen(TableEntry table, Catalog catalog) {
        KafkaSetup setup = services.kafka().setup().under(catalog);
        try {
            KafkaTableSettings settings = KafkaDefinition.of(table, services.storage().macros(), setup,
                    services.kafka().defaults());
            KafkaClientConfig client = new KafkaClientConfig(KafkaDefinition.section(table, settings, setup), settings);
            Optional<NamedCollection> collection = KafkaDefinition.collection(table, setup);
            boolean isLent = client.usesIdentityOfProcess() || (client.usesCredentialsOfSection()
                    && collection.filter(LentCredentials::hasSectionFromSql).isEmpty());
            if (!isLent || collection.filter(found -> choosesBrokers(found, table)).isPresent()) {
                return List.of();
            }
            boolean followsName = brokersFollowName(table, collection);
            return Stream.of(settings.brokerList().split(",", -1))
                    .map(String::strip)
                    .filter(broker -> !broker.isEmpty() && (followsName || !isListed(broker)))
                    .toList();
        } catch (UserException _) {
            // Such a table makes no client. Opening it reports why, and the statement that repairs it is checked here again.
            return List.of();
        }
    }

    private static boolean hasSectionFromSql(NamedCollection collection) {
        return collection.source() == NamedCollection.Source.SQL
                && collection.entries()
                        .keySet()
                        .stream()
                        .anyMatch(key -> key.startsWith(NamedCollection.KAFKA_SECTION));
    }

    private static boolean choosesBrokers(NamedCollection collection, TableEntry table) {
        return collection.source() == NamedCollection.Source.CONFIG && KafkaDefinition.ownSettings(table)
                .stream()
                .noneMatch(setting -> setting.name().equals(BROKERS));
    }

    /** If they do, a RENAME that is checked while the table has no login could overtake the ALTER that gives it one. */
    private static boolean brokersFollowName(TableEntry table, Optional<NamedCollection> collection) {
        Stream<Expression> own = Stream.concat(table.engine().orElseThrow().argumentList().stream().limit(1),
                KafkaDefinition.ownSettings(table)
                        .stream()
                        .filter(setting -> setting.name().equals(BROKERS))
                        .flatMap(setting -> Stream.ofNullable(setting.value())));
        return Stream.concat(own.map(SqlText::format), collection.flatMap(found -> found.text(BROKERS)).stream())
                .anyMatch(text -> text.contains("{table}") || text.contains("{database}"));
    }

    private boolean isListed(String broker) {
        Matcher parts = BROKER.matcher(broker);
        return parts.matches()
                && services.server().allowedHosts().get().allows(parts.group(1), Integer.parseInt(parts.group(2)));
    }
}
