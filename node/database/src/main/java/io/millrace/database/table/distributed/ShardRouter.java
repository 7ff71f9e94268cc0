package io.millrace.database.table.distributed;

import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.ShardState;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.Versioned;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.sql.syntax.Expression;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Chooses the shards for the rows of Distributed tables. One for each node; any thread. */
public final class ShardRouter {
    /** For this long, a shard that refused rows gets none that could go elsewhere. */
    private static final Duration AVOIDED = Duration.ofSeconds(10);
    private static final Set<String> RANDOM = Set.of("rand", "rand32", "rand64");

    private final StorageServices storage;
    private final Map<String, Deadline> avoided = new ConcurrentHashMap<>();

    public ShardRouter(StorageServices storage) {
        this.storage = storage;
    }

    /** For a block from Kafka, so that it can be split in the same way again. */
    public static long seedOf(List<SourceRange> ranges) {
        return new SplittableRandom(
                ranges.stream().mapToLong(range -> range.firstOffset() * 31 + range.topicPartition()).sum()).nextLong();
    }

    /**
     * The splitter throws a UserException where the rows have no shard, and never one that could be blamed on a value.
     *
     * @param seed chooses among shards that are equally suitable
     */
    public Splitter splitter(ShardChoice choice, long seed) {
        return (target, rows) -> storage.topologies()
                .known()
                .map(topology -> split(target, rows, topology, choice, seed))
                .orElse(Map.of());
    }

    private Map<Route, Block> split(DistributedTarget target, Block rows, Topology topology, ShardChoice choice,
            long seed) {
        if (Long.compareUnsigned(choice.shardNumber(), topology.shards().size()) > 0) {
            throw new UserException(ErrorCode.INVALID_SHARD_ID, "insert_shard_id is "
                    + Long.toUnsignedString(choice.shardNumber()) + ", but the shards have the numbers 1 to "
                    + topology.shards().size());
        }
        Optional<Placement> placement = withKey(storage.placements().known(target.table().uuid()));
        if (rows.rowCount() == 0 || (topology.isOneShard() && placement.isEmpty())) {
            return Map.of();
        }
        requireUsable(target, topology);
        if (!target.reachesShards()) {
            return Map.of();
        }
        if (choice.shardNumber() > 0) {
            return Map.of(new Route.Chosen(topology.shards().get((int) choice.shardNumber() - 1).name()), rows);
        }
        Optional<ShardingKey> key = target.key().filter(ShardingKey::isDeterministic);
        if (placement.isEmpty() && key.isPresent()) {
            placement = Optional.of(ensure(target, key.get()));
        }
        if (placement.isPresent() && key.isPresent() && key.get().text().equals(placement.get().key())) {
            return byPlacement(target, rows, key.get(), placement.get());
        }
        if (target.keyed().isPresent()) {
            placement = withKey(storage.placements().read(target.table().uuid())); // no commit would correct a refusal
            return placement.isPresent() ? byPlacement(target, rows, keyOf(target, placement.get()), placement.get())
                    : Map.of(new Route.Chosen(homeOf(target, topology)), rows);
        }
        if (key.isPresent()) {
            return byWeight(rows, key.get(), active(topology), seed, Route.Chosen::new);
        }
        return target.key()
                .map(any -> byWeight(rows, any, present(topology), seed, Route.Random::new))
                .orElseGet(() -> Map.of(withoutKey(target, topology, choice, seed), rows));
    }

    /** Splits as a consumer may have done, and changes nothing. Where all rows went to one shard, no split is needed to replay them. */
    public Splitter forReplay(long seed) {
        return (target, rows) -> {
            Optional<ShardingKey> key = target.key();
            Optional<Placement> placement = withKey(storage.placements().read(target.table().uuid())).filter(
                    found -> target.keyed().isPresent()
                            || key.filter(own -> own.text().equals(found.key())).isPresent());
            Optional<ShardingKey> placing = placement.flatMap(target::keyOf);
            if (rows.rowCount() == 0 || (placing.isEmpty() && key.isEmpty())) {
                return Map.of();
            }
            return placing.isPresent() ? byPlacement(target, rows, placing.get(), placement.get())
                    : byWeight(rows, key.get(), active(storage.topologies().current()), seed, Route.Chosen::new);
        };
    }

    private static Optional<Placement> withKey(Optional<Versioned<Placement>> found) {
        return found.map(Versioned::value).filter(Placement::hasKey);
    }

