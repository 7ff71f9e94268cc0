package io.millrace.server.tcp;

import io.millrace.server.access.Authentication;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.query.QueryService;
import io.millrace.server.wire.Admission;
import java.util.function.Supplier;

/** What the native ports share with the rest of the node. */
public record TcpServices(Supplier<NodeConfig> config, Authentication authentication, Admission admission,
        QueryService queries) {}
