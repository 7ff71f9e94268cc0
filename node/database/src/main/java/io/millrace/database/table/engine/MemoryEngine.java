package io.millrace.database.table.engine;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.OlderBlocks;
import io.millrace.database.table.definition.ServerDefaults;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.database.table.definition.StoredCast;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSource;
import io.millrace.values.type.Block;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Rows in this node's memory, gone with the process. */
public final class MemoryEngine implements TableEngine {
    private final TableEntry entry;
    private final ServerDefaults server;
    private volatile Rows kept = new Rows();

    MemoryEngine(TableEntry entry, ServerDefaults server) {
        this.entry = entry;
        this.server = server;
    }

    @Override
    public TableEntry entry() {
        return entry;
    }

    /** @param table as it was at the insert */
    private record Inserted(Block block, TableEntry table) {}

    /** The blocks inserted so far, an immutable list replaced by each insert. For any thread. */
    private static final class Rows {
        private volatile List<Inserted> blocks = List.of();
        /** Replaced after each change of the blocks. */
        private volatile Object version = new Object();

        synchronized void add(Block block, TableEntry table) {
            if (block.rowCount() > 0) {
                replace(Stream.concat(blocks.stream(), Stream.of(new Inserted(block, table))).toList());
            }
        }

        synchronized void replace(List<Inserted> next) {
            blocks = next;
            version = new Object();
        }

        List<Inserted> blocks() {
            return blocks;
        }
    }

    @Override
    public void check(Catalog after, boolean isNew) {
        Definitions.checkColumns(describe(), server);
    }

    @Override
    public void open(@Nullable TableEngine previous) {
        if (previous instanceof MemoryEngine before) {
            kept = before.kept;
        }
    }

    @Override
    public TableWrite write(Block rows, List<SourceRange> ranges, long maxPartitions) {
        return new TableWrite.AfterCommit(() -> kept.add(rows, entry));
    }

    @Override
    public void checkValues(int columnId, StoredCast cast) {
        for (Inserted each : kept.blocks()) {
            each.table()
                    .column(columnId)
                    .ifPresent(column -> cast.apply(each.block().column(column.name()), column.type(),
                            each.table().schemaVersion()));
        }
    }

    @Override
    public void clear() {
        replaceRows(List.of());
    }

    /** A query sees all old rows or all of these. */
    public void replaceRows(List<Block> blocks) {
        kept.replace(blocks.stream().map(block -> new Inserted(block, entry)).toList());
    }

    @Override
    public TableSource rows() {
        TableDefinition definition = describe();
        return new TableSource() {
            @Override
            public TableDefinition definition() {
                return definition;
            }

            @Override
            public BlockStream scan(ScanRequest request, QueryContext context) {
                OlderBlocks older = new OlderBlocks(entry, server);
                List<Block> picked = kept.blocks()
                        .stream()
                        .map(each -> SmallRows.pick(older.fit(each.block(), each.table()), request.columns()))
                        .toList();
                picked.forEach(block -> context.addRead(block.rowCount(), block.sizeBytes()));
                return BlockStream.of(definition.schemaOf(request.columns()), picked);
            }

            // Not with blocks from before an ALTER, whose missing values may be computed anew for each scan.
            @Override
            public Optional<Object> version(ScanRequest request, QueryContext context) {
                Object version = kept.version;
                return kept.blocks().stream().allMatch(each -> each.table().schemaVersion() == entry.schemaVersion())
                        ? Optional.of(version)
                        : Optional.empty();
            }

            @Override
            public Optional<Long> exactRowCount() {
                return Optional.of(kept.blocks().stream().mapToLong(each -> each.block().rowCount()).sum());
            }
        };
    }
}
