package io.millrace.client.admin;

import io.millrace.api.rpc.proto.ListRebalancePlanRequest;
import io.millrace.api.rpc.proto.ListRebalancePlanResponse;
import io.millrace.api.rpc.proto.ListRebalanceStatusRequest;
import io.millrace.api.rpc.proto.RebalanceState;
import io.millrace.api.rpc.proto.RebalanceStatus;
import io.millrace.api.rpc.proto.RebalancerGrpc.RebalancerBlockingStub;
import io.millrace.api.rpc.proto.StopRebalanceRequest;
import io.millrace.api.terminal.TextTable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Function;

/** One run of {@code millrace admin rebalance}, on the caller's thread. */
final class RebalanceCommand {
    private static final Duration LOOK_EVERY = Duration.ofMillis(250);
    /** The time left is estimated from the speed over this many polls, which is one minute. */
    private static final int SPEED_LOOKS = 240;
    /** Without a terminal, the bar is printed once in this many polls. */
    private static final int LINE_LOOKS = 40;
    /** Failures in a row after which the command detaches; enough for the asked node to restart. */
    private static final int MOST_FAILURES = 240;

    private final AdminOptions options;
    private final Nodes nodes;
    private final AdminOutput output;

    private record Look(long atNs, long doneBytes) {}

    RebalanceCommand(AdminOptions options, Nodes nodes, AdminOutput output) {
        this.options = options;
        this.nodes = nodes;
        this.output = output;
    }

    /** @return the exit status */
    int run(AdminCli.Pause pause) {
        return switch (options.rebalance().verb()) {
            case PLAN -> {
                RebalanceStatus status = status();
                yield isRunning(status) ? show(status) : plan();
            }
            case START -> {
                RebalanceStatus started = ask(stub -> stub.startRebalance(options.rebalance().startRequest()));
                yield options.rebalance().isDetached() ? show(started) : follow(started, pause);
            }
            case STOP -> {
                show(ask(stub -> stub.stopRebalance(StopRebalanceRequest.getDefaultInstance())));
                yield AdminCli.DONE;
            }
            case STATUS -> show(status());
        };
    }

    static boolean isRunning(RebalanceStatus status) {
        return status.getState() == RebalanceState.REBALANCE_STATE_RUNNING;
    }

    private <T> T ask(Function<RebalancerBlockingStub, T> question) {
        return nodes.first().rebalancer(question);
    }

    private RebalanceStatus status() {
        return ask(stub -> stub.listRebalanceStatus(ListRebalanceStatusRequest.getDefaultInstance()));
    }

    private int plan() {
        output.hint("Asking the shards what they have. Large tables can take minutes.");
        ListRebalancePlanResponse plan = ask(stub -> stub.listRebalancePlan(
                ListRebalancePlanRequest.newBuilder().setScope(options.rebalance().scope()).build()));
        output.print(plan, RebalanceText.plan(plan, options.rebalance().startCommand()));
        return plan.getRefusalsCount() == 0 ? AdminCli.DONE : AdminCli.REFUSED;
    }

    private int show(RebalanceStatus status) {
        output.print(status, RebalanceText.status(status));
        return status.getState() == RebalanceState.REBALANCE_STATE_INCOMPLETE ? AdminCli.REFUSED : AdminCli.DONE;
    }

    private int follow(RebalanceStatus started, AdminCli.Pause pause) {
        output.say("The cluster is rebalancing. Ctrl-C ends only this command;"
                + " 'millrace admin rebalance stop' stops the moves.");
        Deque<Look> looks = new ArrayDeque<>();
        RebalanceStatus status = started;
        String activity = "";
        int failures = 0;
        for (long look = 1; isRunning(status) && pause.await(LOOK_EVERY); look++) {
            try {
                status = status();
                failures = 0;
            } catch (AdminCallException e) {
                if (++failures == MOST_FAILURES) {
                    output.complain(
                            "the rebalance goes on; 'millrace admin rebalance start' on any node follows it again");
                    throw e;
                }
                continue;
            }
            if (isRunning(status)) {
                activity = draw(status, activity, speed(looks, status), look % LINE_LOOKS == 0);
            }
        }
        output.clearBar();
        int exit = show(status);
        return status.getState() == RebalanceState.REBALANCE_STATE_DONE ? exit : AdminCli.REFUSED;
    }

    /** Activities scroll, and the bar stays below them. */
    private String draw(RebalanceStatus status, String lastActivity, double speed, boolean isLineDue) {
        String activity = TextTable.oneLine(RebalanceText.activity(status));
        output.clearBar();
        if (!activity.equals(lastActivity)) {
            output.say(activity);
        }
        output.drawBar(RebalanceText.progress(status, speed), isLineDue);
        return activity;
    }

    private static double speed(Deque<Look> looks, RebalanceStatus status) {
        Look now = new Look(System.nanoTime(), status.getMovedBytes() + status.getSentBytes());
        looks.add(now);
        Look first = looks.size() > SPEED_LOOKS ? looks.remove() : looks.element();
        return (double) (now.doneBytes() - first.doneBytes()) * 1e9 / (double) Math.max(1, now.atNs() - first.atNs());
    }
}
