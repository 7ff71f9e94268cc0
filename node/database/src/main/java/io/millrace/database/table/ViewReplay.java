package io.millrace.database.table;

import io.millrace.catalog.deadletter.DeadLetterTables;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.KafkaKeyTables;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.deduplication.Deduplicator;
import io.millrace.database.table.deduplication.KeyReplay;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.distributed.ShardRouter;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.database.table.engine.TableWrite;
import io.millrace.database.table.insert.InsertCopies;
import io.millrace.database.table.insert.InsertPlanner;
import io.millrace.database.table.insert.LetterOrigins;
import io.millrace.database.table.insert.OwnRows;
import io.millrace.database.table.insert.ReplayPlan;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.ingest.block.BlockTrace;
import io.millrace.ingest.block.RunOrder;
import io.millrace.ingest.consume.RangeReader;
import io.millrace.ingest.settings.TopicPattern;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.storage.partrepair.BlockReplay;
import io.millrace.storage.partrepair.NotReplayableException;
import io.millrace.storage.table.InsertRows;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads a block from Kafka again and runs the views that lead to one table. Nothing is written. The log does not say which Kafka table
 * and settings made a part, or what {@code now()} was, so all likely ones are offered and the checksum decides. Used once, by one thread.
 */
record ViewReplay(Catalog catalog, Function<TableEntry, TableEngine> engines, TableResolver resolver,
        ServerDefaults server, String nodeName, UUID target, ShardRouter router, String shard,
        Function<KafkaEngine, Optional<Deduplicator>> deduplicators, KeyReplay keys, OwnRows ownRows,
        InsertCopies copies, Function<String, Map<LedgerKey, LedgerState>> ledgersOfGroup) {
    private static final Duration BROKER_TIMEOUT = Duration.ofSeconds(10);
    /** The views ran shortly before the commit, by a clock that may differ a little from ZooKeeper's. */
    private static final List<Integer> SECONDS_FROM_COMMIT = IntStream.rangeClosed(-30, 3)
            .boxed()
            .sorted(Comparator.comparingInt(Math::abs))
            .toList();

    /** See {@link BlockReplay}. A node that may have missed a view tries those that it has, but gives no part up. */
    boolean run(List<SourceRange> ranges, Instant committedAt, Predicate<InsertRows> taker, boolean hasAllViews) {
        List<RuntimeException> failures = new ArrayList<>();
        List<TableEntry> detached = new ArrayList<>();
        List<TableEntry> sources = catalog.tables()
                .filter(table -> table.kind().has(TableKind.Feature.STREAM))
                .filter(table -> leadsToTarget(table, new HashSet<>(), detached))
                .toList();
        for (TableEntry source : sources) {
            try {
                if (offer(source, ranges, committedAt, taker)) {
                    return true;
                }
            } catch (NotReplayableException e) {
                failures.addLast(e);
            } catch (RetriableException | UserException e) {
                failures.addFirst(e); // this table may still have the rows
            }
        }
        if (!hasAllViews) {
            throw new RetriableException("this node has not caught up with the DDL log");
        }
        if (!detached.isEmpty()) {
            throw new RetriableException("table " + detached.getFirst().name() + " is detached");
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
        if (sources.isEmpty()) {
            throw new NotReplayableException("no view leads from a Kafka table to this table any more");
        }
        return false;
    }

    /** Detached tables and views count too. Those on the way are added to {@code detached}. */
    private boolean leadsToTarget(TableEntry table, Set<UUID> path, List<TableEntry> detached) {
        boolean leads = table.uuid().equals(target) || Outbox.idOf(table.uuid()).equals(target);
        if (!leads && path.add(table.uuid())) {
            Stream<TableEntry> views = catalog.tables()
                    .filter(view -> ViewSources.of(view).filter(table.name()::equals).isPresent());
            for (TableEntry next : Stream
                    .concat(views,
                            table.passesTo().flatMap(catalog::entry).stream())
                    .toList()) {
                leads |= leadsToTarget(next, path, detached);
            }
            if (table.kind().has(TableKind.Feature.STREAM)) {
                leads |= keyTableIfTarget(table).isPresent() || catalog.entry(DeadLetterTables.LETTERS)
                        .filter(letters -> leadsToTarget(letters, path, detached))
                        .isPresent();
            }
            path.remove(table.uuid());
        }
        if (leads && table.isDetached()) {
            detached.add(table);
        }
        return leads;
    }

    private Optional<TableEntry> keyTableIfTarget(TableEntry source) {
        return KafkaKeyTables.of(source, catalog).filter(table -> table.uuid().equals(target));
    }

    private boolean offer(TableEntry source, List<SourceRange> ranges, Instant committedAt,
            Predicate<InsertRows> taker) {
        if (source.isDetached() || !(engines.apply(source) instanceof KafkaEngine kafka)
                || !ranges.stream()
                        .map(SourceRange::topic)
                        .allMatch(TopicPattern.of(kafka.settings().topics()).asMatchPredicate())) {
            return false;
        }
        Optional<Deduplicator> deduplicator = deduplicators.apply(kafka);
        Set<String> columns = new HashSet<>(plan(source, committedAt, committedAt).requiredColumns());
        deduplicator.ifPresent(each -> columns.addAll(each.requiredColumns()));
        RangeReader reader = new RangeReader(kafka.settings(), source.name().name(), kafka.access().columns(), columns,
                server.formats(), BROKER_TIMEOUT);
        Block messages = reader.read(kafka.access().config(), "millrace-rebuild-" + nodeName, ranges);
        Optional<TableEngine> keyTable = keyTableIfTarget(source).map(engines);
        if (keyTable.isPresent()) {
            return keys.offer(deduplicator.orElseThrow(), messages, ranges,
                    rows -> keyTable.get().write(rows, ranges, 0) instanceof TableWrite.Parts parts
                            && taker.test(parts.rows()));
        }
        BitSet repeats = deduplicator.map(each -> each.table().recordedRepeats(messages, ranges))
                .orElseGet(BitSet::new);
        return offer(source, RunOrder.without(repeats, messages), reader.trace().without(repeats), ranges, committedAt,
                taker);
    }

    private boolean offer(TableEntry source, Block messages, BlockTrace trace, List<SourceRange> ranges,
            Instant committedAt, Predicate<InsertRows> taker) {
        Optional<UserException> obstacle = Optional.empty();
        for (int seconds : SECONDS_FROM_COMMIT) {
            ReplayPlan plan = plan(source, committedAt.plusSeconds(seconds), committedAt);
            // The block may date from when there was one shard. The rows of other shards never have the part's checksum.
            if (plan.offer(messages, trace, ranges, taker)
                    || plan.within(shard, router.forReplay(ShardRouter.seedOf(ranges)))
                            .filter(split -> split.offer(messages, trace, ranges, taker))
                            .isPresent()) {
                return true;
            }
            obstacle = obstacle.or(plan::obstacle);
        }
        if (obstacle.isPresent()) {
            throw obstacle.get();
        }
        return false;
    }

    ReplayPlan plan(TableEntry source, Instant now, Instant committedAt) {
        String group = ((KafkaEngine) engines.apply(source)).settings().group();
        Supplier<QueryContext> contexts = () -> server.contexts().get().withNow(now);
        InsertPlanner planner = new InsertPlanner(catalog, engines, resolver, server.zone(), contexts,
                server.definers()).withCopies(copies);
        Optional<TableEntry> letters = catalog.entry(DeadLetterTables.LETTERS)
                .filter(table -> leadsToTarget(table, new HashSet<>(), new ArrayList<>()));
        return new ReplayPlan(planner.plan(source).withOwnRows(ownRows),
                letters.map(each -> planner.plan(each).withOwnRows(ownRows)), target, contexts.get(),
                ranges -> LetterOrigins.candidates(group, ledgersOfGroup.apply(group), ranges, committedAt));
    }
}
