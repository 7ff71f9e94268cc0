package io.millrace.database.table.keyvalue;

import io.millrace.catalog.definition.BackingTable;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.KeyedRows;
import io.millrace.sql.table.LookupTable;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.values.column.Column;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import io.millrace.values.type.LongInput;
import io.millrace.values.type.Schema;
import java.lang.ref.SoftReference;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows of a {@link BackingTable}: always as after all merges, and without expired ones. Any thread. */
public sealed class BackedSource implements TableSource {
    private static final long MAX_DATE_TIME = 0xFFFF_FFFFL;

    private final TableDefinition definition;
    private final BackingTable backing;
    private final MergeTreeSource parts;

    private BackedSource(TableDefinition definition, BackingTable backing, MergeTreeSource parts) {
        this.definition = definition;
        this.backing = backing;
        this.parts = parts;
    }

    /** @param beforeEmptyLookup may refuse it */
    public static BackedSource of(TableDefinition definition, BackingTable backing, MergeTreeSource parts,
            Runnable beforeEmptyLookup) {
        return backing.purpose().isPresent() ? new Indexed(definition, backing, parts, beforeEmptyLookup)
                : new BackedSource(definition, backing, parts);
    }

    /** The rows as they are stored. */
    public MergeTreeSource parts() {
        return parts;
    }

    /** The same over another form of its parts. A table for lookups goes on with the present ones, to keep its index. */
    public BackedSource withParts(UnaryOperator<MergeTreeSource> other) {
        MergeTreeSource replaced = other.apply(parts);
        return this instanceof Indexed ? this : new BackedSource(definition, backing, replaced);
    }

    @Override
    public TableDefinition definition() {
        return definition;
    }

    @Override
    public Optional<Long> exactRowCount() {
        return parts.supportsFinal() ? Optional.empty() : parts.exactRowCount();
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        if (!parts.supportsFinal()) {
            return parts.scan(request, context);
        }
        if (backing.ttlSeconds() == 0) {
            return parts.scan(new ScanRequest(request.columns(), request.predicate(), OptionalLong.empty(), true,
                    Optional.empty()), context);
        }
        List<String> columns = Stream.concat(request.columns().stream(), Stream.of(BackingTable.EXPIRY)).toList();
        Schema wanted = SmallRows.schema(parts.meaning().layout().schema(), request.columns());
        long nowSeconds = context.now().getEpochSecond();
        return SmallRows.map(
                parts.scan(new ScanRequest(columns, request.predicate(), OptionalLong.empty(), true, Optional.empty()),
                        context),
                wanted, block -> {
                    LongInput expiry = LongInput.of(block.column(BackingTable.EXPIRY), false);
                    return SmallRows.filter(SmallRows.pick(block, wanted), row -> expiry.at(row) > nowSeconds);
                });
    }

    /** What the backing table stores of rows that are written now. */
    public Block stored(Block rows, Instant now) {
        if (backing.dropsNullKeys()) {
            Block kept = rows;
            for (String name : backing.keys()) {
                Column key = kept.column(name);
                kept = SmallRows.filter(kept, row -> !key.isNull(row));
            }
            return kept;
        }
        if (backing.ttlSeconds() == 0) {
            return rows;
        }
        Schema schema = parts.meaning().layout().schema();
        long start = now.getEpochSecond() + 1; // rounded up, so that no row goes early
        List<Column> columns = new ArrayList<>(rows.columns());
        columns.add(
                ColumnShapes
                        .constantLong(schema.fields().getLast().type(),
                                start + Math.min(backing.ttlSeconds(), MAX_DATE_TIME - start),
                                rows.rowCount())
                        .copyFull());
        return new Block(schema, columns, rows.rowCount());
    }

    /** Of a Set or Join table. The index is made again after each change of the parts; the garbage collector may free it. */
    private static final class Indexed extends BackedSource implements LookupTable {
        private record Cached(long changeCount, KeyedRows rows) {}

        private final Runnable beforeEmptyLookup;
        private volatile SoftReference<@Nullable Cached> cache = new SoftReference<>(null);

        Indexed(TableDefinition definition, BackingTable backing, MergeTreeSource parts, Runnable beforeEmptyLookup) {
            super(definition, backing, parts);
            this.beforeEmptyLookup = beforeEmptyLookup;
        }

        @Override
        public Purpose purpose() {
            return super.backing.purpose().orElseThrow();
        }

        @Override
        public KeyedRows lookup(QueryContext context) {
            super.parts.requireCurrent(context);
            long changeCount = super.parts.replica().storage().index().changeCount(); // first, so the rows are at least as new
            if (super.parts.replica().storage().index().mostPartsInPartition() == 0) {
                beforeEmptyLookup.run();
            }
            Cached cached = cache.get();
            if (cached == null || cached.changeCount() < changeCount) {
                List<String> columns = super.parts.meaning()
                        .layout()
                        .schema()
                        .names();
                try (BlockStream rows = scan(ScanRequest.of(columns), context)) {
                    cached = new Cached(changeCount,
                            KeyedRows.read(definition().fullName(), rows, super.backing.keys(), false,
                                    context.allowance()));
                }
                cache = new SoftReference<>(cached);
            }
            return cached.rows();
        }
    }
}
