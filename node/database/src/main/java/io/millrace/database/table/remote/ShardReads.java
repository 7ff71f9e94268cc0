package io.millrace.database.table.remote;

import io.millrace.catalog.ddl.LoggedCatalog;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.link.LinkState;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.shard.ShardNode;
import io.millrace.coordination.shard.Topology;
import io.millrace.database.activity.Activity;
import io.millrace.database.activity.InitialQuery;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.distributed.ForwardedSource;
import io.millrace.database.table.distributed.ShardingKey;
import io.millrace.database.table.distributed.UnfilledLookup;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.database.table.remote.ClusterSpread.KeyedTable;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.ClusterCall;
import io.millrace.sql.table.ClusterCall.Reach;
import io.millrace.sql.table.ClusterTables;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Opens what reads other nodes: Distributed tables, and the table functions. One for each node, for any thread. */
public final class ShardReads implements ClusterTables {
    private final StorageServices storage;
    private final ServerDefaults server;
    private final TableResolver tables;
    private final Supplier<Catalog> catalog;
    private final LoggedCatalog logged;
    private final FragmentCaller initiator;
    private final AtomicLong turns = new AtomicLong();
    private volatile @Nullable Activity activity;

    public ShardReads(StorageServices storage, ServerDefaults server, TableResolver tables, Supplier<Catalog> catalog,
            LoggedCatalog logged) {
        this.logged = logged;
        this.storage = storage;
        this.server = server;
        this.tables = tables;
        this.catalog = catalog;
        NodeInfo self = NodeInfo.of(storage.nodeName(), storage.context().fence().installationId(),
                storage.context().fence().instanceId(), "", 0, Map.of(), Map.of());
        this.initiator = new FragmentCaller(self, storage.calls(), storage.context().threads(), storage.ticker(),
                new ReplicaHealth(storage.ticker()));
    }

    /** Call it before the query looks its tables up. */
    public CurrentNames currentNames() {
        return new CurrentNames(logged, catalog);
    }

    public ReplicaHealth health() {
        return initiator.health();
    }

    /** A table as queries see it: the same, unless it leads through a Distributed table. */
    public TableSource table(QualifiedName name, TableSource rows) {
        if (!(rows instanceof ForwardedSource local)) {
            return rows;
        }
        Catalog now = catalog.get();
        Destination destination = Destination.of(now, name).orElse(null);
        if (destination == null || destination.storing().filter(Destination::isOnEveryShard).isPresent()) {
            return local;
        }
        try {
            if (topology().isOneShard()) {
                return local.checkedBy(this::requireUnmoved);
            }
        } catch (RetriableException unknown) {
            return local.checkedBy(_ -> {
                throw unknown; // it can still be described
            });
        }
        boolean skipsAbsent = SettingValues
                .ofLenient(destination.passed()
                        .stream()
                        .flatMap(each -> each.storage().settings().stream())
                        .filter(setting -> setting.name().equals(QuerySettings.SKIP_UNAVAILABLE_SHARDS.name()))
                        .limit(1)
                        .toList())
                .get(QuerySettings.SKIP_UNAVAILABLE_SHARDS);
        return new SpreadTable(local.definition(),
                new ClusterSpread(this, local.definition(), () -> SqlText.name(sourceOf(name, local, destination)),
                        Reach.SHARDS, ShardReads::allShards,
                        () -> destination.storing()
                                .flatMap(storing -> ShardingKey.of(now, destination.distributed(), server.contexts())
                                        .map(key -> new KeyedTable(key, storing))),
                        skipsAbsent, Optional.empty()),
                Optional.of(local), false);
    }

    /** The table that has the rows, unless they need a cast or come from a view. */
    private static QualifiedName sourceOf(QualifiedName name, ForwardedSource local, Destination destination) {
        return destination.storing()
                .filter(storing -> storing.kind() == TableKind.MERGE_TREE && storesAlike(storing, local.definition()))
                .map(TableEntry::name)
                .orElseGet(() -> FragmentTables.onOwnShard(name));
    }

