package io.millrace.server.tcp;

import io.millrace.database.session.QueryService;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.login.Authentication;
import io.millrace.server.wire.Admission;
import java.util.function.Supplier;

/** What the native ports share with the rest of the node. */
public record TcpServices(Supplier<NodeConfig> config, Authentication authentication, Admission admission,
        QueryService queries) {}
