package io.millrace.server.zkrecovery;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogCodec;
import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.shard.TopologyNode;
import io.millrace.database.table.definition.Macros;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a node tells the leader beside the report of its disk.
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
        String zooKeeper, Map<String, String> groups, long ddlIndex, String catalog) {
    private static final ValueFormat FORMAT = new ValueFormat("rebuild-report", 1);

    NodeReport {
        macros = Map.copyOf(macros);
        formerIds = List.copyOf(formerIds);
        groups = Map.copyOf(groups);
    }

    /** A disk of an earlier release has no id. That it has let the leader in shows that they have a table in common. */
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

    String encode() {
        return FORMAT.encode(new Fields().with("name", name)
                .with("installation", installationId)
                .withMap("macros", new TreeMap<>(macros))
                .with("cluster", clusterId)
                .withStrings("former", formerIds)
                .with("finding", finding)
                .with("leader", leader)
                .with("zooKeeper", zooKeeper)
                .withMap("groups", new TreeMap<>(groups))
                .with("ddlIndex", ddlIndex)
                .with("catalog", catalog));
    }

    static NodeReport decode(String text) {
        Fields fields = FORMAT.decode(text, "report of a node");
        return new NodeReport(fields.string("name"), fields.string("installation"), fields.map("macros"),
                fields.string("cluster"),
                fields.strings("former"), fields.string("finding"), fields.string("leader"), fields.string("zooKeeper"),
                fields.map("groups"),
                fields.longValue("ddlIndex"), fields.string("catalog"));
    }
}
