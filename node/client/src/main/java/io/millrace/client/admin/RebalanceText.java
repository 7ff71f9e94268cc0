package io.millrace.client.admin;

import io.millrace.api.rpc.proto.ListRebalancePlanResponse;
import io.millrace.api.rpc.proto.RebalanceRefusal;
import io.millrace.api.rpc.proto.RebalanceStatus;
import io.millrace.api.terminal.TextTable;
import io.millrace.sql.syntax.SqlText;
import java.util.ArrayList;
import java.util.List;

/** The lines that {@code millrace admin rebalance} prints. Pure. */
final class RebalanceText {
    private RebalanceText() {}

    /** @param start the command that would carry it out */
    static List<String> plan(ListRebalancePlanResponse plan, String start) {
        List<String> lines = new ArrayList<>();
        if (plan.getStepsCount() > 0) {
            TextTable steps = TextTable.plain(List.of("table", "what", "from", "to", ">size"));
            plan.getStepsList()
                    .forEach(step -> steps.row(List.of(step.getTable(), step.getWhat(),
                            Figures.text(step.getFromShard()),
                            Figures.text(step.getToShard()),
                            step.getFromShard().isEmpty() ? Figures.UNKNOWN : Figures.size(step.getSizeBytes()))));
            lines.addAll(steps.lines());
            lines.add("");
        }
        TextTable shards = TextTable.plain(List.of("shard", ">weight", ">before", ">after", ">free now"));
        plan.getShardsList()
                .forEach(shard -> shards.row(
                        List.of(shard.getName(), shard.getLeaving() ? "leaving" : Integer.toString(shard.getWeight()),
                                Figures.size(shard.getBeforeBytes()), Figures.size(shard.getAfterBytes()),
                                Figures.size(shard.getFreeBytes()))));
        lines.addAll(shards.lines());
        lines.addAll(refusals(plan.getRefusalsList()));
        lines.add("");
        plan.getWaitsList().forEach(wait -> lines.add("It would wait: " + wait));
        boolean isLeaving = plan.getShardsList().stream().anyMatch(ListRebalancePlanResponse.ShardSize::getLeaving);
        String refused = plan.getRefusalsCount() == 0 ? ""
                : " " + count(plan.getRefusalsCount(), "table") + " cannot move.";
        if (plan.getStepsCount() > 0 || isLeaving) {
            long bytes = plan.getStepsList().stream().mapToLong(ListRebalancePlanResponse.Step::getSizeBytes).sum();
            lines.add("About " + Figures.size(bytes) + " would move." + refused + " Nothing has changed yet. To begin: "
                    + start);
        } else {
            lines.add(refused.isEmpty() ? "The shards are in balance." : "Nothing would move." + refused);
        }
        return lines;
    }

    private static List<String> refusals(List<RebalanceRefusal> refusals) {
        List<String> lines = new ArrayList<>();
        for (RebalanceRefusal refusal : refusals) {
            lines.add("");
            lines.add(refusal.getTable() + " cannot move. " + refusal.getReason()
                    + (refusal.getStatementsCount() == 0 ? "." : ":"));
            refusal.getStatementsList()
                    .forEach(statement -> (statement + ";").lines().forEach(line -> lines.add("  " + line)));
        }
        return lines;
    }

    /** @param bytesPerSecond the current speed; 0 if unknown */
    static String progress(RebalanceStatus status, double bytesPerSecond) {
        return Figures.progress(status.getMovedBytes() + status.getSentBytes(), status.getLeftBytes(),
                status.getWaitingFor().isEmpty() ? bytesPerSecond : 0);
    }

    static String activity(RebalanceStatus status) {
        if (!status.getWaitingFor().isEmpty()) {
            return "Waiting: " + status.getWaitingFor();
        }
        return status.getActivity().isEmpty() ? "Waiting for a node to run it" : "Now " + status.getActivity();
    }

    static List<String> status(RebalanceStatus status) {
        String moved = Figures.size(status.getMovedBytes()) + " moved in " + count(status.getMoveCount(), "move");
        List<String> lines = new ArrayList<>(switch (status.getState()) {
            case REBALANCE_STATE_NONE, UNRECOGNIZED ->
                List.of("No rebalance has run. 'millrace admin rebalance' shows a plan.");
            case REBALANCE_STATE_RUNNING -> List.of("Running since " + Figures.time(status.getStarted()) + " UTC"
                    + (status.getRunner().isEmpty() ? "" : " on node " + status.getRunner())
                    + (status.getBytesPerSecond() == 0 ? ", without a limit."
                            : ", at up to " + Figures.size(status.getBytesPerSecond()) + " a second."),
                    progress(status, (double) status.getBytesPerSecond()), activity(status));
            case REBALANCE_STATE_STOPPED ->
                List.of("Stopped: " + moved + ". 'millrace admin rebalance start' goes on from here.");
            case REBALANCE_STATE_DONE -> List.of("Done: " + moved + ".");
            case REBALANCE_STATE_INCOMPLETE -> List.of(
                    "Incomplete: " + moved + ", but some tables cannot move. Start it again when that is put right.");
        });
        lines.addAll(refusals(status.getRefusalsList()));
        for (String shard : status.getLeavingShardsList()) {
            lines.add("");
            lines.add("Shard " + shard + " is leaving, and its nodes must keep running. To keep it after all"
                    + (RebalanceCommand.isRunning(status) ? ", stop the rebalance, then" : "")
                    + ": millrace admin rebalance start --keep " + shard);
        }
        for (RebalanceStatus.Removed removed : status.getRemovedShardsList()) {
            lines.add("");
            lines.add("Shard " + removed.getShard()
                    + " is empty and removed. You may stop its nodes, and then run on another node:");
            removed.getNodesList().forEach(node -> lines.add("  SYSTEM DROP REPLICA " + SqlText.string(node) + ";"));
        }
        return lines;
    }

    private static String count(int count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
