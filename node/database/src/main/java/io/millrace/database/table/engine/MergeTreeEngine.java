package io.millrace.database.table.engine;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.IncrementalResults;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableSetting;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.table.TablePath;
import io.millrace.database.system.StorageNames;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.StoredCast;
import io.millrace.database.table.index.SkipIndex;
import io.millrace.database.table.mergetree.AddedColumns;
import io.millrace.database.table.mergetree.BackPressure;
import io.millrace.database.table.mergetree.InsertGate;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.database.table.mergetree.MergeTreeMutator;
import io.millrace.database.table.mergetree.MergeTreeRecipe;
import io.millrace.database.table.mergetree.MergeTreeRows;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.database.table.mergetree.MergeTreeTable;
import io.millrace.database.table.projection.CompiledProjection;
import io.millrace.database.table.projection.ProjectionModes;
import io.millrace.ingest.block.FlushDelay;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.merge.MergeRecipe;
import io.millrace.storage.merge.MergeRule;
import io.millrace.storage.merge.MergeSettings;
import io.millrace.storage.mergescheduler.TableMerges;
import io.millrace.storage.quorum.TableQuorum;
import io.millrace.storage.replica.ReplicaSpec;
import io.millrace.storage.replica.TableReplica;
import io.millrace.storage.table.InsertRows;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.tier.StoragePolicy;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The MergeTree family: sorted parts, replicated through the log of the table. */
final class MergeTreeEngine implements TableEngine {
    private static final Logger LOG = LoggerFactory.getLogger(MergeTreeEngine.class);

    private final TableEntry entry;
    private final ServerDefaults server;
    private final StorageServices storage;
    private volatile @Nullable MergeTreeSource source;
    private volatile @Nullable MergeTreeDefinition compiledMeaning;
    /** Compiled for the first insert, so that a table whose keys do not compile can still be read. */
    private volatile @Nullable MergeTreeRows keys;

    /** Shared with the engines of the table's later entries, so that merges go on through an ALTER. */
    private AtomicReference<Supplier<MergeRecipe>> recipe = new AtomicReference<>();
    private volatile @Nullable InsertGate gate;

    MergeTreeEngine(TableEntry entry, ServerDefaults server, StorageServices storage) {
        this.entry = entry;
        this.server = server;
        this.storage = storage;
    }

    @Override
    public TableEntry entry() {
        return entry;
    }

    private MergeTreeDefinition meaning() {
        MergeTreeDefinition known = compiledMeaning;
        if (known == null) {
            MergeTreeDefinition plain = MergeTreeDefinition.of(entry, storage.macros());
            known = plain.withLayout(
                    CompiledProjection.addAll(entry, SkipIndex.addAll(entry, plain.layout(), server.contexts()),
                            !plain.variant().isPlain(), server.contexts()));
            compiledMeaning = known;
        }
        return known;
    }

    @Override
    public TableDefinition describe() {
        MergeTreeDefinition meaning = meaning();
        return Definitions.of(entry, List.of(), meaning.sortingKey(), meaning.primaryKey(), meaning.partitionKey());
    }

    @Override
    public TableSource withoutRows() {
        return new MergeTreeTable.Empty(meaning(), describe(), TableSetting.FORCE_SELECT_FINAL.isOnIn(entry),
                IncrementalResults.isOne(entry));
    }

    @Override
    public void check(Catalog after, boolean isNew) {
        MergeTreeDefinition meaning = meaning();
        requireOwnPath(after, meaning);
        TableDefinition definition = describe();
        meaning.variant().check(compileKeys().keyColumns(), isNew);
        Definitions.checkColumns(definition, server);
        if (meaning.variant().isPlain() && TableSetting.FORCE_SELECT_FINAL.isOnIn(entry)) {
            throw new UserException(ErrorCode.ILLEGAL_FINAL, "Table " + entry.name() + " cannot have "
                    + TableSetting.FORCE_SELECT_FINAL.settingName() + ": its engine combines no rows");
        }
        new ProjectionModes(entry, !meaning.variant().isPlain()).check();
        new AddedColumns(entry, meaning.layout(), server.contexts()).check();
        if (isNew) {
            // The same row must have the same key and partition, always and everywhere.
            meaning.partitionKey().forEach(key -> requireDeterministic(key, "Partition key"));
            meaning.sortingKey().forEach(key -> requireDeterministic(key, "Sorting key"));
            compileKeys().checkPartitionTypes();
        }
    }

    private static void requireDeterministic(Expression expression, String key) {
        ExpressionTraits.findNondeterministic(expression).ifPresent(call -> {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Expression must be deterministic but it contains non-deterministic part `" + SqlText.format(call)
                            + "`: for " + key);
        });
    }

    private void requireOwnPath(Catalog after, MergeTreeDefinition meaning) {
        // Without arguments, a table has its UUID in its path, so two such tables cannot clash.
        Predicate<TableEntry> hasArguments = table -> table.engine()
                .filter(engine -> !engine.argumentList().isEmpty())
                .isPresent();
        Stream.of(after.tables(), after.stagedTables(), after.shadows())
                .flatMap(each -> each)
                .filter(hasArguments.test(entry) ? _ -> true : hasArguments)
                .filter(t -> !t.uuid().equals(entry.uuid()))
                .filter(t -> MergeTreeDefinition.path(t, storage.macros()).filter(meaning.path()::equals).isPresent())
                .findFirst()
                .ifPresent(other -> {
                    throw new UserException(ErrorCode.REPLICA_ALREADY_EXISTS, "Path " + meaning.path()
                            + " in ZooKeeper belongs to table " + other.name() + "; choose another one for "
                            + entry.name());
                });
    }

