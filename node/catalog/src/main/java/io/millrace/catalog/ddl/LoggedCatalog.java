package io.millrace.catalog.ddl;

import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.commit.StaleViewsException;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.DdlTruncatedException;
import io.millrace.coordination.ddl.IndexedStatement;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The catalog at the end of the DDL log. It is computed from the logged statements, without waiting until this node's tables have
 * followed them, so a writer can tell at once whether a new statement concerns it. A node has one instance. Thread-safe.
 */
public final class LoggedCatalog {
    private static final int BATCH = 100;

    private final Znodes znodes;
    private final String node;
    private final DdlLog log;
    /** The last end that was read. Racing threads may replace it by an older one, whose check then fails. */
    private volatile @Nullable End last;

    /**
     * @param check       fails a transaction unless the log still ends with the last statement of the catalog
     * @param changeIndex the last statement that the nodes do not refuse. A node's tables follow only such statements
     */
    public record End(Catalog catalog, ZnodeOp check, long changeIndex) {}

    public LoggedCatalog(Znodes znodes, WriterFence fence) {
        this.znodes = znodes;
        this.node = fence.node();
        this.log = new DdlLog(znodes, fence);
    }

    /**
     * Returns the end as it was last read. ZooKeeper is asked only if the caller's catalog is newer.
     *
     * @throws RetriableException the log cannot be read now
     */
    public End known(Catalog applied) {
        End known = last;
        return known != null && known.catalog().ddlIndex() >= applied.ddlIndex() ? known : read(applied);
    }

    /**
     * Reads the log to its end.
     *
     * @throws RetriableException the log cannot be read now
     */
    public End read(Catalog applied) {
        End known = last;
        ZnodeOp check = log.unchanged();
        End end = known != null && known.catalog().ddlIndex() > applied.ddlIndex()
                ? new End(known.catalog(), check, known.changeIndex())
                : new End(applied, check, applied.ddlIndex());
        for (var some = after(end.catalog().ddlIndex()); !some.isEmpty(); some = after(end.catalog().ddlIndex())) {
            for (IndexedStatement statement : some) {
                end = next(end, statement);
            }
        }
        last = end;
        return end;
    }

    /**
     * Returns a catalog with every statement that was logged before this call. That takes one request through ZooKeeper's leader while the
     * log has not grown, so later reads of the session also see all that was written before this call.
     *
     * @throws RetriableException the log cannot be read now
     */
    public End confirmed(Catalog applied) {
        End end = known(applied);
        try {
            znodes.multi(List.of(end.check()));
            return end;
        } catch (ZnodeConflictException hasGrown) {
            return read(applied);
        } catch (UnknownOutcomeException e) {
            throw new RetriableException("ZooKeeper's leader did not answer", e);
        }
    }

    /**
     * Returns the catalog after each statement that the log has behind this one, in order. The statements are read as the stream is.
     *
     * @throws RetriableException the log cannot be read now
     * @throws DdlTruncatedException the log no longer has them
     */
    public Stream<Catalog> successorsOf(Catalog first) {
        End start = new End(first, log.unchanged(), first.ddlIndex());
        return Stream
                .iterate(log.read(first.ddlIndex(), BATCH), some -> !some.isEmpty(),
                        some -> log.read(some.getLast().index(), BATCH))
                .flatMap(List::stream)
                .gather(Gatherers.scan(() -> start, LoggedCatalog::next))
                .map(End::catalog);
    }

    private List<IndexedStatement> after(long index) {
        try {
            return log.read(index, BATCH);
        } catch (DdlTruncatedException e) {
            throw new StaleViewsException("its plan is older than the statements that the DDL log keeps");
        } catch (CorruptionException e) {
            throw new RetriableException("this node cannot tell which views exist: " + e.getMessage(), e);
        }
    }

    private static End next(End before, IndexedStatement statement) {
        try {
            return new End(DdlApplier.stepOf(statement, before.catalog()).next(), before.check(), statement.index());
        } catch (UserException refusedByEveryNode) {
            return new End(before.catalog().at(statement.index()), before.check(), before.changeIndex());
        }
    }

    /**
     * Whether this node has been live since before the first statement after this catalog was logged. The author of a statement waits for
     * the live nodes. So whatever this node has planned with that catalog began before any later statement was acknowledged.
     */
    public boolean wasAwaitedAfter(Catalog planned) {
        return after(planned.ddlIndex()).stream()
                .findFirst()
                .flatMap(first -> log.txnAt(first.index()))
                .flatMap(loggedTxn -> Members.liveSinceTxn(znodes, node).filter(liveTxn -> liveTxn < loggedTxn))
                .isPresent();
    }
}
