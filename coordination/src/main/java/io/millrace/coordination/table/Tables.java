package io.millrace.coordination.table;

import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeConflictException.Kind;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates, finds and drops tables in the tree. Stateless; for any thread. */
public final class Tables {

    private static final int RAISE_BATCH = 500;
    private static final Logger LOG = LoggerFactory.getLogger(Tables.class);
    private static final int DELETE_BATCH = 500;
    /** What a table has below its path, in the order in which a drop removes it; anything else there is not its own. */
    private static final List<Function<TablePath, String>> OWN = List.of(TablePath::replicas, TablePath::structure,
            TablePath::urged, TablePath::blocks, TablePath::quorum, TablePath::receipts, TablePath::truncated,
            TablePath::schema,
            TablePath::log);

    private final Znodes znodes;

    public Tables(Znodes znodes) {
        this.znodes = znodes;
    }

    /**
     * Creates the table if there is none at the path. A table at the path that was being dropped is removed first.
     * May be repeated with the same incarnation after any failure.
     *
     * @param incarnation random, new for each creation
     * @return true if the table at the path is the one asked for; false if another was there before
     * @throws ConflictException the path is above or below that of another table, or holds something else
     */
    public boolean create(TablePath table, String incarnation, TableSchema schema) {
        LogHead head = new LogHead(incarnation, 0, false);
        requireNotBelowATable(table);
        int slash = table.path().lastIndexOf('/');
        if (slash > 0) {
            znodes.ensurePath(table.path().substring(0, slash));
        }
        List<ZnodeOp> ops = List.of(persistent(table.path(), ""),
                persistent(table.schema(), TableSchema.CODEC.text(schema)),
                persistent(table.log(), LogHead.CODEC.text(head)), persistent(head.directory(table), ""),
                persistent(table.truncated(), TruncationMark.CODEC.text(TruncationMark.NONE)),
                persistent(table.blocks(), ""),
                persistent(table.structure(), ""), persistent(table.replicas(), ""));
        while (true) {
            try {
                znodes.multi(ops);
                return true;
            } catch (UnknownOutcomeException e) {
                // Sent again as it is: whichever is applied first makes the other fail on the table's path.
            } catch (ZnodeConflictException e) {
                if (e.kind() != Kind.NODE_EXISTS) {
                    throw e;
                }
                Optional<Znode> log = znodes.read(table.log());
                if (log.isPresent()) {
                    LogHead found = LogHead.CODEC.parse(log.get().text(), table.log());
                    if (!found.isDropped()) {
                        return found.incarnation().equals(incarnation);
                    }
                    var _ = drop(table, found.incarnation()); // the drop is finished first
                } else if (!deleteIfBare(table) && znodes.read(table.log()).isEmpty()) {
                    throw new ConflictException("the path " + table
                            + " in ZooKeeper holds other tables or something else; choose another path", e);
                }
            }
        }
    }

    /** Refuses a path below another table: a drop of that table would delete this one too. */
    private void requireNotBelowATable(TablePath table) {
        int slash = table.path().lastIndexOf('/');
        while (slash > 0) {
            String above = table.path().substring(0, slash);
            slash = above.lastIndexOf('/');
            // What has one segment only cannot be a table.
            if (slash > 0 && znodes.read(new TablePath(above).log()).filter(log -> !log.text().isEmpty()).isPresent()) {
                throw new ConflictException("the path " + table + " is below table " + above + "; choose another path");
            }
        }
    }

    /** The table's log head, if the table is there and not being dropped. */
    public Optional<Versioned<LogHead>> head(TablePath table) {
        return znodes.read(table.log())
                .map(
                        log -> new Versioned<>(LogHead.CODEC.parse(log.text(), table.log()), log.version()))
                .filter(head -> !head.value().isDropped());
    }

    /** The same, unless another table than this incarnation has the path. */
    public Optional<Versioned<LogHead>> head(TablePath table, String incarnation) {
        return head(table).filter(head -> head.value().incarnation().equals(incarnation));
    }

    /** The table's schema, with the version that a change of it expects. */
    public Optional<Versioned<TableSchema>> schema(TablePath table) {
        return znodes.read(table.schema())
                .map(
                        schema -> new Versioned<>(TableSchema.CODEC.parse(schema.text(), table.schema()),
                                schema.version()));
    }

