package io.millrace.storage.transfer;

import io.millrace.storage.call.NodeCalls;
import java.security.MessageDigest;
import java.util.Optional;

/**
 * Accepts calls at a transfer port.
 *
 * @param instanceId of this process. A caller must name it, so a call never reaches another node that has got the address since. The port
 *                   does not reveal it, so reaching the port is not enough even where there is no secret
 * @param rescue     for callers that cannot know it
 */
public record CallAcceptor(String instanceId, NodeCalls calls, Optional<RescueAcceptor> rescue) {
    boolean opensFor(byte[] shownInstanceId) {
        return MessageDigest.isEqual(shownInstanceId, Frames.utf8(instanceId));
    }
}
