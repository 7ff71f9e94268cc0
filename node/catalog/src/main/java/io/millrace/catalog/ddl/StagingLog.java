package io.millrace.catalog.ddl;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.StagedRestore;
import io.millrace.catalog.definition.StagingStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.FencedWrite;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries the {@link StagingStep}s of this node's RESTOREs through the DDL log, and discards those that nobody runs. Any thread. */
public final class StagingLog {
    private static final Logger LOG = LoggerFactory.getLogger(StagingLog.class);
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Duration DISCARD_TIMEOUT = Duration.ofSeconds(10);

    private final DdlService ddl;
    private final DdlLog log;
    private final WriterFence fence;
    private final Members members;
    private final CatalogHolder holder;
    private final Set<UUID> running = ConcurrentHashMap.newKeySet();

    public StagingLog(DdlService ddl, DdlLog log, WriterFence fence, Members members, CatalogHolder holder) {
        this.ddl = ddl;
        this.log = log;
        this.fence = fence;
        this.members = members;
        this.holder = holder;
    }

    /** A catalog with every statement that was logged before the call. */
    public Catalog current(Duration timeout) {
        return Retry.every(PAUSE)
                .call(deadline(timeout), List.of(RetriableException.class),
                        new CurrentCatalog(log, fence, holder::catalog)::require,
                        (failure, _) -> new UserException(ErrorCode.KEEPER_EXCEPTION,
                                "The newest definitions cannot be read: " + failure.getMessage(), failure));
    }

    /** Logs nothing yet. The timeout is for each wait for ZooKeeper or other nodes. */
    public Staging open(UUID id, Duration timeout) {
        running.add(id);
        return new Staging(id, timeout);
    }

    /** One RESTORE's definitions. Closing discards them unless they are published. Used by one thread. */
    public final class Staging implements AutoCloseable {
        private final UUID id;
        private final Duration timeout;
        private boolean isBegun;
        private OptionalLong published = OptionalLong.empty();

        private Staging(UUID id, Duration timeout) {
            this.id = id;
            this.timeout = timeout;
        }

        /** Deletes dropped tables for good. */
        public void free(List<TableEntry> dropped) {
            ddl.free(each -> dropped.contains(each.table()), deadline(timeout));
        }

        /** Creates the tables of dead letters if these new tables need them, and the catalog to be lacks them. */
        public void provideDeadLetters(Catalog after, List<TableEntry> tables) {
            ddl.provideDeadLetters(new CatalogStep(after, tables.stream()
                    .filter(table -> !table.isDetached()).<CatalogStep
                            .Effect> map(CatalogStep.Effect.Appeared::new)
                    .toList()), timeout);
        }

        /**
         * Returns when all live nodes have opened its tables.
         *
         * @throws UserException SUPPORT_IS_DISABLED (344) if a node is behind and could not read the definitions
         */
        public void stage(Catalog piece) {
            int formatLevel = ddl.requireLevel(PreviousRelease.trees(piece));
            boolean isFirst = !isBegun;
            isBegun = true;
            run(entry(isFirst ? new StagingStep.Begin(id, fence.node(), fence.instanceId(), piece)
                    : new StagingStep.Extend(id, piece)).withFormatLevel(formatLevel));
        }

        /** Returns when no live node consumes these Kafka tables. */
        public void hold(Set<UUID> tables) {
            run(entry(new StagingStep.Hold(id, tables)));
        }

        private void run(LoggedStatement entry) {
            Deadline deadline = deadline(timeout);
            ddl.await(ddl.append(entry, deadline), deadline, timeout, "The RESTORE cannot go on: ");
        }

