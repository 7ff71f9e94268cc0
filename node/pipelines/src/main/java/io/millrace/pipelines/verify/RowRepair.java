package io.millrace.pipelines.verify;

import io.millrace.catalog.ddl.CurrentCatalog;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.statement.insert.BackgroundInsert;
import io.millrace.database.table.WeakOutputs;
import io.millrace.database.table.insert.InsertPlan;
import io.millrace.database.table.insert.StagedInsert;
import io.millrace.pipelines.mirror.MirrorFailpoints;
import io.millrace.pipelines.mirror.MirrorNode;
import io.millrace.values.allowance.Allowance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Commits the source's rows for keys that differ (step 6 in {@code package-info}). It is used once, by the verification's thread.
 *
 * @param seen the keys of {@code rows}, with the versions that were compared
 * @param version of the new rows
 */
record RowRepair(TablePair pair, ComparedColumns columns, RowPairs rows, VersionedKeys seen, byte[] version,
        Set<LedgerKey> ledgers) {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Sends the repair's transaction together with its findings. */
    interface Commit {
        /** Returns false if it may not have been applied. */
        boolean send(RowFindings findings, Supplier<List<ZnodeOp>> ops);
    }

    /** Repairs those of the keys that still have their versions, and returns how many have got another. */
    int run(int[] keys, Commit commit) {
        Deadline deadline = Deadline.after(pair.node().context().ticker(), TIMEOUT);
        Retry pauses = Retry.doubling(Duration.ofMillis(5), Duration.ofMillis(200));
        int[] open = keys;
        while (open.length > 0) {
            try {
                if (attempt(open, commit)) {
                    break;
                }
            } catch (RetriableException e) {
                if (deadline.isPassed()) {
                    throw e;
                }
            }
            pair.pause(pauses.nextPause());
            open = unchanged(open);
        }
        return keys.length - open.length;
    }

    private int[] unchanged(int[] keys) {
        return IntStream.of(keys)
                .filter(seen.sameIn(VersionedKeys.read(pair.stored(), columns, seen.keys()).versions()))
                .toArray();
    }

    /** The rows are written first, so that the ledgers need to stand still only for one look-up. */
    private boolean attempt(int[] keys, Commit commit) {
        MirrorNode node = pair.node();
        InsertPlan plan = node.tables().inserts().planner().planTarget(pair.mirror().target());
        try (Allowance memory = pair.stored().allowance().forTask();
                StagedInsert insert = new StagedInsert(plan, false,
                        BackgroundInsert.options(pair.mirror().view().query().orElseThrow(),
                                node.services().contexts().get()),
                        node.tables().inserts().shards(), memory)) {
            WeakOutputs.requireNone(plan, node.services().contexts().get().settings());
            node.context().failpoints().reach(MirrorFailpoints.BEFORE_REPAIR);
            insert.write(rows.repairOf(keys, version));
            node.context().failpoints().reach(MirrorFailpoints.AFTER_REPAIR_PARTS);
            List<ZnodeOp> checks = checks();
            if (unchanged(keys).length < keys.length) {
                return false;
            }
            node.context().failpoints().reach(MirrorFailpoints.BEFORE_REPAIR_COMMIT);
            if (!commit.send(rows.findings(keys).asRepaired(),
                    () -> Stream.concat(checks.stream(), insert.ops().stream()).toList())) {
                return false;
            }
            node.context().failpoints().reach(MirrorFailpoints.AFTER_REPAIR_COMMIT);
            insert.committed(Deadline.after(node.context().ticker(), TIMEOUT));
            return true;
        }
    }

    /** Returns operations that fail after a commit of the mirror's consumers, a seek, or any DDL statement, such as the one for a TRUNCATE of the source. */
    private List<ZnodeOp> checks() {
        CurrentCatalog catalog = pair.node().currentCatalog();
        List<ZnodeOp> checks = new ArrayList<>(List.of(catalog.log().unchanged()));
        pair.requireSameMirror(catalog.require());
        for (LedgerKey key : ledgers) {
            pair.node()
                    .services()
                    .kafka()
                    .ledgers()
                    .read(key)
                    .ifPresent(ledger -> checks.add(new ZnodeOp.Check(key.path(), ledger.version())));
        }
        return checks;
    }
}
