package io.millrace.pipelines.state;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.shard.Topology;
import io.millrace.database.system.NodeFacts;
import io.millrace.database.system.RefreshStatus;
import io.millrace.database.system.RowTable;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.ingest.consume.ConsumerState;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.pipelines.mirror.Mirrors;
import io.millrace.pipelines.verify.SourcedMirror;
import io.millrace.pipelines.verify.Verification;
import io.millrace.pipelines.verify.Verifications;
import io.millrace.sql.access.Principal;
import io.millrace.storage.call.Service;
import io.millrace.storage.part.BinaryCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The pipelines of the whole cluster, as this node finds them. Any thread. */
public final class ClusterPipelines {
    private static final Service<AllTables, NodeShares> SHARES = new Service<>("pipelines",
            BinaryCodec.of(AllTables.class), NodeShares.CODEC, NodePoll.TIMEOUT);
    private static final Service<List<UUID>, List<Trace>> HISTORY = new Service<>("pipeline-history",
            new SequenceCodec<>((table, out) -> out.text(table.toString()), in -> UUID.fromString(in.text())),
            new SequenceCodec<>(Trace::write, Trace::read), NodePoll.TIMEOUT);
    private static final Service<AllTables, List<Mirrors.Problem>> MIRROR_PROBLEMS = new Service<>("mirror-problems",
            BinaryCodec.of(AllTables.class),
            new SequenceCodec<>(
                    (problem, out) -> List.of(problem.table(), problem.topic(), problem.text()).forEach(out::text),
                    in -> new Mirrors.Problem(in.text(), in.text(), in.text())),
            NodePoll.TIMEOUT);

    private final NodeFacts node;
    private final Mirrors mirrors;
    private final Verifications verifications;
    private final LiveTables tables;
    private final StorageServices storage;
    private final OwnShares own;
    private volatile Known known = new Known(new Flows(Catalog.EMPTY), ConcurrentHashMap.newKeySet());

    private record AllTables() {}

    /** Of one catalog. Looking for a flaw may plan a view, so the tables without one are remembered. */
    private record Known(Flows flows, Set<UUID> flawless) {}

    /** @param settings empty unless the table is open */
    record Pipeline(Flow flow, Optional<KafkaTableSettings> settings, PipelineFacts facts,
            List<PipelineShare> shares) {}

    public ClusterPipelines(NodeFacts node, LiveTables tables, TableServices services, Mirrors mirrors,
            Verifications verifications) {
        this.verifications = verifications;
        this.mirrors = mirrors;
        this.node = node;
        this.tables = tables;
        this.storage = services.storage();
        this.own = new OwnShares(node, tables, services, () -> known().flows());
    }

    public List<RowTable> systemTables() {
        return List.of(PipelineTables.present(this), PipelineTables.history(this), new MirrorsTable(this).table());
    }

    /** From now on the node answers other nodes. It keeps the history until the result is closed. */
    public AutoCloseable start() {
        SHARES.serve(storage.calls(), _ -> own.now());
        HISTORY.serve(storage.calls(), own::histories);
        MIRROR_PROBLEMS.serve(storage.calls(), _ -> mirrors.problems());
        return own.start();
    }

    Catalog catalog() {
        return node.catalog();
    }

    List<RefreshStatus> refreshes() {
        return node.viewRefreshes();
    }

    Topology topology() {
        return storage.topologies().current();
    }

    /** Returns empty if the mirror has no connection to its source. */
    Optional<Verification> verificationOf(MirrorTables mirror) {
        return SourcedMirror.of(mirror, catalog()).map(_ -> verifications.recent(mirror.queue().uuid()));
    }

    /** Of all nodes that answer. */
    List<Mirrors.Problem> mirrorProblems() {
        return NodePoll.ask(storage, MIRROR_PROBLEMS, new AllTables(), mirrors::problems)
                .answers()
                .stream()
                .flatMap(List::stream)
                .toList();
    }

    private Known known() {
        Catalog catalog = node.catalog();
        Known now = known;
        if (!now.flows().isOf(catalog)) {
            now = new Known(new Flows(catalog), ConcurrentHashMap.newKeySet());
            known = now;
        }
        return now;
    }

    List<Flow> flows(Predicate<TableEntry> isWanted) {
        return known().flows().matching(isWanted);
    }

    long endStepExclusive() {
        return Trace.stepAt(storage.context().clock().millis()) + 1;
    }

    /** Asks all nodes, unless no table is wanted. */
    List<Pipeline> present(Predicate<TableEntry> isWanted, Principal viewer) {
        Known now = known();
        List<Flow> flows = now.flows().matching(isWanted);
        if (flows.isEmpty()) {
            return List.of();
        }
        NodePoll<NodeShares> poll = NodePoll.ask(storage, SHARES, new AllTables(), own::now);
        Map<String, NodeShares.Condition> hindered = poll.answers()
                .stream()
                .filter(each -> each.condition() != NodeShares.Condition.WELL)
                .collect(Collectors.toUnmodifiableMap(NodeShares::node, NodeShares::condition));
        return flows.stream().map(flow -> pipeline(flow, now, poll, hindered, viewer)).toList();
    }

    private Pipeline pipeline(Flow flow, Known now, NodePoll<NodeShares> poll,
            Map<String, NodeShares.Condition> hindered,
            Principal viewer) {
        TableEntry table = flow.table();
        List<PipelineShare> shares = poll.answers()
                .stream()
                .map(each -> each.tables().get(table.uuid()))
                .filter(Objects::nonNull)
                .toList();
        List<ConsumerShare> consumers = shares.stream().flatMap(share -> share.consumers().stream()).toList();
        Optional<KafkaTableSettings> settings = tables.engine(table.uuid()).orElse(null) instanceof KafkaEngine kafka
                ? Optional.of(kafka.settings())
                : Optional.empty();
        // Like the other counts, this one would reveal rows that a policy hides.
        boolean maySeeCounts = viewer.rowFilter(table.database(), table.name().name()).isEmpty();
        return new Pipeline(flow, settings, new PipelineFacts(table.name(),
                settings.map(KafkaTableSettings::topics).orElse(List.of()),
                settings.map(KafkaTableSettings::flushInterval).orElse(Duration.ZERO),
                flaw(flow, consumers, now.flawless()).map(flaw -> flaw.shownTo(viewer)), consumers,
                PipelineFacts.onceEach(shares), hindered,
                poll.away(), PipelineFacts.lettersWaiting(table.name(), poll.answers()).filter(_ -> maySeeCounts),
                shares.stream().map(PipelineShare::outboxes).reduce(OutboxShare.NONE, OutboxShare::worst),
                poll.nodeCount() > 1, storage.context().links().state()),
                shares);
    }

    /** A flaw can also come with the configuration, and then the consumers show that there is one. */
    private Optional<Flaw> flaw(Flow flow, List<ConsumerShare> consumers, Set<UUID> flawless) {
        UUID id = flow.table().uuid();
        if (consumers.isEmpty() || consumers.stream().anyMatch(each -> each.state() == ConsumerState.BACKING_OFF)) {
            flawless.remove(id);
        }
        Optional<Flaw> flaw = flawless.contains(id) ? Optional.empty() : Flaw.of(flow, node::reasonNotUsable);
        if (flaw.isEmpty()) {
            flawless.add(id);
        }
        return flaw;
    }

    /** Each answer has a trace for each of the flows, in their order. */
    NodePoll<List<Trace>> history(List<Flow> flows) {
        List<UUID> ids = flows.stream().map(flow -> flow.table().uuid()).toList();
        return NodePoll.ask(storage, HISTORY, ids, () -> own.histories(ids));
    }
}
