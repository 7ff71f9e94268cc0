package io.millrace.coordination.ensemble;

import java.util.List;
import java.util.stream.Stream;

/**
 * What the child reports to its node, twice a second.
 *
 * @param waitsFor       why the server does not serve, for the operator; empty if it does
 * @param clusterHolders the ids of the other servers that have answered that their nodes are not new
 * @param fsyncSeconds   the mean time to force the log to disk, in the last interval that had a write; NaN before the first
 */
public record EnsembleStatus(EnsembleRole role, String waitsFor, List<Integer> clusterHolders, long znodeCount,
        double fsyncSeconds, long reserveBytes) {
    public EnsembleStatus {
        clusterHolders = List.copyOf(clusterHolders);
    }

    static EnsembleStatus down(String why) {
        return new EnsembleStatus(EnsembleRole.DOWN, why, List.of(), 0, Double.NaN, 0);
    }

    String encode() {
        return String.join("\t", role.name(), String.join(",", clusterHolders.stream().map(String::valueOf).toList()),
                Long.toString(znodeCount), Double.toString(fsyncSeconds), Long.toString(reserveBytes), waitsFor);
    }

    static EnsembleStatus decode(String line) {
        String[] fields = line.split("\t", 6);
        return new EnsembleStatus(EnsembleRole.valueOf(fields[0]), fields[5],
                Stream.of(fields[1].split(",")).filter(id -> !id.isEmpty()).map(Integer::valueOf).toList(),
                Long.parseLong(fields[2]), Double.parseDouble(fields[3]), Long.parseLong(fields[4]));
    }
}
