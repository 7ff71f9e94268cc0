package io.millrace.server.zkrecovery;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogCodec;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.shard.TopologyNode;
import io.millrace.database.table.definition.Macros;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * What a node reports to the leader besides the report of its disk.
 *
 * @param clusterId empty if its data directory has none
 * @param formerIds that the cluster had before earlier recoveries
 * @param finding   why it is in rescue mode; empty if it is not
 * @param leader    of the recovery that has stopped it and still runs; empty if there is none
 * @param zooKeeper the one that it is configured with, for people
 * @param groups    the consumer group of each open Kafka table, by the table's uuid
 * @param catalog   as it is stored
 */
record NodeReport(String name, String installationId, Map<String, String> macros, String clusterId,
        List<String> formerIds, String finding, String leader,
        String zooKeeper, Map<String, String> groups, long ddlIndex, String catalog) implements MemberAnswer {
    NodeReport {
        macros = Map.copyOf(macros);
        formerIds = List.copyOf(formerIds);
        groups = Map.copyOf(groups);
    }

    /** A disk of an earlier release has no id. That its node accepted the leader's call shows that they have a table in common. */
    boolean belongsTo(String id) {
        return clusterId.equals(id) || (clusterId.isEmpty() && ddlIndex != DdlLog.START);
    }

    TopologyNode seat() {
        return new TopologyNode(name, new Macros(macros).shard(), installationId);
    }

    Catalog decodeCatalog() {
        return CatalogCodec.decode(catalog.getBytes(StandardCharsets.UTF_8));
    }

    /** Without the catalog, which has passwords. */
    @Override
    public String toString() {
        return "NodeReport[" + name + "]";
    }
}
