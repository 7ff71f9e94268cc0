package io.millrace.rebalance.run;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.codec.StoredAs;
import java.util.List;
import java.util.UUID;

/**
 * The last rebalance that was started.
 *
 * @param id             random, new for each start
 * @param bytesPerSecond 0 for no limit
 * @param tables         empty for all
 */
public record Rebalance(String id, State state, long startedAtMs, long bytesPerSecond, List<UUID> tables,
        @Stored(inline = true) Progress progress) {
    static final JsonCodec<Rebalance> CODEC = JsonCodec.of("rebalance", 1, Rebalance.class,
            StoredAs.lowerCase(State.class));

    /** Only a running rebalance changes. */
    public enum State {
        RUNNING, STOPPED, DONE,
        /** It has done what it could: tables were refused, or a leaving shard is not empty. */
        INCOMPLETE
    }

    /**
     * What the runner reports. It is for people: no decision depends on it.
     *
     * @param movedBytes by committed moves
     * @param sentBytes  by the move under way
     * @param leftBytes  an estimate, without what is sent
     * @param waitingFor why nothing moves just now; empty if something does
     * @param removed    the shards that are out of the cluster now
     */
    public record Progress(String runner, @Stored("moves") int moveCount, long movedBytes, long sentBytes,
            long leftBytes, String activity, String waitingFor, List<RefusedTable> refusals,
            List<RemovedShard> removed) {
        static final Progress NONE = new Progress("", 0, 0, 0, 0, "", "", List.of(), List.of());

        public Progress {
            refusals = List.copyOf(refusals);
            removed = List.copyOf(removed);
        }

        /** Without the move under way. */
        Progress idle() {
            return new Progress(runner, moveCount, movedBytes, 0, leftBytes + sentBytes, "", "", refusals, removed);
        }
    }

    public record RemovedShard(@Stored("shard") String name, List<String> nodes) {
        public RemovedShard {
            nodes = List.copyOf(nodes);
        }
    }

    public Rebalance {
        tables = List.copyOf(tables);
    }

    public boolean isRunning() {
        return state == State.RUNNING;
    }

    Rebalance with(State next, Progress told) {
        return new Rebalance(id, next, startedAtMs, bytesPerSecond, tables, told);
    }

    Rebalance atRate(long rate) {
        return new Rebalance(id, state, startedAtMs, rate, tables, progress);
    }
}
