package io.millrace.coordination.ensemble;

import java.util.List;

/** What became of the question to another server whether it is empty. */
sealed interface PeerAnswer {
    int serverId();

    /** The server has proved that it knows the secret, and has said what it has. */
    record Given(int serverId, boolean isEmpty, boolean isNodeNew) implements PeerAnswer {}

    /** The server was not reached, or one side has refused the other. */
    record Withheld(int serverId, String why) implements PeerAnswer {}

    /** Whether the server that has these answers from all the others may become a founder. */
    static boolean areAllEmpty(List<PeerAnswer> answers) {
        return answers.stream().allMatch(answer -> answer instanceof Given given && given.isEmpty());
    }

    /** Tells the operator what a server outside a quorum waits for. */
    static String describeWait(boolean hasVote, List<PeerAnswer> answers, List<String> servers) {
        boolean hasPeerData = answers.stream().anyMatch(answer -> answer instanceof Given given && !given.isEmpty());
        String need = hasVote ? "it waits for a majority of the servers, in which an emptied one does not count"
                : hasPeerData ? "it is empty, and votes only when it has caught up with a quorum of the others"
                        : "it is empty, and a new ensemble forms only when all servers answer";
        StringBuilder text = new StringBuilder(need);
        for (PeerAnswer answer : answers) {
            text.append("; ").append(servers.get(answer.serverId() - 1)).append(switch (answer) {
                case Given given -> given.isEmpty() ? " is empty" : " has data";
                case Withheld withheld -> " does not answer (" + withheld.why() + ")";
            });
        }
        return text.toString();
    }
}
