package io.millrace.database.table.remote;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.znode.ConfirmedRead;
import io.millrace.coordination.znode.Versioned;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tells when a JOIN or IN with each shard's own table may miss matches: the rows of the two tables are placed differently, or have moved
 * between two of the query's reads. One for each query; any thread.
 */
final class Colocation implements Runnable {
    private final ShardReads reads;
    private final QualifiedName spread;
    private final QualifiedName own;
    private final QueryContext context;
    private volatile @Nullable List<String> firstShards;
    private volatile @Nullable List<Long> firstMoves;

    Colocation(ShardReads reads, QualifiedName spread, QualifiedName own, QueryContext context) {
        this.reads = reads;
        this.spread = spread;
        this.own = own;
        this.context = context;
    }

    @Override
    public void run() {
        requireSameNumbers();
        Catalog catalog = reads.catalog();
        TableEntry left = storing(catalog, spread).orElse(null);
        TableEntry right = storing(catalog, own).orElse(null);
        if (left == null || right == null || !reads.isConnected()) {
            return;
        }
        Placement ofLeft;
        Placement ofRight;
        try {
            ConfirmedRead.passThroughLeader(reads.storage().context().znodes()); // the shards may have seen a later move
            ofLeft = placementOf(left);
            ofRight = placementOf(right);
        } catch (RetriableException e) {
            doubt("their placements cannot be read (" + e.getMessage() + ")");
            return;
        }
        if (ofRight.equals(Placement.KEYLESS) && !isBehindDistributed(catalog, right)) {
            return; // it is filled shard by shard, perhaps with the same rows in each
        }
        List<Long> moves = List.of(ofLeft.moves(), ofRight.moves());
        if (firstMoves == null) {
            firstMoves = moves;
        }
        if (!moves.equals(firstMoves)) {
            doubt("a rebalance has moved rows while they were read");
        } else if (!left.uuid().equals(right.uuid()) && differ(ofLeft, ofRight)) {
            doubt("equal keys are not in the same shards, as in the middle of a rebalance");
        }
    }

    /** Without keys on both sides, the rows are where their writers have put them, until some move. */
    private static boolean differ(Placement left, Placement right) {
        return left.hasKey() && right.hasKey() ? !left.slots().equals(right.slots()) : left.moves() + right.moves() > 0;
    }

    /** The rows of the two tables are paired by the numbers of their shards. */
    private void requireSameNumbers() {
        List<String> shards = reads.topology().names();
        if (firstShards == null) {
            firstShards = shards;
        }
        if (!shards.equals(firstShards)) {
            throw new UserException(ErrorCode.ALL_REPLICAS_ARE_STALE,
                    "A shard was added or removed while " + spread + " and " + own + " were read. Repeat the query");
        }
    }

    /** Empty if its rows are not placed: a system table, or one that each shard has whole. */
    private static Optional<TableEntry> storing(Catalog catalog, QualifiedName name) {
        return Destination.of(catalog, name)
                .map(Destination::storing)
                .orElseGet(() -> catalog.attached(name))
                .filter(table -> !Destination.isOnEveryShard(table));
    }

    private static boolean isBehindDistributed(Catalog catalog, TableEntry table) {
        return catalog.tables()
                .filter(each -> each.kind() == TableKind.DISTRIBUTED)
                .flatMap(each -> storing(catalog, each.name()).stream())
                .anyMatch(behind -> behind.uuid().equals(table.uuid()));
    }

    private Placement placementOf(TableEntry table) {
        return reads.storage().placements().read(table.uuid()).map(Versioned::value).orElse(Placement.KEYLESS);
    }

    private void doubt(String why) {
        String text = "The rows of " + spread + " meet only those that their shard has of " + own
                + ", and may miss matches: " + why + ". After JOIN or IN, name a Distributed table with GLOBAL";
        if (!context.mayBePartial()) {
            throw new UserException(ErrorCode.ALL_REPLICAS_ARE_STALE,
                    text + ". The result would be stored, so it must be whole");
        }
        context.notice(text);
    }
}
