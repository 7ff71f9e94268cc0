package io.millrace.database.table.insert;

import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.log.BlockHash;
import io.millrace.coordination.table.TablePath;
import io.millrace.database.table.distributed.Route;
import io.millrace.database.table.engine.TableWrite;
import io.millrace.formats.input.OmittedMask;
import io.millrace.storage.table.InsertRows;
import io.millrace.values.type.Block;
import io.millrace.values.type.ColumnShapes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One block of a small INSERT that has already passed defaults, constraints, views and the computation of keys, and that can share parts
 * with other small inserts in one commit. Not thread-safe; used by one thread at a time.
 */
public final class SmallInsert {
    /** An estimate of the memory that a column's objects take beyond its values. */
    private static final int COLUMN_OVERHEAD_BYTES = 128;

    private final TableWriter writer;
    private final List<Piece> pieces;
    private final Given given;
    /**
     * The tables that already have this insert's rows, each named by the chain of views that leads to it. They stay left out if the rows
     * are routed again.
     */
    private final Set<String> leftOut;

    /** The insert's original input, which is kept so that the rows can be routed again after the shards or the views have changed. */
    private record Given(Block rows, @Nullable OmittedMask omitted,
            BiFunction<String, Boolean, Optional<BlockHash>> hashes,
            boolean isSpread) {}

    /**
     * The rows that a small insert gives to one table in one shard, after {@code optimize_on_insert} has merged them. There is at least one
     * row.
     */
    record Piece(InsertPlan.Routed rows, TablePath table, List<String> partitions, Optional<BlockHash> hash) {}

    private SmallInsert(TableWriter writer, List<Piece> pieces, Given given, Set<String> leftOut) {
        this.given = given;
        this.leftOut = leftOut;
        this.writer = writer;
        this.pieces = pieces;
    }

    /**
     * Prepares a block for a shared commit. The result is empty if the block must be inserted alone: a target keeps its rows outside a
     * MergeTree, no row is left to store, or the block is known to be a repeat.
     */
    static Optional<SmallInsert> of(TableWriter writer, Block block, @Nullable OmittedMask omitted,
            List<InsertPlan.Routed> routed,
            BiFunction<String, Boolean, Optional<BlockHash>> hashes) {
        List<Piece> pieces = new ArrayList<>();
        for (InsertPlan.Routed each : routed) {
            if (each.witness().isPresent()) {
                return Optional.empty();
            }
            TableWrite write = each.table().write(each.block(), List.of(), writer.options().maxPartitions());
            if (write instanceof TableWrite.Parts parts && each.table().entry().kind().has(TableKind.Feature.PARTS)) {
                InsertRows rows = writer.options().optimize() ? parts.merge().apply(parts.rows()) : parts.rows();
                int count = rows.block().rowCount();
                if (count > 0) {
                    // Copy the rows, because the decoder's arrays have room for many more rows and would waste memory while the insert
                    // waits.
                    Block compact = rows.block().gather(ColumnShapes.sequence(count), count);
                    pieces.add(
                            new Piece(each.with(compact), writer.shards().logOf(each, parts.replica().path()),
                                    IntStream.range(0, count).mapToObj(rows.partitions()::idOf).distinct().toList(),
                                    hashes.apply(each.viewPath(), parts.isDeduplicating())));
                }
            } else if (!(write instanceof TableWrite.None)) {
                return Optional.empty();
            }
        }
        Given given = new Given(block.gather(ColumnShapes.sequence(block.rowCount()), block.rowCount()), omitted,
                hashes,
                !routed.stream().allMatch(each -> each.route() instanceof Route.Direct));
        return pieces.isEmpty() ? Optional.empty() : Optional.of(new SmallInsert(writer, pieces, given, Set.of()));
    }

    /** The tables that get rows. */
    public Stream<UUID> tables() {
        return pieces.stream().map(piece -> piece.rows().table().entry().uuid());
    }

    public long memoryBytes() {
        return Stream
                .concat(pieces.stream().map(piece -> piece.rows().block()), Stream.of(given.rows()))
                .mapToLong(block -> block.sizeBytes() + (long) COLUMN_OVERHEAD_BYTES * block.schema().size())
                .sum();
    }

    /** Commits this insert by itself, as a normal INSERT does. Throws as {@link TableWriter#write} does. */
    public void commitAlone() {
        writer.commitAlone(pieces.stream().map(Piece::rows).toList(), given.hashes(), false,
                () -> writer.route(given.rows(), given.omitted(), given.hashes())
                        .stream()
                        .filter(each -> !leftOut.contains(each.viewPath()))
                        .toList());
    }

    /** Returns whether the insert's rows are routed to shards, so that its block hashes deduplicate across all shards. */
    boolean isSpread() {
        return given.isSpread();
    }

    /**
     * Returns whether the insert has rows that only the given shard can take. Rows that were routed at random could go to another shard.
     */
    boolean needs(String shard) {
        return pieces.stream()
                .map(piece -> piece.rows().route())
                .anyMatch(route -> !(route instanceof Route.Random) && route.shardOr("").equals(shard));
    }

    /** Returns this insert without the rows whose block hash is one of the given hashes, or empty if no rows are left. */
    Optional<SmallInsert> without(Set<BlockHash> hashes) {
        Set<String> stored = Stream.concat(leftOut.stream(), pieces.stream()
                .filter(piece -> piece.hash().filter(hashes::contains).isPresent())
                .map(piece -> piece.rows().viewPath())).collect(Collectors.toSet());
        List<Piece> left = pieces.stream().filter(piece -> !stored.contains(piece.rows().viewPath())).toList();
        return left.isEmpty() ? Optional.empty() : Optional.of(new SmallInsert(writer, left, given, stored));
    }

    List<BlockHash> hashes() {
        return pieces.stream().flatMap(piece -> piece.hash().stream()).toList();
    }

    List<Piece> pieces() {
        return pieces;
    }

    TableWriter writer() {
        return writer;
    }
}
