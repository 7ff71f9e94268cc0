package io.millrace.clustertests.series;

import io.millrace.clustertests.fault.FailpointClient;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Stops the threads of nodes at a failpoint. */
public final class HeldSteps {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private HeldSteps() {}

    /** Makes the nodes stand still whenever they reach the step. */
    public static void hold(List<Node> nodes, String step) {
        for (Node node : nodes) {
            try (FailpointClient client = new FailpointClient(node.ports().rpc())) {
                client.arm(step + "=pause:" + TIMEOUT.toMillis() + "@every");
            }
        }
    }

    /** Waits until a thread stands still at the step, and returns its node. */
    public static Node awaitHeld(List<Node> nodes, String step) throws InterruptedException {
        List<Node> held = new ArrayList<>();
        Await.until("one of " + nodes + " reaches " + step, TIMEOUT, () -> {
            for (Node node : nodes) {
                try (FailpointClient client = new FailpointClient(node.ports().rpc())) {
                    if (client.state(step).held() > 0) {
                        return held.add(node);
                    }
                }
            }
            return false;
        });
        return held.getFirst();
    }

    /** Lets all that stand still there go on. */
    public static void release(List<Node> nodes, String step) {
        for (Node node : nodes) {
            if (node.process().isAlive()) {
                try (FailpointClient client = new FailpointClient(node.ports().rpc())) {
                    client.disarm(step);
                }
            }
        }
    }
}