    /**
     * The version of one table partition's structure, for a merge, drop or mutation to expect.
     *
     * @throws ConflictException there is no such table
     */
    public int structureVersion(TablePath table, String tablePartition) {
        String path = table.structure(tablePartition);
        Optional<Znode> found = znodes.read(path);
        if (found.isPresent()) {
            return found.get().version();
        }
        try {
            znodes.multi(List.of(persistent(path, "")));
        } catch (UnknownOutcomeException e) {
            throw new RetriableException("not known whether " + path + " exists now", e);
        } catch (ZnodeConflictException e) {
            if (e.kind() != Kind.NODE_EXISTS) {
                throw new ConflictException("there is no table at " + table, e);
            }
            return znodes.read(path).map(Znode::version).orElse(0);
        }
        return 0;
    }

    /**
     * Makes every change fail that expects a structure version which was read before.
     *
     * @return the number of table partitions
     * @throws RetriableException not done, or only in part
     */
    public int raiseStructureVersions(TablePath table) {
        List<String> names = znodes.children(table.structure());
        try {
            names.stream()
                    .<ZnodeOp> map(name -> new ZnodeOp.SetData(table.structure() + "/" + name, "", Znodes.ANY_VERSION))
                    .gather(Gatherers.windowFixed(RAISE_BATCH))
                    .forEach(znodes::multi);
        } catch (ZnodeConflictException | UnknownOutcomeException e) {
            throw new RetriableException("the structure versions of " + table + " may not be raised", e);
        }
        return names.size();
    }

    /**
     * Removes the table with its log, replicas and block hashes, if it is still the one that was created with this incarnation. Harmless
     * to repeat, and to run on several nodes at once.
     *
     * @return false when another table is at the path, which stays
     * @throws RetriableException interrupted: the table cannot be used any more, but is not all removed; call again
     */
    public boolean drop(TablePath table, String incarnation) {
        Marked marked = markDropped(table, incarnation);
        if (marked.isAnother()) {
            return false;
        }
        dropMarked(table, marked.head());
        return true;
    }

    private void dropMarked(TablePath table, Optional<Versioned<LogHead>> dropped) {
        if (dropped.isEmpty()) {
            // What is below the path now, if anything, is not what was to be dropped: perhaps the next table.
            var _ = deleteIfBare(table);
            return;
        }
        // step 2: the head goes last, so that a half-deleted table is known as dropped
        LogHead head = dropped.get().value();
        List<ZnodeOp.Check> guard = new ArrayList<>();
        if (znodes.exists(head.directory(table))) { // releases before 0.4 delete it earlier than the head
            guard.add(head.sameLife(table));
        } else if (markDropped(table, head.incarnation()).head().isEmpty()) {
            return; // another node has finished the drop
        }
        guard.add(new ZnodeOp.Check(table.log(), dropped.get().version()));
        for (String path : ownPaths(table)) {
            if (path.equals(table.log())) {
                deleteChildren(head.directory(table), guard);
                deleteChildren(path, guard);
            } else {
                deleteTree(path, guard);
            }
        }
        deleteHead(table, guard);
    }

    /** What there is of {@link #OWN}, in that order. */
    private List<String> ownPaths(TablePath table) {
        Set<String> there = new HashSet<>();
        znodes.children(table.path()).forEach(child -> there.add(table.path() + "/" + child));
        return OWN.stream().map(own -> own.apply(table)).filter(there::contains).toList();
    }

    private void deleteHead(TablePath table, List<ZnodeOp.Check> guard) {
        List<ZnodeOp> head = guard.stream()
                .<ZnodeOp> map(each -> new ZnodeOp.Delete(each.path(), each.expectedVersion()))
                .toList();
        try {
            try {
                znodes.multi(
                        Stream.concat(head.stream(), Stream.of(new ZnodeOp.Delete(table.path(), Znodes.ANY_VERSION)))
                                .toList());
            } catch (ZnodeConflictException e) {
                if (e.opIndex() < head.size() || !ownPaths(table).equals(List.of(table.log()))) {
                    throw e;
                }
                LOG.info("the path of dropped table {} is kept, because it contains other znodes", table);
                znodes.multi(head);
            }
        } catch (ZnodeConflictException e) {
            if (e.kind() == Kind.NOT_EMPTY) {
                throw notAllRemoved(e.path(), e);
            }
            LOG.debug("another has removed {}: {}", table, e.getMessage());
        } catch (UnknownOutcomeException e) {
            throw notAllRemoved(table.path(), e);
        }
    }