    private static boolean storesAlike(TableEntry storing, TableDefinition seen) {
        Map<String, DataType> types = storing.columns()
                .stream()
                .filter(CatalogColumn::isStored)
                .collect(Collectors.toMap(CatalogColumn::name, CatalogColumn::type));
        return seen.columns()
                .stream()
                .allMatch(column -> !column.isStored() || column.declaredType().equals(types.get(column.name())));
    }

    /** This shard's rows of a table that {@link #table} has given. */
    Optional<TableSource> onOwnShard(QualifiedName name, TableSource table) {
        Optional<ForwardedSource> local = switch (table) {
            case SpreadTable spread -> spread.local();
            case ForwardedSource forwarded -> Optional.of(forwarded);
            default -> Optional.empty();
        };
        return local.flatMap(found -> Destination.of(catalog.get(), name)
                .map(destination -> found.straightTo(destination.name(), destination.hasBuffer())));
    }

    @Override
    public Locality localityOf(ClusterCall call) {
        return switch (call.reach()) {
            case SHARDS -> topology().isOneShard() ? Locality.ONLY_SHARD
                    : call.table().filter(this::isWhole).isPresent() ? Locality.LOCAL : Locality.SPREAD;
            case ALL_NODES -> nodesOf(topology()).size() == 1 ? Locality.LOCAL : Locality.SPREAD;
            case ADDRESSES, SECURE_ADDRESSES -> Locality.SPREAD;
        };
    }

    @Override
    public void requireFilled(QualifiedName table) {
        new UnfilledLookup(storage, catalog.get()).refuse(table);
    }

    /** Whether the table has the rows of all shards, on any node. */
    private boolean isWhole(QualifiedName table) {
        Catalog now = catalog.get();
        return Destination.of(now, table).isPresent()
                || now.attached(table)
                        .map(found -> found.isIncremental() ? now.require(found.target().orElseThrow()) : found)
                        .filter(Destination::isOnEveryShard)
                        .isPresent();
    }

    /** A shard is entered before rows move to it, and ZooKeeper tells this node of both in that order. */
    @Override
    public void requireUnmoved(UUID table) {
        if (!topology().isOneShard()
                && storage.placements().read(table).filter(found -> found.value().moves() > 0).isPresent()) {
            throw new UserException(ErrorCode.ALL_REPLICAS_ARE_STALE,
                    "The query began on a cluster of one shard, and rows have moved to another since. Repeat the query");
        }
    }

    @Override
    public TableSource open(ClusterCall call, TableDefinition definition, boolean supportsFinal) {
        Function<Topology, List<AskedShard>> shards = switch (call.reach()) {
            case SHARDS -> ShardReads::allShards;
            case ALL_NODES -> ShardReads::eachNode;
            case ADDRESSES, SECURE_ADDRESSES -> {
                // Resolved once, so that a node that stops counts as unreachable, and not as a foreign host.
                List<AskedShard> named = named(call);
                yield topology -> named.stream().map(shard -> asItIsNow(shard, topology)).toList();
            }
        };
        Supplier<Optional<KeyedTable>> key = () -> call.table()
                .flatMap(catalog.get()::attached)
                .flatMap(storing -> call.shardingKey()
                        .map(written -> new KeyedTable(
                                ShardingKey.parse(SqlText.format(written), storing, server.contexts()), storing)));
        return new SpreadTable(definition,
                new ClusterSpread(this, definition, call::source, call.reach(), shards, key, false, Optional.empty()),
                Optional.empty(), supportsFinal);
    }

