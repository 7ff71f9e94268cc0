package io.millrace.pipelines.topic;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.statement.need.EngineNeeds;
import io.millrace.database.statement.need.RequestScope;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.kafka.KafkaDefinition;
import io.millrace.database.table.kafka.KafkaSettingNames;
import io.millrace.database.table.kafka.LentCredentials;
import io.millrace.ingest.peek.TopicPeek;
import io.millrace.ingest.settings.KafkaClientConfig;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.pipelines.proposal.SampleParser;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TopicCall;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Kafka table that is in no catalog: it says which brokers a statement looks at, and how it logs in. Any thread. */
final class TransientKafkaTable {
    private static final String TOPICS = "kafka_topic_list";
    private static final String GROUP = "kafka_group_name";
    private static final String FORMAT = "kafka_format";

    private final DdlStatement.CreateTable create;
    private final TableServices services;

    /** @param database for a name without one */
    TransientKafkaTable(DdlStatement.CreateTable written, String database, TableServices services) {
        this(written.name().inDatabase(database), written.storage(), services);
    }

    private TransientKafkaTable(QualifiedName name, DdlStatement.Storage storage, TableServices services) {
        this.create = DdlStatement.CreateTable.of(name, new UUID(0, 0), DdlStatement.TableElements.NONE, storage);
        this.services = services;
    }

    /** The table that a call stands for. Its format is empty if that is still to be detected. */
    static TransientKafkaTable of(TopicOptions options, String database, TableServices services) {
        String format = options.text("format").orElse("");
        TopicCall call = options.call();
        QualifiedName name = QualifiedName.of(database, call.kind().function());
        if (!(call.brokers() instanceof Expression.Identifier named)) {
            return of(name, Stream.concat(Stream.of(call.brokers()),
                    Stream.of(call.topic(), "", format).map(Literal.StringLiteral::new)), options.settings(), services);
        }
        Optional<NamedCollection> collection = Optional
                .ofNullable(services.kafka().setup().collections().get(named.joined()));
        Function<String, Optional<String>> has = key -> collection.flatMap(found -> found.text(key));
        List<Setting> overrides = new ArrayList<>(options.settings());
        List<Setting> blanks = new ArrayList<>();
        Map.of(TOPICS, call.topic(), GROUP, "", FORMAT, format).forEach((key, value) -> {
            Setting setting = new Setting(key, new Literal.StringLiteral(value));
            if (has.apply(key).isEmpty()) {
                blanks.add(setting);
            } else if (!value.isEmpty() && !has.apply(key).equals(Optional.of(value))) {
                overrides.add(setting);
            }
        });
        return of(name, Stream.concat(Stream.of(named), overrides.stream().map(TransientKafkaTable::pair)), blanks,
                services);
    }

    private static Expression pair(Setting setting) {
        return Expression.FunctionCall.of("equals", Expression.Identifier.of(setting.name()),
                Objects.requireNonNull(setting.value()));
    }

    private static TransientKafkaTable of(QualifiedName name, Stream<Expression> arguments, List<Setting> settings,
            TableServices services) {
        DdlStatement.Storage storage = DdlStatement.Storage.NONE
                .withEngine(new DdlStatement.Engine("Kafka", arguments.toList()))
                .withSettings(settings);
        return new TransientKafkaTable(name, storage, services);
    }

    DdlStatement.CreateTable create() {
        return create;
    }

    private TableEntry entry() {
        return new TableEntry(create, TableKind.KAFKA, List.of(), 1, 0, false, null);
    }

    /** @throws UserException unless the asker could give a table these brokers, this login and this registry */
    void requireRights(RequestScope scope) {
        QueryContext context = scope.context();
        EngineNeeds.reachTopic(create.storage(), scope);
        if (context.principal().isReadOnly() || context.settings().get(QuerySettings.READONLY) != 0) {
            throw new UserException(ErrorCode.READONLY,
                    "Cannot look into Kafka in readonly mode, which includes HTTP GET:"
                            + " the node would connect to brokers that the statement chooses");
        }
        if (!context.settings().get(QuerySettings.ALLOW_NAMED_COLLECTION_OVERRIDE_BY_DEFAULT)) {
            CollectionArguments.requireOverridable(create, scope.collections().get());
        }
        KafkaSettingNames.require(KafkaSettingNames.of(entry()));
        new LentCredentials(services).check(context.principal(), entry(), scope.catalog());
    }

    /** The keys that its named collection does not let it override. */
    Set<String> fixedKeys() {
        return KafkaDefinition.collection(entry(), services.kafka().setup())
                .stream()
                .flatMap(collection -> collection.entries().values().stream())
                .filter(entry -> Boolean.FALSE.equals(entry.overridable()))
                .map(DdlStatement.CollectionEntry::key)
                .collect(Collectors.toSet());
    }

    /** Rejects dates out of range unless told otherwise, as the table would once it is created. */
    SampleParser parser(FormatSettings base) {
        String overflow = FormatSetting.DATE_TIME_OVERFLOW_BEHAVIOR.settingName();
        if (settings().formatSettings().containsKey(overflow)) {
            return new SampleParser(settings(), base);
        }
        List<Setting> strict = new ArrayList<>(create.storage().settings());
        strict.add(new Setting(overflow, new Literal.StringLiteral("throw")));
        return new SampleParser(
                of(create.name(), Objects.requireNonNull(create.storage().engine()).argumentList().stream(), strict,
                        services).settings(),
                base);
    }

    KafkaTableSettings settings() {
        return KafkaDefinition.of(entry(), services.storage().macros(), services.kafka().setup(),
                services.kafka().defaults());
    }

    TopicPeek peek(QueryContext context) {
        KafkaTableSettings settings = settings();
        KafkaClientConfig config = new KafkaClientConfig(
                KafkaDefinition.section(entry(), settings, services.kafka().setup()), settings);
        config.check();
        return new TopicPeek(config, context::checkRunning);
    }
}
