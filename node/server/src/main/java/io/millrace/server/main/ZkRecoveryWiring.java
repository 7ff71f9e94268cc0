package io.millrace.server.main;

import io.millrace.server.zkrecovery.NodeRestart;
import io.millrace.server.zkrecovery.RestoreReplica;
import io.millrace.server.zkrecovery.ZkRecovery;
import io.millrace.server.zkrecovery.ZkRecoveryMember;
import io.millrace.server.zkrecovery.ZkRecoveryNode;

/** The recovery of ZooKeeper, from step 4 of the start on. */
record ZkRecoveryWiring(ZkRecovery recovery, RestoreReplica statement) {
    static ZkRecoveryWiring open(Startup start, ClusterWiring cluster, StorageWiring storage, TableWiring tables) {
        ZkRecoveryNode node = new ZkRecoveryNode(start.config(), cluster.connection, cluster.znodes, cluster.fence,
                start.store(), cluster.known,
                tables.catalog::catalog, tables.live, storage.replicas(), cluster.adopted, start.readiness()::missing,
                new NodeRestart(start::restart), start.failpoints());
        start.keep(new ZkRecoveryMember(node, start.loops())).start(start.keep(storage.rescueCalls()));
        ZkRecovery recovery = new ZkRecovery(node, storage.rescueCalls());
        return new ZkRecoveryWiring(recovery, new RestoreReplica(node, recovery));
    }
}
