package io.millrace.database.table.remote;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Topology;
import io.millrace.coordination.znode.Versioned;
import io.millrace.database.system.SystemTables;
import io.millrace.database.table.distributed.ShardingKey;
import io.millrace.database.table.remote.FragmentReply.Opened;
import io.millrace.database.table.remote.FragmentReply.PlacementMark;
import io.millrace.database.table.remote.FragmentRequest.Work;
import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.ClusterCall.Reach;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.QueryOwner;
import io.millrace.sql.table.ScanPredicate;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSpread;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Decides which shards a query asks. Any thread.
 *
 * @param table       as the query sees it
 * @param sourceText  see {@link #source}
 * @param shards      all that it has in a topology
 * @param skipsAbsent unless the query says otherwise
 * @param ranges      the blocks to which each shard limits its read
 */
record ClusterSpread(ShardReads reads, TableDefinition table, Supplier<String> sourceText, Reach reach,
        Function<Topology, List<AskedShard>> shards, Supplier<Optional<KeyedTable>> key,
        boolean skipsAbsent, Optional<LogRanges> ranges) implements TableSpread {
    /** A placement that changes all the time, or that the shards cannot read, shall not keep a query from being answered. */
    private static final int ATTEMPTS_BY_KEY = 3;

    /** A sharding key, and the table whose rows it is said to have placed. */
    record KeyedTable(ShardingKey key, TableEntry storing) {}

    /** The shards that a version of a table's placement gives the wanted rows. */
    private record Chosen(UUID table, int version, Set<String> shards) {
        boolean isConfirmedBy(Opened answer) {
            PlacementMark mark = answer.placements().get(table);
            return mark != null && mark.version() == version;
        }
    }

    @Override
    public String source() {
        return sourceText.get();
    }

    @Override
    public int shardCount() {
        return shards.apply(reads.topology()).size();
    }

    @Override
    public boolean hasOlderNode() {
        return shards.apply(reads.topology())
                .stream()
                .flatMap(shard -> shard.nodes().stream())
                .flatMap(node -> node.live().stream())
                .anyMatch(node -> node.formatLevel() < FormatLevel.CURRENT);
    }

    @Override
    public Optional<TableSpread> keepingTogether(Set<String> columns) {
        return key.get()
                .filter(keyed -> reach == Reach.SHARDS && keyed.key().outlastsMerges()
                        && columns.containsAll(keyed.key().columns())
                        && columnsOf(keyed).isPresent() && enforcedPlacement(keyed).isPresent())
                .map(keyed -> new PlacedSpread(this, keyed));
    }

    @Override
    public Answers open(byte[] fragment, Optional<ScanRequest> scan, QueryContext context) {
        return open(fragment, scan, context, (round, _) -> round);
    }

    /** @param stricter may add to what a round demands, given the number of the attempt */
    Answers open(byte[] fragment, Optional<ScanRequest> scan, QueryContext context,
            BiFunction<ShardAnswers.Round, Integer, ShardAnswers.Round> stricter) {
        SettingValues settings = context.settings();
        long maxDepth = settings.get(QuerySettings.MAX_DISTRIBUTED_DEPTH);
        if (maxDepth > 0 && context.depth() >= maxDepth) {
            throw new UserException(ErrorCode.TOO_LARGE_DISTRIBUTED_DEPTH,
                    "To read " + table.fullName() + ", the query would be passed on from node to node more than "
                            + maxDepth + " times (see " + QuerySettings.MAX_DISTRIBUTED_DEPTH + ")");
        }
        Work work = new Work(fragment,
                reach == Reach.ALL_NODES && !settings.get(QuerySettings.WAIT_FOR_KAFKA)
                        && !ExactlyOnce.isStrict(settings),
                reads.initialOf(context), QueryOwner.of(context),
                context.currentUser(), context.principal(), settings,
                ranges.map(LogRanges::asParameters).orElseGet(() -> LogRanges.ofClient(context.parameters())),
                context.currentDatabase(),
                context.now(), context.serverZone(),
                context.depth() + 1, context.mayBePartial());
        Optional<ScanPredicate> filter = scan.flatMap(ScanRequest::predicate);
        return ShardAnswers.open(reads.initiator(),
                attempt -> stricter.apply(round(filter, attempt, settings), attempt),
                work,
                maySkip(settings), context);
    }

    /** Even a strict query may leave out the system tables of a node that is down, since that is when people need the others. */
    private boolean maySkip(SettingValues settings) {
        boolean isAsked = settings.isSet(QuerySettings.SKIP_UNAVAILABLE_SHARDS)
                ? settings.get(QuerySettings.SKIP_UNAVAILABLE_SHARDS)
                : skipsAbsent;
        return isAsked && (!ExactlyOnce.isStrict(settings) || table.database().equals(SystemTables.DATABASE));
    }

    private ShardAnswers.Round round(Optional<ScanPredicate> filter, int attempt, SettingValues settings) {
        Topology topology = reads.topology();
        List<AskedShard> all = shards.apply(topology);
        List<AskedShard> numbered = filter.filter(_ -> table.column(SHARD_NUMBER).isEmpty())
                .map(each -> WantedShards.byNumber(all, each))
                .orElse(all);
        Optional<Chosen> chosen = reach == Reach.SHARDS && attempt < ATTEMPTS_BY_KEY
                && settings.get(QuerySettings.OPTIMIZE_SKIP_UNUSED_SHARDS) ? byKey(filter, settings) : Optional.empty();
        List<AskedShard> wanted = chosen.map(by -> numbered.stream()
                .filter(shard -> by.shards().contains(topology.shards().get(shard.number() - 1).name()))
                .toList()).orElse(numbered);
        // One shard is still asked: it gives the result of a query over no rows, and confirms the placement.
        List<AskedShard> asked = wanted.isEmpty() ? List.of(nearest(all)) : wanted;
        return new ShardAnswers.Round(asked, reads.replicasOf(asked, settings),
                answers -> chosen.stream().allMatch(by -> answers.stream().allMatch(by::isConfirmedBy))
                        && (answers.size() == asked.size() || isCurrent(topology))
                        && (reach != Reach.SHARDS || knowsAllShards(topology, answers)));
    }

    private AskedShard nearest(List<AskedShard> all) {
        String self = reads.initiator().self().name();
        return all.stream()
                .filter(shard -> shard.nodes().stream().anyMatch(node -> node.name().equals(self)))
                .findFirst()
                .orElse(all.getFirst());
    }

    /** Checked before a shard counts as unreachable: it may have come back, or been removed, a moment ago. */
    private boolean isCurrent(Topology used) {
        return shards.apply(used).equals(shards.apply(reads.latestTopology()));
    }

    private boolean knowsAllShards(Topology used, List<Opened> answers) {
        Set<String> known = Set.copyOf(used.names());
        return answers.stream().allMatch(answer -> known.containsAll(answer.shards()))
                || known.containsAll(reads.storage().topologies().fresh().names());
    }

    /** @throws UserException UNABLE_TO_SKIP_UNUSED_SHARDS (507) */
    private Optional<Chosen> byKey(Optional<ScanPredicate> filter, SettingValues settings) {
        long force = settings.get(QuerySettings.FORCE_OPTIMIZE_SKIP_UNUSED_SHARDS);
        KeyedTable keyed = key.get().orElse(null);
        if (keyed == null) {
            return unable(force > 1, "it has no sharding key");
        }
        String text = keyed.key().text();
        Optional<Schema> columns = columnsOf(keyed).filter(_ -> keyed.key().outlastsMerges());
        if (columns.isEmpty()) {
            return unable(force > 0,
                    "a stored row does not tell the value of its sharding key " + text + ", or merges can change it");
        }
        Optional<Versioned<Placement>> placement = enforcedPlacement(keyed);
        if (placement.isEmpty()) {
            return unable(force > 0, "the rows of " + keyed.storing().name() + " are not known to be placed by " + text
                    + ". `millrace admin rebalance` places them");
        }
        long maxValues = settings.get(QuerySettings.OPTIMIZE_SKIP_UNUSED_SHARDS_LIMIT);
        Optional<Set<String>> names;
        try {
            names = filter.flatMap(
                    each -> WantedShards.byKey(keyed.key(), columns.get(), placement.get().value(), each, maxValues));
        } catch (UserException e) {
            return unable(force > 0, "its sharding key fails for the wanted values: " + e.getMessage());
        }
        return names.map(found -> new Chosen(keyed.storing().uuid(), placement.get().version(), found))
                .or(() -> unable(force > 0, "WHERE does not bind the columns of its sharding key " + text
                        + " to at most " + maxValues + " values, by = or IN"));
    }

    /** Empty unless the query sees the key's columns as they are stored. */
    private Optional<Schema> columnsOf(KeyedTable keyed) {
        List<Field> fields = new ArrayList<>();
        for (String name : keyed.key().columns()) {
            table.column(name)
                    .filter(seen -> seen.isStored() && keyed.storing()
                            .columns()
                            .stream()
                            .anyMatch(stored -> stored.name().equals(name)
                                    && stored.type().valueType().equals(seen.type())))
                    .ifPresent(seen -> fields.add(new Field(name, seen.declaredType())));
        }
        return fields.size() == keyed.key().columns().size() ? Optional.of(new Schema(fields)) : Optional.empty();
    }

    Optional<Versioned<Placement>> enforcedPlacement(KeyedTable keyed) {
        return placementOf(keyed.storing().uuid())
                .filter(found -> found.value().isEnforced() && found.value().key().equals(keyed.key().text()));
    }

    private Optional<Versioned<Placement>> placementOf(UUID stored) {
        try {
            return reads.isConnected() ? reads.storage().placements().read(stored) : Optional.empty();
        } catch (RetriableException e) {
            return Optional.empty(); // all shards are asked, and say for themselves whether they can answer
        }
    }

    private Optional<Chosen> unable(boolean isForced, String why) {
        if (isForced) {
            throw new UserException(ErrorCode.UNABLE_TO_SKIP_UNUSED_SHARDS, "No shard of " + table.fullName()
                    + " can be skipped, and " + QuerySettings.FORCE_OPTIMIZE_SKIP_UNUSED_SHARDS + " is set: " + why);
        }
        return Optional.empty();
    }
}
