package io.millrace.client.admin;

import io.millrace.api.rpc.proto.RecoverEvent;
import io.millrace.api.rpc.proto.RecoveryStatus;
import io.millrace.api.terminal.TextTable;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** {@code millrace admin recover}: shows the plan, has a node carry it out, and waits for all nodes. Used once. */
final class RecoverCommand {
    static final int NOT_READY = 3;
    static final int SOUND = 4;

    static final String HELP = """
            Rebuilds ZooKeeper from the disks of the nodes, after it was emptied, restored from an older copy, or has lost the
            znodes of a table. Start ZooKeeper and all nodes, which then are in rescue mode, and ask any one of them:

              millrace admin recover              shows the plan, and changes nothing
              millrace admin recover --apply      stops all writing, rebuilds, and waits until the nodes are ready

            Every row that a disk has is kept, and Kafka supplies the rest. Read the warnings: they name what cannot be known.
            The nodes start again by themselves. If anything fails on the way, run the same command again.

            To move to another ZooKeeper or root, change the section zookeeper on all nodes, restart them, and name the old one.
            Then everything is copied, and the old one is closed to nodes that still have the old configuration:

              millrace admin recover --apply --from zk1:2181,zk2:2181/millrace
              millrace admin recover --apply --from embedded

              --apply            carry out the plan
              --without NODE     go on without a node that does not answer. What only it has is missing, and is detached
                                 when it returns. Each shard needs one node. May be repeated
              --node HOST:PORT   the interserver port of a node whose address has changed. May be repeated
              --from OLD         HOST:PORT[,HOST:PORT...][/ROOT], /ROOT in the same ZooKeeper, or embedded
              --run N@SHARD      let the shard run ON CLUSTER statement N, if the plan does not know whether it has. May be repeated
              --skip N@SHARD     let the shard leave that statement out. May be repeated
              --allow-duplicates go on although the plan warns that rows may be there twice
              --wait SECONDS     how long to wait for the nodes to be ready (300)

            Further exit statuses: 3 ZooKeeper is rebuilt, but a node is not ready yet; 4 ZooKeeper is sound, nothing to do.
            """;

    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);

    private final AdminOptions options;
    private final AdminClient node;
    private final AdminOutput output;
    private final RecoverEvent.Builder all = RecoverEvent.newBuilder();

    RecoverCommand(AdminOptions options, AdminClient node, AdminOutput output) {
        this.options = options;
        this.node = node;
        this.output = output;
    }

    /** Returns the exit status. */
    int run(AdminCli.Pause pause) {
        call(pause);
        int status = switch (all.getOutcome()) {
            case RECOVER_OUTCOME_PLANNED -> conclude("Nothing was changed. Run it again with --apply.", AdminCli.DONE);
            case RECOVER_OUTCOME_SOUND -> conclude("ZooKeeper is sound. There is nothing to recover.", SOUND);
            case RECOVER_OUTCOME_REBUILT -> awaitNodes("ZooKeeper is rebuilt.", pause);
            case RECOVER_OUTCOME_REBUILT_BEFORE -> awaitNodes("ZooKeeper is rebuilt already.", pause);
            case RECOVER_OUTCOME_NONE, UNRECOGNIZED ->
                throw AdminCallException.unreachable("the node has not told how the recovery ended");
        };
        output.print(all.build(), List.of());
        return status;
    }

    /** The port is closed for a moment while the node adopts what an interrupted command has left. */
    private void call(AdminCli.Pause pause) {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, options.timeout);
        while (true) {
            try {
                node.recover(options.recovery(), this::tell);
                return;
            } catch (AdminCallException e) {
                if (e.kind() != AdminCallException.Kind.UNREACHABLE) {
                    throw e;
                }
                if (all.getNodesCount() > 0) {
                    output.complain("the node was lost during the recovery. Start it, and run the same command again");
                    throw e;
                }
                if (deadline.isPassed() || !pause.await(POLL)) {
                    throw e;
                }
            }
        }
    }

    private void tell(RecoverEvent event) {
        all.mergeFrom(event);
        if (event.getNodesCount() > 0) {
            TextTable table = TextTable.plain(List.of("node", "shard", "state"));
            event.getNodesList().forEach(each -> table.row(List.of(each.getName(), each.getShard(), each.getState())));
            table.lines().forEach(output::say);
            output.say("");
        }
        event.getLinesList().forEach(output::say);
        event.getWarningsList().forEach(warning -> output.say("Warning: " + warning));
        event.getStepsList().forEach(output::say);
    }

    private int awaitNodes(String outcome, AdminCli.Pause pause) {
        output.say(outcome);
        Deadline deadline = Deadline.after(Ticker.SYSTEM, options.recoveryWait);
        Deadline nextProgress = Deadline.after(Ticker.SYSTEM, PROGRESS_INTERVAL);
        Set<String> ready = new HashSet<>();
        String waiting;
        do {
            try {
                List<RecoveryStatus.Node> nodes = node.recoveryStatus().getNodesList();
                for (RecoveryStatus.Node each : nodes) {
                    if (each.getWaitsFor().isEmpty() && ready.add(each.getName())) {
                        tell(RecoverEvent.newBuilder()
                                .addAllWarnings(each.getWarningsList())
                                .addSteps("Node " + each.getName() + " is ready.")
                                .build());
                    }
                }
                waiting = nodes.stream()
                        .filter(each -> !ready.contains(each.getName()))
                        .map(each -> "node " + each.getName() + ": " + each.getWaitsFor())
                        .findFirst()
                        .orElse("");
            } catch (AdminCallException e) {
                waiting = String.valueOf(e.getMessage()); // it starts again
            }
            if (waiting.isEmpty()) {
                return conclude(
                        ready.size() == 1 ? "The cluster is ready." : "All " + ready.size() + " nodes are ready.",
                        AdminCli.DONE);
            }
            if (nextProgress.isPassed()) {
                output.say("Waiting for " + waiting);
                nextProgress = Deadline.after(Ticker.SYSTEM, PROGRESS_INTERVAL);
            }
        } while (!deadline.isPassed() && pause.await(POLL));
        output.complain("after " + options.recoveryWait.toSeconds() + " s the cluster still waits for "
                + waiting);
        return NOT_READY;
    }

    private int conclude(String line, int status) {
        output.say(line);
        return status;
    }
}
