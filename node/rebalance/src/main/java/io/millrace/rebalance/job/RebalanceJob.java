package io.millrace.rebalance.job;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import java.util.List;
import java.util.Locale;
import java.util.UUID;

/**
 * The last rebalance that was started.
 *
 * @param id             random, new for each start
 * @param bytesPerSecond 0 for no limit
 * @param tables         empty for all
 */
public record RebalanceJob(String id, State state, long startedAtMs, long bytesPerSecond, List<UUID> tables,
        Progress progress) {
    static final String PATH = "/cluster/rebalance";
    private static final ValueFormat FORMAT = new ValueFormat("rebalance", 1);

    /** Only a running job changes. */
    public enum State {
        RUNNING, STOPPED, DONE,
        /** It has done what it could: tables were refused, or a leaving shard is not empty. */
        INCOMPLETE
    }

    /**
     * What the runner tells. It is for people: no decision depends on it.
     *
     * @param movedBytes by committed moves
     * @param sentBytes  by the move under way
     * @param leftBytes  an estimate, without what is sent
     * @param waitingFor why nothing moves just now; empty if something does
     * @param removed    the shards that are out of the cluster now
     */
    public record Progress(String runner, int moveCount, long movedBytes, long sentBytes, long leftBytes,
            String activity,
            String waitingFor, List<RefusedTable> refusals, List<RemovedShard> removed) {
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

    public record RemovedShard(String name, List<String> nodes) {
        public RemovedShard {
            nodes = List.copyOf(nodes);
        }
    }

    public RebalanceJob {
        tables = List.copyOf(tables);
    }

    public boolean isRunning() {
        return state == State.RUNNING;
    }

    RebalanceJob with(State next, Progress told) {
        return new RebalanceJob(id, next, startedAtMs, bytesPerSecond, tables, told);
    }

    RebalanceJob atRate(long rate) {
        return new RebalanceJob(id, state, startedAtMs, rate, tables, progress);
    }

    String encode() {
        return FORMAT.encode(new Fields().with("id", id)
                .with("state", state.name().toLowerCase(Locale.ROOT))
                .with("startedAtMs", startedAtMs)
                .with("bytesPerSecond", bytesPerSecond)
                .withStrings("tables", tables.stream().map(UUID::toString).toList())
                .with("runner", progress.runner())
                .with("moves", progress.moveCount())
                .with("movedBytes", progress.movedBytes())
                .with("sentBytes", progress.sentBytes())
                .with("leftBytes", progress.leftBytes())
                .with("activity", progress.activity())
                .with("waitingFor", progress.waitingFor())
                .withObjects("refusals", progress.refusals().stream().map(RefusedTable::fields).toList())
                .withObjects("removed", progress.removed()
                        .stream()
                        .map(shard -> new Fields().with("shard", shard.name()).withStrings("nodes", shard.nodes()))
                        .toList()));
    }

    static RebalanceJob decode(String text) {
        Fields fields = FORMAT.decode(text, PATH);
        return new RebalanceJob(fields.string("id"), State.valueOf(fields.string("state").toUpperCase(Locale.ROOT)),
                fields.longValue("startedAtMs"), fields.longValue("bytesPerSecond"),
                fields.strings("tables").stream().map(UUID::fromString).toList(),
                new Progress(fields.string("runner"), fields.intValue("moves"), fields.longValue("movedBytes"),
                        fields.longValue("sentBytes"), fields.longValue("leftBytes"), fields.string("activity"),
                        fields.string("waitingFor"), fields.objects("refusals").stream().map(RefusedTable::of).toList(),
                        fields.objects("removed")
                                .stream()
                                .map(shard -> new RemovedShard(shard.string("shard"), shard.strings("nodes")))
                                .toList()));
    }
}
