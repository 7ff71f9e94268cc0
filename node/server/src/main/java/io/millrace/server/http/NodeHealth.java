package io.millrace.server.http;

import java.util.List;

/** What {@code /ready} and {@code /replicas_status} ask. Called on an event loop: must not block. */
public interface NodeHealth {
    /** Why queries do not see all that they should, a line for each reason; empty when they do. */
    List<String> missing();

    /** The tables whose queries fail for parts that no replica has, a line for each. Another node would not help. */
    List<String> unavailable();

    /** The replicated tables. */
    List<ReplicaDelay> replicas();
}