        /**
         * Logs the publishing entry in one transaction with other operations, and directly after the catalog that the caller has checked.
         * So no node can refuse it.
         *
         * @param checkedIndex of that catalog, which must have this staging
         * @param keptFrom     when the time for UNDROP of replaced tables begins; empty to delete them at once
         * @return false if nothing was written, because another statement came first or one of the operations does not fit
         * @throws UnknownOutcomeException it may be published
         */
        public boolean publish(long checkedIndex, Set<UUID> scratch, Optional<Instant> keptFrom,
                List<ZnodeOp> alongside) {
            LoggedStatement entry = entry(
                    new StagingStep.Publish(id, scratch,
                            keptFrom.map(now -> now.plus(StatementTerms.KEEP_DROPPED).toEpochMilli()).orElse(0L)));
            Deadline deadline = deadline(timeout);
            try {
                published = log.appendingAfter(checkedIndex, entry)
                        .map(ops -> write(entry, checkedIndex, ops, alongside, deadline))
                        .orElse(OptionalLong.empty());
            } catch (ZnodeConflictException | RetriableException e) {
                LOG.info("The RESTORE is not published yet: {}", e.getMessage());
            }
            return published.isPresent();
        }

        private OptionalLong write(LoggedStatement entry, long after, List<ZnodeOp> own, List<ZnodeOp> alongside,
                Deadline deadline) {
            Supplier<Optional<Long>> find = () -> log.findAbove(after, entry.token());
            try {
                return OptionalLong.of(fence.write(new FencedWrite<Long>() {
                    @Override
                    public List<ZnodeOp> ops() {
                        return Stream.concat(own.stream(), alongside.stream()).toList();
                    }

                    @Override
                    public Long applied(List<String> paths) {
                        return DdlLog.parse(paths.getFirst());
                    }

                    @Override
                    public Optional<Long> find() {
                        return find.get();
                    }
                }, deadline));
            } catch (UnknownOutcomeException e) {
                // The fence gives up as soon as there is no connection.
                return Retry.every(PAUSE)
                        .call(deadline, List.of(UnknownOutcomeException.class), () -> fence.settle(find, deadline),
                                (failure, _) -> failure)
                        .map(OptionalLong::of)
                        .orElse(OptionalLong.empty());
            }
        }

        /** Waits until all live nodes show what was published. */
        public void awaitPublished() {
            ddl.await(published.orElseThrow(), deadline(timeout), timeout, "");
        }

        @Override
        public void close() {
            try {
                if (isBegun && published.isEmpty()) {
                    Deadline deadline = deadline(DISCARD_TIMEOUT);
                    ddl.await(ddl.append(entry(new StagingStep.Discard(id)), deadline), deadline, DISCARD_TIMEOUT,
                            "");
                }
            } catch (UserException e) {
                LOG.info("What a failed RESTORE has staged is dropped later: {}", e.getMessage());
            } finally {
                running.remove(id);
            }
        }
    }

    /**
     * Discards what is staged by a process that is gone, or by a RESTORE of this node that has ended. Call it when this node has applied
     * the whole log. It asks ZooKeeper only while something is staged. A mistake only fails that RESTORE.
     */
    public void discardAbandoned() {
        for (StagedRestore restore : holder.catalog().staged()) {
            boolean isAlive = restore.instanceId().equals(fence.instanceId()) ? running.contains(restore.id())
                    : members.find(restore.node())
                            .filter(node -> node.instanceId().equals(restore.instanceId()))
                            .isPresent();
            if (!isAlive) {
                LOG.info("A RESTORE on node {} has not finished; its staged tables are dropped", restore.node());
                try {
                    var _ = log.append(entry(new StagingStep.Discard(restore.id())), deadline(DISCARD_TIMEOUT));
                } catch (UnknownOutcomeException e) {
                    throw new RetriableException("the staged tables of an earlier RESTORE may not be dropped yet", e);
                }
            }
        }
    }

    private LoggedStatement entry(StagingStep step) {
        return StagingEntries.encode(step, UUID.randomUUID().toString(), fence.node());
    }

    private Deadline deadline(Duration timeout) {
        return Deadline.after(fence.ticker(), timeout);
    }
}
