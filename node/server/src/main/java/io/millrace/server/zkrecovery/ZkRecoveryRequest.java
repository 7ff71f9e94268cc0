package io.millrace.server.zkrecovery;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the operator asks for.
 *
 * @param addresses {@code host:port} of further nodes' transfer ports
 * @param leftOut   names of nodes
 * @param from      the ZooKeeper to move from, as it was written
 */
public record ZkRecoveryRequest(boolean isApplied, List<String> addresses, Set<String> leftOut, Optional<String> from,
        ZkRecoveryChoices choices) {
    public ZkRecoveryRequest {
        addresses = List.copyOf(addresses);
        leftOut = Set.copyOf(leftOut);
        for (String address : addresses) {
            if (!isAddress(address)) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS,
                        "--node is '" + address + "'; write HOST:PORT, with the node's interserver port");
            }
        }
    }

    static boolean isAddress(String text) {
        return text.matches("[^\\s,/]{1,255}:\\d{1,5}")
                && Integer.parseInt(text.substring(text.lastIndexOf(':') + 1)) <= 65_535;
    }
}