    /**
     * Returns the rows that a table has in these ranges of its logs, in all shards. A read fails if the cluster has other shards by then.
     *
     * @param shards the names of the shards that the ranges are for
     */
    public TableSource inRanges(MergeTreeSource table, LogRanges ranges, List<String> shards) {
        TableDefinition definition = table.definition();
        Function<Topology, List<AskedShard>> asked = topology -> {
            if (!topology.names().equals(shards)) {
                throw new RetriableException("a shard was added or removed during the round");
            }
            return allShards(topology);
        };
        return new SpreadTable(definition,
                new ClusterSpread(this, definition,
                        () -> SqlText.name(QualifiedName.of(definition.database(), definition.name())),
                        Reach.SHARDS, asked, Optional::empty, false, Optional.of(ranges)),
                Optional.empty(), table.supportsFinal());
    }

    private List<AskedShard> named(ClusterCall call) {
        NamedNodes nodes = new NamedNodes(nodesOf(topology()), storage.nodeName(), server.allowedHosts().get());
        List<AskedShard> shards = nodes.shardsOf(call.addresses());
        if (call.reach() == Reach.SECURE_ADDRESSES) {
            nodes.requireTls(shards);
        }
        return shards;
    }

    private static AskedShard asItIsNow(AskedShard shard, Topology topology) {
        List<ShardNode> all = nodesOf(topology);
        return new AskedShard(shard.number(), shard.title(),
                shard.nodes()
                        .stream()
                        .map(node -> all.stream()
                                .filter(each -> each.name().equals(node.name()))
                                .findFirst()
                                .orElseGet(() -> new ShardNode(node.name(), Optional.empty())))
                        .toList());
    }

    private static List<AskedShard> allShards(Topology topology) {
        return topology.shards().stream().map(AskedShard::of).toList();
    }

    private static List<AskedShard> eachNode(Topology topology) {
        List<AskedShard> each = new ArrayList<>();
        for (ShardNode node : nodesOf(topology)) {
            each.add(new AskedShard(each.size() + 1, "node " + node.name(), List.of(node)));
        }
        return each;
    }

    private static List<ShardNode> nodesOf(Topology topology) {
        return topology.withEmptied().flatMap(shard -> shard.nodes().stream()).toList();
    }

    /** For each shard the nodes that run, in the order in which they are asked. */
    List<List<NodeInfo>> replicasOf(List<AskedShard> shards, SettingValues settings) {
        NodeInfo self = initiator.self();
        LinkState links = storage.context().links().state();
        ReplicaOrder order = new ReplicaOrder(self.name(), settings,
                node -> links.isAskedLast(node) ? Integer.MAX_VALUE : health().errors(node) + health().slowdowns(node),
                turns.getAndIncrement(),
                storage.context().threads().random());
        return shards.stream().map(shard -> {
            Map<String, NodeInfo> running = new LinkedHashMap<>();
            for (ShardNode node : shard.nodes()) {
                (node.name().equals(self.name()) ? Optional.of(self) : node.live())
                        .ifPresent(live -> running.put(node.name(), live));
            }
            return order.of(shard.nodes().stream().map(ShardNode::name).toList())
                    .stream()
                    .map(running::get)
                    .filter(Objects::nonNull)
                    .toList();
        }).toList();
    }

    void findQueriesIn(Activity running) {
        activity = running;
    }

    /** The node's own work, such as the loading of a dictionary, is not listed. */
    InitialQuery initialOf(QueryContext context) {
        return Optional.ofNullable(activity)
                .flatMap(running -> running.find(context.queryId()))
                .map(query -> query.facts().initial())
                .orElseGet(() -> new InitialQuery(context.initialQueryId(), InetAddress.getLoopbackAddress(),
                        context.now(), "", false));
    }

    Topology topology() {
        return storage.topologies().current();
    }

    /** Read anew, if ZooKeeper can be asked. */
    Topology latestTopology() {
        try {
            return isConnected() ? storage.topologies().fresh() : topology();
        } catch (RetriableException e) {
            return topology();
        }
    }

    boolean isConnected() {
        return !storage.rescue().isOn() && storage.context().znodes().sessionState().isConnected();
    }

    StorageServices storage() {
        return storage;
    }

    TableResolver tables() {
        return tables;
    }

    Catalog catalog() {
        return catalog.get();
    }

    FragmentCaller initiator() {
        return initiator;
    }
}
