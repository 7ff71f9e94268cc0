package io.millrace.server.failpoint;

import io.millrace.backup.restore.RestoreFailpoints;
import io.millrace.backup.write.BackupFailpoints;
import io.millrace.catalog.ddl.DdlFailpoints;
import io.millrace.coordination.commit.CommitFailpoints;
import io.millrace.coordination.failpoint.DeclaredFailpoints;
import io.millrace.coordination.fence.FenceFailpoints;
import io.millrace.coordination.oncluster.OnClusterFailpoints;
import io.millrace.database.refresh.RefreshFailpoints;
import io.millrace.database.table.kafka.ProduceFailpoints;
import io.millrace.database.table.newfield.NewColumnFailpoints;
import io.millrace.database.table.outbox.topic.OutboxFailpoints;
import io.millrace.folders.statement.FolderFailpoints;
import io.millrace.ingest.consume.ConsumerFailpoints;
import io.millrace.jobs.runner.JobFailpoints;
import io.millrace.lake.api.UpsertFailpoints;
import io.millrace.lake.table.IcebergFailpoints;
import io.millrace.pipelines.mirror.MirrorFailpoints;
import io.millrace.storage.cut.CutFailpoints;
import io.millrace.storage.load.LoadFailpoints;
import io.millrace.storage.mergescheduler.MergeFailpoints;
import io.millrace.storage.mergescheduler.MutationFailpoints;
import io.millrace.storage.mergescheduler.RelocationFailpoints;
import io.millrace.storage.move.MoveFailpoints;
import io.millrace.storage.partition.HandoverFailpoints;
import io.millrace.storage.partrepair.RepairFailpoints;
import io.millrace.storage.quorum.QuorumFailpoints;
import io.millrace.storage.replica.ReplicaFailpoints;
import io.millrace.storage.shardcommit.ShardCommitFailpoints;
import io.millrace.storage.store.ColdFailpoints;
import io.millrace.storage.store.OpenFailpoints;
import io.millrace.storage.store.PrepareFailpoints;
import io.millrace.storage.store.StoreFailpoints;
import io.millrace.storage.sweep.SweepFailpoints;
import io.millrace.storage.zkrecovery.ZkRecoveryFailpoints;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Every failpoint there is. */
public final class FailpointNames {
    /** Where names are declared, each a public constant. */
    static final List<Class<?>> DECLARED = List.of(CommitFailpoints.class, FenceFailpoints.class,
            PrepareFailpoints.class, OpenFailpoints.class, StoreFailpoints.class, ReplicaFailpoints.class,
            MergeFailpoints.class, RelocationFailpoints.class, ColdFailpoints.class, SweepFailpoints.class,
            HandoverFailpoints.class, QuorumFailpoints.class, ShardCommitFailpoints.class,
            RepairFailpoints.class,
            MutationFailpoints.class, MoveFailpoints.class, LoadFailpoints.class,
            ConsumerFailpoints.class, DdlFailpoints.class, ProduceFailpoints.class, OutboxFailpoints.class,
            IcebergFailpoints.class,
            UpsertFailpoints.class,
            NewColumnFailpoints.class, FolderFailpoints.class, MirrorFailpoints.class,
            CutFailpoints.class, BackupFailpoints.class, RestoreFailpoints.class,
            RefreshFailpoints.class, JobFailpoints.class, OnClusterFailpoints.class,
            ZkRecoveryFailpoints.class, StartFailpoints.class);

    private static final SortedSet<String> ALL = find();

    private FailpointNames() {}

    public static SortedSet<String> all() {
        return ALL;
    }

    private static SortedSet<String> find() {
        SortedSet<String> names = new TreeSet<>();
        for (Class<?> type : DECLARED) {
            for (String name : DeclaredFailpoints.in(type)) {
                if (!names.add(name)) {
                    throw new IllegalStateException("two failpoints have the name " + name);
                }
            }
        }
        return Collections.unmodifiableSortedSet(names);
    }
}