    private static void requireUsable(DistributedTarget target, Topology topology) {
        TableKind kind = target.table().kind();
        if ((kind == TableKind.MEMORY || kind == TableKind.FILE) && !topology.isOneShard()) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Writing through Distributed table " + target.name()
                    + " is not supported on several shards: " + target.table().engineName() + " table "
                    + target.table().name()
                    + " has other rows on each node. Insert into that table, or use MergeTree");
        }
    }

    private Placement ensure(DistributedTarget target, ShardingKey key) {
        return new TablePlacements(storage, target.catalog()).ensure(target.table(), key, withRows -> {
            if (withRows.size() > 1 && target.keyed().isPresent()) {
                throw separated(target, "the shards " + withRows + " have rows that were not placed by the key "
                        + key.text() + ". Run `millrace admin rebalance start` first."
                        + " To change a table and keep its placement, use REBUILD TABLE instead of EXCHANGE");
            }
        }).value();
    }

    private static ShardingKey keyOf(DistributedTarget target, Placement placement) {
        return target.keyOf(placement)
                .orElseThrow(() -> separated(target, "its rows are placed by the key " + placement.key()
                        + ", whose columns the two tables do not have with the same types"));
    }

    private String homeOf(DistributedTarget target, Topology topology) {
        return target.homeIn(topology).orElseGet(() -> {
            List<String> withRows = new TablePlacements(storage, target.catalog()).shardsWithRows(target.table());
            if (withRows.size() > 1) {
                throw separated(target,
                        "the shards " + withRows + " have rows, and there is no deterministic sharding key."
                                + " Create the Distributed table with one, and run `millrace admin rebalance start`");
            }
            withRows.forEach(shard -> target.noteHome(topology, shard));
            return withRows.isEmpty() ? active(topology).getFirst().name() : withRows.getFirst();
        });
    }

    private static UserException separated(DistributedTarget target, String why) {
        return new UserException(ErrorCode.NOT_IMPLEMENTED, "Writing through Distributed table " + target.name()
                + " would separate the rows of a key in table " + target.keyed().orElseThrow().name() + ": " + why);
    }

    private static Map<Route, Block> byPlacement(DistributedTarget target, Block rows, ShardingKey key,
            Placement placement) {
        return RowSplit.split(rows, placement.slots(), () -> key.slotsOf(rows, placement.slotCount()),
                shard -> new Route.Placed(shard, target.table().uuid(), placement));
    }

    private static Map<Route, Block> byWeight(Block rows, ShardingKey key, List<Shard> shards, long seed,
            Function<String, Route> route) {
        List<String> slots = RowSplit.slotsByWeight(shards);
        boolean isRandom = key.expression() instanceof Expression.FunctionCall call
                && RANDOM.contains(call.name().toLowerCase(Locale.ROOT));
        return RowSplit.split(rows, slots,
                () -> isRandom ? RowSplit.inRuns(rows.rowCount(), slots.size(), seed) : key.slotsOf(rows, slots.size()),
                route);
    }

    private Route withoutKey(DistributedTarget target, Topology topology, ShardChoice choice, long seed) {
        if (choice.mayStay() && topology.own().state() == ShardState.ACTIVE) {
            return new Route.Chosen(topology.ownShard());
        }
        if (choice.mayStay() || choice.isOneRandom() || topology.shards().size() == 1) {
            return anyShard(topology, seed);
        }
        throw new UserException(ErrorCode.STORAGE_REQUIRES_PARAMETER, "Distributed table " + target.name()
                + " has no sharding key, and the cluster has " + topology.shards().size()
                + " shards. Give it a key, or set insert_shard_id or insert_distributed_one_random_shard");
    }

    /** One of the shards that take new rows, by their weights. */
    public Route anyShard(Topology topology, long seed) {
        List<String> slots = RowSplit.slotsByWeight(present(topology));
        return new Route.Random(slots.get(Math.floorMod(seed, slots.size())));
    }

    public static List<Shard> active(Topology topology) {
        List<Shard> active = topology.shards().stream().filter(shard -> shard.state() == ShardState.ACTIVE).toList();
        return active.isEmpty() ? topology.shards() : active; // they refuse the rows, and say why
    }

    /** The active shards that are live and not avoided; all active ones if there is none. */
    private List<Shard> present(Topology topology) {
        List<Shard> present = active(topology).stream()
                .filter(shard -> shard.name().equals(topology.ownShard())
                        || (!shard.liveNodes().isEmpty() && !isAvoided(shard.name())))
                .toList();
        return present.isEmpty() ? active(topology) : present;
    }

    private boolean isAvoided(String shard) {
        Deadline until = avoided.get(shard);
        return until != null && !until.isPassed();
    }

    /**
     * Takes note of a shard that took no rows.
     *
     * @param routes of the rows that were meant for it
     * @return whether they may go elsewhere if they are routed again
     */
    public boolean noteAway(String shard, Collection<Route> routes) {
        boolean wasAvoided = isAvoided(shard);
        avoided.put(shard, Deadline.after(storage.ticker(), AVOIDED));
        boolean mayGoElsewhere = !wasAvoided && routes.stream().allMatch(Route.Random.class::isInstance);
        // Only a commit checks a placement, and this block has not come that far. All are read, so that one more try is enough.
        for (Route route : routes) {
            mayGoElsewhere |= route instanceof Route.Placed placed && hasChanged(placed);
        }
        return mayGoElsewhere;
    }

    private boolean hasChanged(Route.Placed route) {
        return withKey(storage.placements().read(route.table()))
                .filter(now -> now.slots().equals(route.placement().slots()))
                .isEmpty();
    }
}
