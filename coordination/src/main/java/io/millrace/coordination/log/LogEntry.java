package io.millrace.coordination.log;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A fact about a table: it records what has happened, never a command to carry out. */
public sealed interface LogEntry {
    /** The random text by which the writer recognises its own entry. */
    String token();

    /** The replica that wrote the entry. */
    String replica();

    /** This entry at its place in the log: parts that carry their own log index as block number now have it. */
    default LogEntry at(long logIndex) {
        return this;
    }

    /**
     * Parts were added.
     *
     * @param replica     the origin, which has the parts' files first
     * @param viewPath    the materialized views that the block went through, source first; empty for a direct insert
     * @param viewVersion the version of the last view's definition; 0 for a direct insert
     * @param blockHash   the block's entry in the dedup window, if it has one
     * @param scope       what else the transaction wrote. Format level 6 ignores it
     */
    record PartsAdded(String token, String replica, String viewPath, int viewVersion, Optional<BlockHash> blockHash,
            List<PartFact> parts, CommitScope scope) implements LogEntry {
        public PartsAdded(String token, String replica, String viewPath, int viewVersion, Optional<BlockHash> blockHash,
                List<PartFact> parts) {
            this(token, replica, viewPath, viewVersion, blockHash, parts, CommitScope.UNTOLD);
        }

        public PartsAdded {
            requireNames(token, replica);
            Objects.requireNonNull(viewPath, "viewPath");
            Objects.requireNonNull(blockHash, "blockHash");
            parts = List.copyOf(parts);
        }

        /** Of no view, and without a block hash. */
        public static PartsAdded of(String token, String replica, List<PartFact> parts) {
            return new PartsAdded(token, replica, "", 0, Optional.empty(), parts);
        }

        /** Parts of one table partition need block numbers of their own, so the n-th parts of all partitions share the n-th entry. */
        public static List<PartsAdded> inTurns(String token, String replica, List<PartFact> parts) {
            Map<String, Integer> counts = new HashMap<>();
            SortedMap<Integer, List<PartFact>> byTurn = new TreeMap<>();
            for (PartFact part : parts) {
                int turn = counts.merge(part.tablePartition(), 1, Integer::sum);
                byTurn.computeIfAbsent(turn, _ -> new ArrayList<>()).add(part);
            }
            return byTurn.values().stream().map(some -> of(token, replica, some)).toList();
        }

        @Override
        public PartsAdded at(long logIndex) {
            return new PartsAdded(token, replica, viewPath, viewVersion, blockHash,
                    parts.stream().map(part -> part.at(logIndex)).toList(), scope);
        }

        public PartsAdded with(CommitScope told) {
            return new PartsAdded(token, replica, viewPath, viewVersion, blockHash, parts, told);
        }

        /** Whether it has rows of Kafka messages and does not say where their commit has left the ledgers. */
        public boolean lacksPositions() {
            return !scope.hasLedgers() && parts.stream().anyMatch(part -> !part.sourceRanges().isEmpty());
        }
    }

    /**
     * A merge or a mutation: the result stands for its sources.
     *
     * @param replica     the executor, which has the result's file first
     * @param results     in block order. The first has the blocks of the sources. Only an overwrite has more; format level 8
     * @param isOverwrite the results have rows from elsewhere and cannot be made of the sources; format level 4
     */
    record PartsReplaced(String token, String replica, List<PartId> sources, List<PartFact> results,
            boolean isOverwrite) implements LogEntry {
        public PartsReplaced(String token, String replica, List<PartId> sources, PartFact result) {
            this(token, replica, sources, List.of(result), false);
        }

        public PartsReplaced {
            requireNames(token, replica);
            sources = List.copyOf(sources);
            results = List.copyOf(results);
            if (sources.isEmpty() || results.isEmpty() || (results.size() > 1 && !isOverwrite)
                    || results.stream().anyMatch(result -> result.minBlock() == PartFact.OWN_LOG_INDEX)) {
                throw new IllegalArgumentException(
                        "a replacement has sources and the blocks of its sources: sources=" + sources + " results="
                                + results);
            }
        }

        /** The first, and of a merge the only one. */
        public PartFact result() {
            return results.getFirst();
        }
    }

    /** Parts were dropped, by a statement or a rule; {@code reason} is for people. */
    record PartsDropped(String token, String replica, List<PartId> parts, String reason) implements LogEntry {
        public PartsDropped {
            requireNames(token, replica);
            parts = List.copyOf(parts);
            Objects.requireNonNull(reason, "reason");
        }
    }

    /** The table has this schema from here on. */
    record SchemaChanged(String token, String replica, int schemaVersion, String schema) implements LogEntry {
        public SchemaChanged {
            requireNames(token, replica);
            Objects.requireNonNull(schema, "schema");
            if (schemaVersion < 0) {
                throw new IllegalArgumentException("schemaVersion=" + schemaVersion);
            }
        }
    }

    /** A part's last copy is gone and cannot be repaired; {@code reason} is for people. */
    record PartLost(String token, String replica, PartId part, String reason) implements LogEntry {
        public PartLost {
            requireNames(token, replica);
            Objects.requireNonNull(part, "part");
            Objects.requireNonNull(reason, "reason");
        }
    }

    /** A mutation was submitted, or has got further. Format level 4. */
    record MutationChanged(String token, String replica, MutationEvent event) implements LogEntry {
        public MutationChanged {
            requireNames(token, replica);
        }
    }

    /**
     * The start or end of a swap of all rows. The start drops every part. The entries up to the end, all of one transaction, add the
     * new parts. Format level 6.
     */
    record SwapMark(String token, String replica, boolean isEnd) implements LogEntry {
        public SwapMark {
            requireNames(token, replica);
        }
    }

    private static void requireNames(String token, String replica) {
        if (token.isEmpty() || replica.isEmpty()) {
            throw new IllegalArgumentException("an entry has a token and a replica: token='" + token + "' replica='"
                    + replica + "'");
        }
    }
}
