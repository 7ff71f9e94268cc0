package io.millrace.storage.cut;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What the replicas of one log have captured, and so which files make up its rows. Owned by the coordinator's thread. */
public final class LogCut {
    private final WantedLog log;
    private final Map<PartId, Holding> parts = new LinkedHashMap<>();
    private final List<String> nodes = new ArrayList<>();
    private final List<String> dissenters = new ArrayList<>();
    private final Map<String, String> misses = new TreeMap<>();
    /** The first capture, without its parts. */
    private @Nullable Capture first;

    /** A part, the nodes that hold it, and for each whole cover the nodes that hold that. */
    private record Holding(PartFact fact, List<String> nodes, Map<List<PartFact>, List<String>> covers) {}

    LogCut(WantedLog log) {
        this.log = log;
    }

    /** @throws UserException the node keeps the table in another log than an earlier one */
    void add(String node, Capture capture) {
        Capture leading = first;
        if (leading == null) {
            first = capture.with(List.of());
            capture.parts()
                    .forEach(part -> parts.put(part.fact().partId(),
                            new Holding(part.fact(), new ArrayList<>(2), new LinkedHashMap<>())));
        } else if (!leading.path().equals(capture.path())) {
            throw new UserException(ErrorCode.CANNOT_BACKUP_TABLE,
                    "Cannot back up " + log.name() + ": node " + nodes.getFirst()
                            + " keeps it in " + leading.path() + ", and node " + node + " in " + capture.path()
                            + ". Only the macro {shard} may make its path differ");
        } else if (!leading.stateHash().equals(capture.stateHash())) {
            dissenters.add(node);
        }
        nodes.add(node);
        for (Capture.Part part : capture.parts()) {
            Holding holding = parts.get(part.fact().partId());
            if (holding != null && part.isHeld()) {
                holding.nodes().add(node);
            } else if (holding != null && !part.standIns().isEmpty()) {
                holding.covers().computeIfAbsent(part.standIns(), _ -> new ArrayList<>()).add(node);
            }
        }
    }

    /** @param why follows the node's name */
    void missed(String node, String why) {
        misses.putIfAbsent(node, why);
    }

    /** Whether a replica has captured it. */
    public boolean isCaptured() {
        return first != null;
    }

    /** @throws RetriableException no replica has captured it */
    public MutationList mutations() {
        return requireFirst().mutations();
    }

    /**
     * By table partition, then by block number. Stand-ins take the place of a part that nobody holds.
     *
     * @throws RetriableException no replica has captured the log, or none holds the rows of some part
     */
    public List<CutPart> parts() {
        MutationList mutations = mutations();
        List<CutPart> chosen = new ArrayList<>();
        for (Holding part : parts.values()) {
            if (!part.nodes().isEmpty()) {
                chosen.add(new CutPart(part.fact(), part.nodes(),
                        nodes.stream().filter(node -> !part.nodes().contains(node)).toList()));
                continue;
            }
            var cover = part.covers()
                    .entrySet()
                    .stream()
                    .filter(each -> each.getKey()
                            .stream()
                            .allMatch(standIn -> canStandIn(standIn, part.fact(), mutations)))
                    .findFirst()
                    .orElseThrow(() -> new RetriableException(
                            "no running replica has part " + part.fact().name() + " of " + log.name()
                                    + causes() + "; see system.replication_queue"));
            cover.getKey().forEach(standIn -> chosen.add(new CutPart(standIn, cover.getValue(), List.of())));
        }
        return chosen;
    }

    /** A mutation that the result has had would reach rows that a merge had replaced, and a deletion could bring such a row back. */
    private boolean canStandIn(PartFact standIn, PartFact result, MutationList mutations) {
        return !log.combinesRows()
                || mutations.pendingFor(standIn).stream().allMatch(each -> each.id() > result.mutatedUpTo());
    }

    /** For people. */
    public Optional<String> disagreement() {
        return dissenters.isEmpty() ? Optional.empty()
                : Optional.of("The replicas of " + log.name() + " differ: " + String.join(", ", dissenters)
                        + " against " + nodes.getFirst()
                        + ", whose parts are taken. See replicas_agree in system.replicas");
    }

    private Capture requireFirst() {
        if (first == null) {
            throw new RetriableException("no replica of " + log.name() + " can tell its parts" + causes());
        }
        return first;
    }

    private String causes() {
        String all = log.nodes()
                .stream()
                .map(NodeInfo::name)
                .filter(node -> !nodes.contains(node))
                .map(node -> "node " + node + " " + misses.getOrDefault(node, "does not have the table open"))
                .collect(Collectors.joining("; "));
        return all.isEmpty() ? "" : " (" + all + ")";
    }
}