    /** Deletes a table's path if there is nothing below it; false if there is something. */
    private boolean deleteIfBare(TablePath table) {
        try {
            znodes.multi(List.of(new ZnodeOp.Delete(table.path(), Znodes.ANY_VERSION)));
            return true;
        } catch (ZnodeConflictException e) {
            return e.kind() == Kind.NO_NODE;
        } catch (UnknownOutcomeException e) {
            throw notAllRemoved(table.path(), e);
        }
    }

    private static RetriableException notAllRemoved(String path, RuntimeException cause) {
        return new RetriableException("a dropped table is not fully removed yet: " + path, cause);
    }

    /**
     * What step 1 found.
     *
     * @param head that says dropped; empty if there is no head any more
     * @param isAnother the head is another incarnation's, and was left alone
     */
    private record Marked(Optional<Versioned<LogHead>> head, boolean isAnother) {}

    // step 1
    private Marked markDropped(TablePath table, String incarnation) {
        while (true) {
            Optional<Znode> log = znodes.read(table.log());
            if (log.isEmpty()) {
                return new Marked(Optional.empty(), false);
            }
            LogHead head = LogHead.CODEC.parse(log.get().text(), table.log());
            if (!head.incarnation().equals(incarnation)) {
                return new Marked(Optional.empty(), true);
            }
            if (head.isDropped()) {
                return new Marked(Optional.of(new Versioned<>(head, log.get().version())), false);
            }
            try {
                znodes.multi(List.of(head.sameLife(table), new ZnodeOp.SetData(table.log(),
                        LogHead.CODEC.text(new LogHead(head.incarnation(), head.generation(), true)),
                        log.get().version())));
            } catch (ZnodeConflictException | UnknownOutcomeException e) {
                LOG.debug("dropping {}: looking again at what its head says now: {}", table, e.getMessage());
            }
        }
    }

    /**
     * Deletes what is below the path, except what the guard checks. A log has thousands of entries, and all replicas delete them at once. So
     * no request is spent on a single leaf: a znode counts as one until its batch is refused.
     */
    private void deleteChildren(String path, List<ZnodeOp.Check> guard) {
        List<String> left = childrenExcept(guard, path);
        while (!left.isEmpty()) {
            List<String> batch = left.subList(0, Math.min(left.size(), DELETE_BATCH));
            try {
                deleteLeaves(batch, guard);
                left = left.subList(batch.size(), left.size());
            } catch (ZnodeConflictException e) {
                if (e.opIndex() < guard.size()) {
                    requireGone(e);
                    return; // another node has finished the drop
                }
                if (e.kind() == Kind.NOT_EMPTY) {
                    deleteTree(e.path(), guard);
                }
                left = childrenExcept(guard, path);
            }
        }
    }

    private List<String> childrenExcept(List<ZnodeOp.Check> guard, String path) {
        return znodes.children(path)
                .stream()
                .map(child -> path + "/" + child)
                .filter(child -> guard.stream().noneMatch(kept -> kept.path().equals(child)))
                .toList();
    }

    private void deleteTree(String path, List<ZnodeOp.Check> guard) {
        deleteChildren(path, guard);
        try {
            deleteLeaves(List.of(path), guard);
        } catch (ZnodeConflictException e) {
            requireGone(e);
        }
    }

    private static void requireGone(ZnodeConflictException conflict) {
        if (conflict.kind() != Kind.NO_NODE) {
            throw notAllRemoved(conflict.path(), conflict);
        }
    }

    /**
     * The guard checks the dropped head and its directory: a request that arrives late, when there is a new table at the path, does not
     * fit it.
     *
     * @throws ZnodeConflictException nothing was deleted
     */
    private void deleteLeaves(List<String> paths, List<ZnodeOp.Check> guard) {
        List<ZnodeOp> ops = new ArrayList<>(guard);
        paths.forEach(path -> ops.add(new ZnodeOp.Delete(path, Znodes.ANY_VERSION)));
        try {
            znodes.multi(ops);
        } catch (UnknownOutcomeException e) {
            throw notAllRemoved(paths.getFirst(), e);
        }
    }

    private static ZnodeOp persistent(String path, String text) {
        return new ZnodeOp.Create(path, text, CreateMode.PERSISTENT);
    }
}
