package io.millrace.backup.plan;

import io.millrace.database.table.distributed.ShardPaths;
import io.millrace.values.error.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Which shard gets the rows of each shard of the backup, and whether it has room for them. Pure. */
final class RestoredShards {
    private RestoredShards() {}

    /** By name. Each of the others goes, in order, to the first shard of those that have got the fewest. */
    static Map<String, String> map(List<String> saved, List<String> present) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        present.forEach(shard -> counts.put(shard, saved.contains(shard) ? 1 : 0));
        Map<String, String> map = new LinkedHashMap<>();
        for (String shard : saved) {
            String taker = shard;
            if (!counts.containsKey(shard)) {
                taker = Collections.min(counts.entrySet(), Map.Entry.comparingByValue()).getKey();
                counts.merge(taker, 1, Integer::sum);
            }
            map.put(shard, taker);
        }
        return map;
    }

    static List<PlanLine> lines(Map<String, String> map, List<String> present) {
        List<PlanLine> lines = new ArrayList<>();
        for (String shard : present) {
            List<String> sources = map.keySet().stream().filter(saved -> shard.equals(map.get(saved))).toList();
            String text = "Shard " + shard + " gets the rows of the backup's "
                    + (sources.size() > 1 ? "shards " : "shard ")
                    + String.join(", ", sources);
            lines.add(switch (sources.size()) {
                case 0 -> PlanLine.notice("shard", shard, "Shard " + shard + " gets none of the backup's rows."
                        + " To spread them, run `millrace admin rebalance start` afterwards");
                case 1 -> PlanLine.info("shard", shard, text);
                default -> PlanLine.notice("shard", shard, text);
            });
        }
        return lines;
    }

    /** Replaced tables free their space too late. Parts that go to S3 only pass through the disk, as in a merge of the largest. */
    static List<PlanLine> room(List<RestoredTable> tables, Map<String, String> map, RestoreSource source,
            PresentRows rows) {
        Map<String, Long> ofShard = new HashMap<>();
        long everywhere = 0;
        Map<String, Long> passingOfShard = new HashMap<>();
        long passingEverywhere = 0;
        List<PlanLine> lines = new ArrayList<>();
        for (RestoredTable table : tables.stream().filter(RestoredTable::loadsRows).toList()) {
            int copies = table.action() == RestoredTable.Action.ADD ? 2 : 1;
            Map<String, ColdAmount> coldParts = source.coldParts(table);
            for (Map.Entry<String, RowAmount> share : source.rows(table.saved(), table.partitions()).entrySet()) {
                ColdAmount cold = coldParts.getOrDefault(share.getKey(), ColdAmount.NONE);
                long sizeBytes = copies * (share.getValue().sizeBytes() - cold.sizeBytes());
                long passingBytes = 2 * cold.largestPartBytes();
                if (ShardPaths.isSharded(table.entry())) {
                    String shard = map.getOrDefault(share.getKey(), "");
                    ofShard.merge(shard, sizeBytes, Long::sum);
                    passingOfShard.merge(shard, passingBytes, Math::max);
                } else {
                    everywhere += sizeBytes;
                    passingEverywhere = Math.max(passingEverywhere, passingBytes);
                }
            }
            long coldBytes = coldParts.values().stream().mapToLong(ColdAmount::sizeBytes).sum();
            if (coldBytes > 0) {
                lines.add(PlanLine.info("rows", table.name(),
                        "The cold parts of " + table.name() + " (" + coldBytes + " bytes) go straight to S3"));
            }
        }
        for (PresentRows.OfNode node : rows.nodes()) {
            long neededBytes = everywhere + ofShard.getOrDefault(node.shard(), 0L)
                    + Math.max(passingEverywhere, passingOfShard.getOrDefault(node.shard(), 0L));
            if (neededBytes > node.freeBytes()) {
                lines.add(PlanLine.refusal("disk", node.node(), ErrorCode.NOT_ENOUGH_SPACE, "Node " + node.node()
                        + " needs " + neededBytes + " bytes for the restored rows, and has " + node.freeBytes()
                        + " free. Make room, or restore fewer tables or partitions. A replaced table frees its space only afterwards"));
            }
        }
        return lines;
    }
}
