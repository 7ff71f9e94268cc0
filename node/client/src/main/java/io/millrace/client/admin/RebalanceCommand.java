package io.millrace.client.admin;

import com.google.protobuf.Message;
import io.millrace.api.rpc.proto.ListRebalancePlanRequest;
import io.millrace.api.rpc.proto.ListRebalancePlanResponse;
import io.millrace.api.rpc.proto.RebalanceState;
import io.millrace.api.rpc.proto.RebalanceStatus;
import io.millrace.api.terminal.TextTable;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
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
    private static final String CLEAR_LINE = "\r\u001B[K";

    private final AdminOptions options;
    private final Nodes nodes;
    private final PrintStream out;
    private final PrintStream err;
    private final boolean isTerminal;

    private record Look(long atNs, long doneBytes) {}

    RebalanceCommand(AdminOptions options, Nodes nodes, PrintStream out, PrintStream err, boolean isTerminal) {
        this.options = options;
        this.nodes = nodes;
        this.out = out;
        this.err = err;
        this.isTerminal = isTerminal;
    }

    /** @return the exit status */
    int run(AdminCli.Pause pause) {
        return switch (options.rebalance().verb()) {
            case PLAN -> {
                RebalanceStatus status = ask(AdminClient::rebalanceStatus);
                yield isRunning(status) ? show(status) : plan();
            }
            case START -> {
                RebalanceStatus started = ask(client -> client.startRebalance(options.rebalance().startRequest()));
                yield options.rebalance().isDetached() ? show(started) : follow(started, pause);
            }
            case STOP -> {
                show(ask(AdminClient::stopRebalance));
                yield AdminCli.DONE;
            }
            case STATUS -> show(ask(AdminClient::rebalanceStatus));
        };
    }

    static boolean isRunning(RebalanceStatus status) {
        return status.getState() == RebalanceState.REBALANCE_STATE_RUNNING;
    }

    private <T extends Message> T ask(Function<AdminClient, T> question) {
        return question.apply(nodes.first());
    }

    private int plan() {
        if (!options.isJson) {
            err.println("Asking the shards what they have. Large tables can take minutes.");
            err.flush();
        }
        ListRebalancePlanResponse plan = ask(client -> client
                .rebalancePlan(ListRebalancePlanRequest.newBuilder().setScope(options.rebalance().scope()).build()));
        print(plan, RebalanceText.plan(plan, options.rebalance().startCommand()));
        return plan.getRefusalsCount() == 0 ? AdminCli.DONE : AdminCli.REFUSED;
    }

    private int show(RebalanceStatus status) {
        print(status, RebalanceText.status(status));
        return status.getState() == RebalanceState.REBALANCE_STATE_INCOMPLETE ? AdminCli.REFUSED : AdminCli.DONE;
    }

    private void print(Message answer, List<String> lines) {
        if (options.isJson) {
            out.println(Json.document(answer, options.watch().isPresent()));
        } else {
            lines.forEach(line -> out.println(TextTable.oneLine(line)));
        }
    }

    private int follow(RebalanceStatus started, AdminCli.Pause pause) {
        if (!options.isJson) {
            out.println(
                    "The cluster is rebalancing. Ctrl-C ends only this command; 'millrace admin rebalance stop' stops the moves.");
        }
        Deque<Look> looks = new ArrayDeque<>();
        RebalanceStatus status = started;
        String activity = "";
        int failures = 0;
        for (long look = 1; isRunning(status) && pause.await(LOOK_EVERY); look++) {
            try {
                status = ask(AdminClient::rebalanceStatus);
                failures = 0;
            } catch (AdminCallException e) {
                if (++failures == MOST_FAILURES) {
                    err.println(
                            "millrace admin: the rebalance goes on; 'millrace admin rebalance start' on any node follows it again");
                    throw e;
                }
                continue;
            }
            if (!options.isJson && isRunning(status)) {
                activity = draw(status, activity, speed(looks, status), look % LINE_LOOKS == 0);
            }
        }
        if (isTerminal && !options.isJson) {
            out.print(CLEAR_LINE);
        }
        int exit = show(status);
        return status.getState() == RebalanceState.REBALANCE_STATE_DONE ? exit : AdminCli.REFUSED;
    }

    /** Activities scroll, and the bar stays below them. */
    private String draw(RebalanceStatus status, String lastActivity, double speed, boolean isLineDue) {
        String activity = TextTable.oneLine(RebalanceText.activity(status));
        if (isTerminal) {
            out.print(CLEAR_LINE);
        }
        if (!activity.equals(lastActivity)) {
            out.println(activity);
        }
        if (isTerminal) {
            out.print(RebalanceText.progress(status, speed));
        } else if (isLineDue) {
            out.println(RebalanceText.progress(status, speed));
        }
        out.flush();
        return activity;
    }

    private static double speed(Deque<Look> looks, RebalanceStatus status) {
        Look now = new Look(System.nanoTime(), status.getMovedBytes() + status.getSentBytes());
        looks.add(now);
        Look first = looks.size() > SPEED_LOOKS ? looks.remove() : looks.element();
        return (double) (now.doneBytes() - first.doneBytes()) * 1e9 / (double) Math.max(1, now.atNs() - first.atNs());
    }
}
