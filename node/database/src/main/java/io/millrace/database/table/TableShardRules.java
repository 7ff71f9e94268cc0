package io.millrace.database.table;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.shard.Shard;
import io.millrace.database.table.definition.Macros;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.distributed.KeyedTables;
import io.millrace.database.table.distributed.ShardNeeds;
import io.millrace.ingest.pin.ShardRule;
import io.millrace.ingest.pin.ShardRules;
import io.millrace.ingest.settings.KafkaTableSettings;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SyntaxTrees;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rule of one Kafka table, made again when the catalog or the shards have changed. Any thread. */
final class TableShardRules implements ShardRules {
    private static final Logger LOG = LoggerFactory.getLogger(TableShardRules.class);

    private final TableEntry table;
    private final KafkaTableSettings settings;
    private final StorageServices storage;
    private final Supplier<KeyedTables> catalog;
    private final BooleanSupplier hasCaughtUp;
    private final LongSupplier appliedDdlIndex;
    private volatile @Nullable Made last;

    private record Made(KeyedTables catalog, List<Shard> shards, ShardRule rule) {}

    /** @param catalog returns the same object until the catalog changes */
    TableShardRules(TableEntry table, KafkaTableSettings settings, StorageServices storage,
            Supplier<KeyedTables> catalog,
            BooleanSupplier hasCaughtUp, LongSupplier appliedDdlIndex) {
        this.table = table;
        this.settings = settings;
        this.storage = storage;
        this.catalog = catalog;
        this.hasCaughtUp = hasCaughtUp;
        this.appliedDdlIndex = appliedDdlIndex;
    }

    @Override
    public ShardRule current() {
        try {
            return of(storage.topologies().current().shards());
        } catch (RetriableException | CorruptionException e) {
            LOG.debug("The shards are not known; they are asked for again before a ledger is taken", e);
            return of(List.of());
        }
    }

    @Override
    public ShardRule fresh() {
        return of(storage.topologies().fresh().shards());
    }

    @Override
    public boolean isCatalogCurrent() {
        return hasCaughtUp.getAsBoolean();
    }

    @Override
    public boolean hasAllStatements() {
        DdlLog log = new DdlLog(storage.context().znodes(), storage.context().fence());
        return log.lastIndex().orElse(DdlLog.START) <= appliedDdlIndex.getAsLong();
    }

    @SuppressWarnings("ReferenceEquality") // asked in each round of a consumer; both stay the same objects until they change
    private ShardRule of(List<Shard> shards) {
        KeyedTables now = catalog.get();
        Made made = last;
        if (made == null || made.catalog() != now || made.shards() != shards) {
            ShardNeeds needs = ShardNeeds.of(table, now);
            made = new Made(now, shards, new ShardRule(storage.macros().shard(), shards,
                    needs.pinnedBy().map(each -> each.name().toString()).orElse(""), needs.writesOwn(),
                    settings.reading().share(),
                    isGroupOwn()));
            last = made;
        }
        return made.rule();
    }

    private boolean isGroupOwn() {
        Macros macros = storage.macros();
        return SyntaxTrees.any(table.storage(),
                node -> node instanceof Literal.StringLiteral(String text) && text.contains("{shard}")
                        && macros.knowsAllIn(text, table) && macros.expand(text, table).equals(settings.group()));
    }
}
