package io.millrace.client.admin;

import com.google.protobuf.Message;
import java.util.List;

/**
 * What came back from the nodes that were asked.
 *
 * @param answers in the order of the nodes' names
 */
record Round<T extends Message>(List<T> answers, List<Failure> failures) {
    Round {
        answers = List.copyOf(answers);
        failures = List.copyOf(failures);
    }

    /**
     * A node that gave no answer.
     *
     * @param address empty when it has none
     * @param isAlive false for a node that is known to be stopped
     */
    record Failure(String node, String address, String error, AdminCallException.Kind kind, boolean isAlive) {}

    /** The exit status: the worst. A stopped node is named, but the command has done all that it can. */
    int status() {
        return failures.stream()
                .filter(Failure::isAlive)
                .mapToInt(failure -> failure.kind().exitStatus)
                .max()
                .orElse(AdminCli.DONE);
    }
}