    @Override
    public void open(@Nullable TableEngine previous) {
        MergeTreeDefinition meaning = meaning();
        storage.replicas().limitWindow(entry.uuid(), InsertGate.windowOf(entry));
        TableReplica replica;
        if (previous instanceof MergeTreeEngine before) {
            replica = before.rows().replica();
            recipe = before.recipe;
            storage.merging().masks().forget(entry.uuid());
            replica.updateLayout(meaning.layout());
        } else {
            replica = storage.replicas()
                    .open(new ReplicaSpec(entry.uuid(), meaning.path(), meaning.replica(), meaning.layout(),
                            SqlText.format(entry.create())));
        }
        AddedColumns added = new AddedColumns(entry, meaning.layout(), server.contexts());
        source = new MergeTreeSource(meaning, describe(), replica, added, this::compileKeys,
                new MergeTreeMutator(entry, meaning.layout(), added, this::compileKeys, server.contexts()),
                storage.merging().masks(), TableSetting.FORCE_SELECT_FINAL.isOnIn(entry),
                IncrementalResults.isOne(entry), Optional.empty());
        startMerges(rows());
    }

    private void startMerges(MergeTreeSource table) {
        MergeSettings settings = MergeTreeRecipe.settingsOf(entry, storage.merging().tableDefaults())
                .withoutMergesOn(new StorageNames(entry, storage.policies()).policy()
                        .map(StoragePolicy::unmergedDisks)
                        .orElse(Set.of()));
        gate = new InsertGate(entry, table.replica(),
                new BackPressure(entry.name().toString(), table.replica().storage().index(), settings,
                        storage.merging(), storage.ticker()));
        MergeRecipe plain = new MergeTreeRecipe(table.meaning().layout(), table.added(), this::compileKeys,
                this::mergeRule, table.meaning().variant().backgroundCleanup(), settings, table.mutator());
        recipe.set(storage.retention().open(entry, table.replica(), plain, storage.macros(), server.contexts()));
        merges().ifPresentOrElse(TableMerges::reconsider,
                () -> storage.merging()
                        .merges()
                        .register(table.replica(), () -> Objects.requireNonNull(recipe.get()).get()));
    }

    private MergeRule mergeRule() {
        return compileKeys().rule().map(MergeRule.class::cast).orElse(MergeRule.KEEP_ALL);
    }

    private Optional<TableMerges> merges() {
        return storage.merging().merges().find(entry.uuid());
    }

    @Override
    public MergeTreeSource rows() {
        return Objects.requireNonNull(source, "not open");
    }

    @Override
    public void checkWritable() {
        compileKeys();
    }

    @Override
    public void checkConstants(Block known) {
        compileKeys().checkConstants(known);
    }

    private MergeTreeRows compileKeys() {
        MergeTreeRows compiled = keys;
        if (compiled == null) {
            compiled = new MergeTreeRows(meaning(), server.contexts());
            keys = compiled;
        }
        return compiled;
    }

    @Override
    public TableWrite write(Block rows, List<SourceRange> ranges, long maxPartitions) {
        MergeTreeSource table = rows();
        InsertRows keyed = compileKeys().of(rows, ranges, maxPartitions);
        return new TableWrite.Parts(table.replica(), keyed,
                table.meaning().isDeduplicating(), compileKeys()::merged, Objects.requireNonNull(gate));
    }

    @Override
    public void checkValues(int columnId, StoredCast cast) {
        try (PartSnapshot snapshot = rows().replica().storage().snapshot()) {
            snapshot.parts().forEach(part -> cast.check(part.stored().newReader(), columnId));
        }
    }

    @Override
    public FlushDelay flushDelay() {
        FlushDelay ofReplicas = rows().replica()
                .laggingPeer()
                .map(peer -> new FlushDelay(FlushDelay.LONGEST,
                        "replica " + peer + " of " + entry.name() + " is behind"))
                .orElse(FlushDelay.NONE);
        return Objects.requireNonNull(gate).flushDelay().or(ofReplicas);
    }

    @Override
    public Optional<TableQuorum> quorum() {
        return Optional.ofNullable(gate).map(InsertGate::quorum);
    }

    @Override
    public void detach() {
        merges().ifPresent(TableMerges::close);
        storage.retention().forget(entry.uuid());
        storage.merging().masks().forget(entry.uuid());
        storage.replicas().close(entry.uuid());
    }

    @Override
    public void drop() {
        TablePath path = MergeTreeDefinition.path(entry, storage.macros()).orElseGet(() -> {
            LOG.warn("The ZooKeeper path of {} is unknown, so its znodes are not removed", entry.name());
            return TablePath.of(entry.uuid(), storage.macros().shard());
        });
        merges().ifPresent(TableMerges::close);
        storage.retention().forget(entry.uuid());
        storage.merging().masks().forget(entry.uuid());
        storage.replicas().drop(entry.uuid(), path);
    }
}
