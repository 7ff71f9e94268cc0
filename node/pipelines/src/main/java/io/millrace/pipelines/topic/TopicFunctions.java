package io.millrace.pipelines.topic;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.coordination.member.ClusterLevel;
import io.millrace.database.statement.define.DiscreetErrors;
import io.millrace.database.statement.need.RequestScope;
import io.millrace.database.system.Disclosure;
import io.millrace.database.system.RowTable;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.TableServices;
import io.millrace.formats.debezium.DebeziumDecoder;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.peek.TopicPeek;
import io.millrace.ingest.peek.TopicSample;
import io.millrace.ingest.peek.TopicSummary;
import io.millrace.ingest.settings.TopicPattern;
import io.millrace.ingest.settings.VerificationSettings;
import io.millrace.pipelines.mirror.TopicGlob;
import io.millrace.pipelines.proposal.DryRun;
import io.millrace.pipelines.proposal.MirrorProposer;
import io.millrace.pipelines.proposal.ParsedSample;
import io.millrace.pipelines.proposal.PipelineProposer;
import io.millrace.pipelines.proposal.PipelineRequest;
import io.millrace.pipelines.proposal.Proposal;
import io.millrace.pipelines.proposal.SampleParser;
import io.millrace.pipelines.proposal.SourceNotices;
import io.millrace.pipelines.source.SourceAddress;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableSource;
import io.millrace.sql.table.TopicCall;
import io.millrace.sql.table.TopicTables;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Schema;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/** Answers the table functions. Rights are asked when a query is analyzed, and the brokers as late as its columns allow. Any thread. */
public record TopicFunctions(Supplier<Catalog> catalog, LiveTables tables,
        TableServices services) implements TopicTables {
    private static final int SAMPLED_TOPICS = 10;

    @Override
    public TableSource open(TopicCall call, QueryContext context) {
        TopicOptions options = new TopicOptions(call);
        TransientKafkaTable table = tableOf(options, context);
        TopicPeek peek = discreetly(table, context, () -> allowedPeek(table, context));
        int limit = options.limit();
        Optional<Instant> since = options.since();
        Supplier<TopicSample> sample = () -> held(peek.sample(call.topic(), limit, since), context);
        return switch (call.kind()) {
            case TOPICS -> topics(() -> discreetly(table, context, peek::topics));
            case MESSAGES -> messages(() -> discreetly(table, context, sample));
            case SAMPLE -> discreetly(table, context, () -> rows(options, sample.get(), context));
            case PROPOSAL -> proposal(() -> discreetly(table, context, () -> {
                if (TopicGlob.isGlob(call.topic())) {
                    return withSource(proposeDatabase(options, peek, context), options, context);
                }
                TopicSample taken = sample.get();
                return proposeMirror(options, taken, peek, context).map(mirror -> withSource(mirror, options, context))
                        .orElseGet(() -> propose(options, taken, context));
            }));
        };
    }

    @Override
    public Schema columnsOf(DdlStatement.CreateTable create, QueryContext context) {
        TransientKafkaTable table = new TransientKafkaTable(create, context.currentDatabase(), services);
        return discreetly(table, context, () -> {
            TopicPeek peek = allowedPeek(table, context);
            List<KeptMessage> messages = new ArrayList<>();
            List<TopicSample> samples = samplesOf(table.settings().topics(), peek, context);
            samples.forEach(sample -> messages.addAll(sample.messages()));
            if (messages.stream().noneMatch(message -> message.content().hasValue())) {
                throw new UserException(ErrorCode.CANNOT_EXTRACT_TABLE_STRUCTURE,
                        "The topics " + table.settings().topics()
                                + " have no messages to take the columns from. Send some first, or write the columns");
            }
            return table.parser(sessionFormats(context)).infer(messages);
        });
    }

    /** Of the first few topics that the names and patterns of a table mean. */
    private static List<TopicSample> samplesOf(List<String> listed, TopicPeek peek, QueryContext context) {
        List<String> topics = listed.stream().noneMatch(TopicPattern::isPattern) ? listed
                : peek.topics()
                        .stream()
                        .filter(topic -> topic.messageCount() > 0)
                        .map(TopicSummary::name)
                        .filter(TopicPattern.of(listed).asMatchPredicate())
                        .toList();
        int count = Math.min(topics.size(), SAMPLED_TOPICS);
        return topics.stream()
                .limit(count)
                .map(topic -> held(peek.sample(topic, TopicOptions.SAMPLE_MESSAGES / count, Optional.empty()), context))
                .toList();
    }

    private FormatSettings sessionFormats(QueryContext context) {
        return context.settings().formats(services.server().formats());
    }

    /** The options with the format that the messages have, unless they or their collection name one. */
    private TopicOptions withFormat(TopicOptions options, TopicSample sample, QueryContext context) {
        SampleParser named = tableOf(options, context).parser(sessionFormats(context));
        boolean hasFormat = !named.table().format().isEmpty();
        if (sample.messages().stream().noneMatch(message -> message.content().hasValue())
                && !(hasFormat && options.structure().isPresent()) && !named.hasRegisteredValues()) {
            throw new UserException(ErrorCode.CANNOT_EXTRACT_TABLE_STRUCTURE, "Topic '" + sample.topic().name()
                    + "' has "
                    + (sample.messages().isEmpty() ? "no messages" : "only tombstones")
                    + options.since().map(time -> " since " + time).orElse("")
                    + ", so its format and columns cannot be found. Send some messages first, give format and structure, or"
                    + " name a registry whose subject " + sample.topic().name() + "-value is Avro or Protobuf");
        }
        return hasFormat ? options : options.with(named.detectFormat(sample.messages()));
    }

    private TransientKafkaTable tableOf(TopicOptions options, QueryContext context) {
        return TransientKafkaTable.of(options, context.currentDatabase(), services);
    }

    private TableSource rows(TopicOptions options, TopicSample sample, QueryContext context) {
        SampleParser parser = tableOf(withFormat(options, sample, context), context).parser(sessionFormats(context));
        Schema columns = options.structure().map(Schema::new).orElseGet(() -> parser.infer(sample.messages()));
        ParsedSample parsed = parser.parse(sample.messages(), columns, TopicCall.Kind.SAMPLE.function());
        context.allowance().hold(parsed.rows().sizeBytes());
        return new SampleRows(columns, parsed);
    }

    /** The request reveals nothing about tables and databases that the principal may not see. */
    private PipelineRequest request(TopicOptions options, TransientKafkaTable table, QueryContext context) {
        String database = options.text("database").orElse(context.currentDatabase());
        if (context.principal().may(new Need(Privilege.SHOW_DATABASES, GrantTarget.database(database)))) {
            tables.requireDatabase(database);
        }
        return request(options, table, database, context);
    }

    private PipelineRequest request(TopicOptions options, TransientKafkaTable table, String database,
            QueryContext context) {
        Principal principal = context.principal();
        Catalog now = catalog.get();
        return new PipelineRequest(options.call().brokers(), options.settings(), table.fixedKeys(), database,
                options.text("table"), options.text("group"), options.structure(),
                name -> principal.maySee(database, name) && now.entry(QualifiedName.of(database, name)).isPresent(),
                !services.storage().topologies().current().isOneShard(),
                HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt()),
                options.lake(name -> lakeCollection(name, principal)));
    }

    private NamedCollection lakeCollection(String name, Principal principal) {
        principal.require(new Need(Privilege.NAMED_COLLECTION, GrantTarget.named(name)));
        return Optional.ofNullable(tables.collections().get(name))
                .orElseThrow(() -> new UserException(ErrorCode.NAMED_COLLECTION_DOESNT_EXIST, "The lake " + name
                        + " is no named collection. For a directory of that name, write " + name + "/"));
    }

    private Proposal withSource(Proposal mirror, TopicOptions options, QueryContext context) {
        return options.text(VerificationSettings.SOURCE)
                .map(name -> SourceAddress.of(name, tables.collections(), context.principal(),
                        services.server().allowedHosts().get()))
                .map(address -> new SourceNotices(address).addedTo(mirror, options.call().topic()))
                .orElse(mirror);
    }

    private Proposal proposeDatabase(TopicOptions options, TopicPeek peek, QueryContext context) {
        options.requireOnly("for several topics", "database", "group", "lake", "beside_table");
        TopicGlob glob = new TopicGlob(options.call().topic());
        String database = options.text("database")
                .orElseGet(() -> MirrorProposer.databaseFor(glob,
                        name -> context.principal().maySee(name) && tables.databaseExists(name)));
        return new MirrorProposer(request(options, tableOf(options, context), database, context)).ofDatabase(glob,
                peek.topics());
    }

    /** Empty unless the messages are Debezium's, and nothing else is asked for. A lake of one topic is a log of its messages. */
    private Optional<Proposal> proposeMirror(TopicOptions options, TopicSample newest, TopicPeek peek,
            QueryContext context) {
        TransientKafkaTable table = tableOf(options, context);
        SampleParser parser = table.parser(services.server().formats());
        boolean isAsked = DebeziumDecoder.isFormat(parser.table().format());
        if (isAsked && options.text("lake").isPresent()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "A mirror with a lake is one of a database: give the topics as a pattern with *. Or leave the format out, for a log of all changes");
        }
        if (!isAsked && !(parser.table().format().isEmpty() && options.text("lake").isEmpty()
                && isOfDebezium(newest, parser))) {
            return Optional.empty();
        }
        TopicSample oldest = options.since().isPresent() || newest.messages().size() >= newest.topic().messageCount()
                ? newest
                : held(peek.sample(options.call().topic(), options.limit(), Optional.of(Instant.EPOCH)), context);
        PipelineRequest request = request(options, table, context);
        return Optional.of(new MirrorProposer(request).ofTopic(oldest, parser.changes(oldest.messages()),
                new ClusterLevel(services.storage().context().znodes()).behind().isEmpty(),
                queue -> new TransientKafkaTable(queue, request.database(), services)
                        .parser(services.server().formats())));
    }

    private static boolean isOfDebezium(TopicSample sample, SampleParser parser) {
        try {
            return parser.changes(sample.messages()).isRecognized(sample.topic().isCompacted());
        } catch (UserException e) {
            if (e.code() == ErrorCode.NETWORK_ERROR || e.isOfStatement()) {
                throw e;
            }
            return false; // the detection of other formats says what is wrong
        }
    }

    /** With the server's settings and not the session's, since those are the ones that a pipeline has. */
    private Proposal propose(TopicOptions given, TopicSample sample, QueryContext context) {
        ServerDefaults server = services.server();
        TopicOptions options = withFormat(given, sample, context);
        TransientKafkaTable table = tableOf(options, context);
        PipelineRequest request = request(options, table, context);
        SampleParser parser = table.parser(server.formats());
        Proposal proposal = new PipelineProposer(sample, parser, request).propose(context.now());
        return new DryRun(
                queue -> new TransientKafkaTable(queue, request.database(), services).parser(server.formats()), tables,
                () -> server.contexts().get().as(context.principal())).of(proposal, sample.messages());
    }

    private TopicPeek allowedPeek(TransientKafkaTable table, QueryContext context) {
        table.requireRights(new RequestScope(context, catalog.get(), tables::collections));
        return table.peek(context);
    }

    /** An error must not show the values of a named collection to those who may only use it. */
    private <T> T discreetly(TransientKafkaTable table, QueryContext context, Supplier<T> work) {
        try {
            return work.get();
        } catch (UserException e) {
            throw new DiscreetErrors(context, Catalog.EMPTY, tables.collections()).of(e, table.create());
        }
    }

    private static TopicSample held(TopicSample sample, QueryContext context) {
        context.allowance().hold(sample.sizeBytes());
        sample.cutBy()
                .ifPresent(limit -> context.notice("The sample of topic " + sample.topic().name() + " ends after "
                        + sample.messages().size() + " messages, at the limit of " + limit));
        return sample;
    }

    private static TableSource topics(Supplier<List<TopicSummary>> topics) {
        return new RowTable(TopicCall.Kind.TOPICS.function(), Disclosure.OPEN, """
                topic String
                partitions UInt32
                messages UInt64
                is_compacted UInt8
                retention_seconds Nullable(UInt64)
                """, (rows, _) -> topics.get()
                .forEach(topic -> rows.row(topic.name(), topic.partitionCount(), topic.messageCount(),
                        topic.isCompacted(),
                        topic.retention().map(Duration::toSeconds).orElse(null))));
    }

    private static TableSource messages(Supplier<TopicSample> sample) {
        return new RowTable(TopicCall.Kind.MESSAGES.function(), Disclosure.OPEN, """
                partition UInt64
                offset UInt64
                timestamp Nullable(DateTime64(3))
                key String
                value Nullable(String)
                headers Array(Tuple(name String, value String))
                """, (rows, _) -> {
            for (KeptMessage message : sample.get().messages()) {
                long timeMs = message.content().timestampMs();
                rows.row(message.partition(), message.offset(), timeMs < 0 ? null : Instant.ofEpochMilli(timeMs),
                        message.key(), message.value().orElse(null),
                        message.headers().stream().map(header -> List.of(header.getKey(), header.getValue())).toList());
            }
        });
    }

    private static TableSource proposal(Supplier<Proposal> proposal) {
        return new RowTable(TopicCall.Kind.PROPOSAL.function(), Disclosure.OPEN, """
                kind String
                name String
                value String
                reason String
                """, (rows, _) -> proposal.get()
                .lines()
                .forEach(line -> rows.row(line.kind().name().toLowerCase(Locale.ROOT), line.name(), line.value(),
                        line.reason())));
    }
}
