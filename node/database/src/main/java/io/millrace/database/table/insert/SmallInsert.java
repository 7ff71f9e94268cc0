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

/** One block that has passed defaults, constraints, views and keys, and can share parts with others. Used by one thread at a time. */
public final class SmallInsert {
    /** The objects around the values of a column, roughly. */
    private static final int COLUMN_OVERHEAD_BYTES = 128;

    private final TableWriter writer;
    private final List<Piece> pieces;
    private final Given given;
    /** The view paths whose rows a table has already. */
    private final Set<String> leftOut;

    /** What is needed to route it again, after a change of shards or views. */
    private record Given(Block rows, @Nullable OmittedMask omitted,
            BiFunction<String, Boolean, Optional<BlockHash>> hashes,
            boolean isSpread) {}

    /** The rows for one table, after {@code optimize_on_insert}; at least one. */
    record Piece(InsertPlan.Routed rows, TablePath table, List<String> partitions, Optional<BlockHash> hash) {}

    private SmallInsert(TableWriter writer, List<Piece> pieces, Given given, Set<String> leftOut) {
        this.given = given;
        this.leftOut = leftOut;
        this.writer = writer;
        this.pieces = pieces;
    }

    /** Empty if a table keeps rows outside a MergeTree, if no row is kept, or if the block is known to be a repeat. */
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
                    // A copy, because the arrays of a decoder have room for many more rows.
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

    /** Commits it as a normal INSERT does. Throws as {@link TableWriter#write}. */
    public void commitAlone() {
        writer.commitAlone(pieces.stream().map(Piece::rows).toList(), given.hashes(), false,
                () -> writer.route(given.rows(), given.omitted(), given.hashes())
                        .stream()
                        .filter(each -> !leftOut.contains(each.viewPath()))
                        .toList());
    }

    /** Whether its hashes count in all shards. */
    boolean isSpread() {
        return given.isSpread();
    }

    /** Whether it has rows that only this shard can take. */
    boolean needs(String shard) {
        return pieces.stream()
                .map(piece -> piece.rows().route())
                .anyMatch(route -> !(route instanceof Route.Random) && route.shardOr("").equals(shard));
    }

    /** Leaves out the rows that have one of these hashes. Empty if none are left. */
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
