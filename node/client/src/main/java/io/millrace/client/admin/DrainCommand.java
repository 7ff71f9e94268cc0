package io.millrace.client.admin;

import io.millrace.api.rpc.DrainAccess;
import io.millrace.api.rpc.proto.DrainState;
import io.millrace.api.rpc.proto.DrainStatus;
import io.millrace.api.rpc.proto.DrainStep;
import io.millrace.api.rpc.proto.ListDrainStatusRequest;
import io.millrace.api.rpc.proto.StartDrainRequest;
import io.millrace.api.rpc.proto.UndoDrainRequest;
import io.millrace.client.login.TlsOptions;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** {@code millrace admin drain}: starts or undoes the drain of one node, and follows it. Used once. */
final class DrainCommand {
    static final int TIMED_OUT = 3;
    static final int LAST_REPLICA = 4;
    private static final Duration POLL = Duration.ofMillis(100);

    private final AdminOptions options;
    private final Nodes nodes;
    private final AdminOutput output;
    /** By goal, what was printed last. */
    private final Map<String, String> told = new HashMap<>();

    DrainCommand(AdminOptions options, Nodes nodes, AdminOutput output) {
        this.nodes = nodes;
        this.options = options;
        this.output = output;
    }

    /** Of the node that runs on a data directory of this machine. */
    private static AdminClient clientFor(Path dataDirectory, Duration timeout) {
        try {
            DrainAccess access = DrainAccess.read(dataDirectory);
            // The address is this machine's own, and need not be in the certificate.
            return AdminClient.of(access.host(), access.port(), timeout,
                    Optional.of(DrainAccess.credentials(access.secret())::toBasic),
                    new TlsOptions(access.isSecure(), Optional.empty(), access.isSecure(), Optional.empty(),
                            Optional.empty()).load());
        } catch (IOException | CorruptionException e) {
            throw AdminCallException
                    .unreachable("no node runs on " + dataDirectory + ", or this user may not read its files: " + e);
        }
    }

    /** Returns the exit status. */
    int run(AdminCli.Pause pause) {
        if (options.dataDirectory().isEmpty()) {
            return follow(nodes.first(), pause);
        }
        try (AdminClient own = clientFor(options.dataDirectory().get(), options.timeout)) {
            return follow(own, pause);
        }
    }

    private int follow(AdminClient node, AdminCli.Pause pause) {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, options.drainTimeout());
        DrainStatus status = node.drain(stub -> options.isUndo ? stub.undoDrain(UndoDrainRequest.getDefaultInstance())
                : stub.startDrain(StartDrainRequest.getDefaultInstance()));
        while (status.getState() == DrainState.DRAIN_STATE_RUNNING && !deadline.isPassed() && pause.await(POLL)) {
            status = node.drain(stub -> stub.listDrainStatus(ListDrainStatusRequest.getDefaultInstance()));
            status.getStepsList().forEach(this::tell);
        }
        output.print(status, List.of());
        return conclude(status);
    }

    private void tell(DrainStep step) {
        if (!step.getWaitsFor().equals(told.put(step.getGoal(), step.getWaitsFor()))) {
            output.say(step.getWaitsFor().isEmpty() ? "Done: " + step.getGoal() : "Waiting for " + step.getWaitsFor());
        }
    }

    private int conclude(DrainStatus status) {
        String node = "Node " + status.getNode();
        if (status.getState() == DrainState.DRAIN_STATE_RUNNING) {
            output.complain(node + " is not done after " + options.drainTimeout().toSeconds()
                    + " s, and goes on"
                    + status.getStepsList()
                            .stream()
                            .filter(step -> !step.getWaitsFor().isEmpty())
                            .map(step -> ". It waits for " + step.getWaitsFor())
                            .findFirst()
                            .orElse(""));
            return TIMED_OUT;
        }
        if (options.isUndo != (status.getState() == DrainState.DRAIN_STATE_NONE)) {
            output.complain(node + " was "
                    + (options.isUndo ? "drained again" : "restarted or put back to work") + " meanwhile");
            return AdminCli.REFUSED;
        }
        if (status.getState() == DrainState.DRAIN_STATE_LAST_REPLICA) {
            output.say(status.getWarning());
            return LAST_REPLICA;
        }
        output.say(options.isUndo ? node + " is at work again." : node + " is drained. It is safe to stop it.");
        return AdminCli.DONE;
    }
}
