package io.millrace.coordination.zookeeper;

import java.nio.charset.StandardCharsets;
import org.apache.curator.RetryPolicy;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;

/** Builds Curator clients that never retry by themselves. */
final class CuratorClients {
    private static final RetryPolicy NEVER_RETRY = (_, _, _) -> false;

    private CuratorClients() {}

    /** Not started yet. */
    static CuratorFramework create(ZooKeeperConfig config) {
        int sessionTimeoutMs = Math.toIntExact(config.sessionTimeout().toMillis());
        CuratorFrameworkFactory.Builder builder = CuratorFrameworkFactory.builder()
                .connectString(config.connectString())
                .sessionTimeoutMs(sessionTimeoutMs)
                .connectionTimeoutMs(Math.toIntExact(Math.min(sessionTimeoutMs, config.operationTimeout().toMillis())))
                .retryPolicy(NEVER_RETRY)
                .zkClientConfig(
                        config.access().tls().<ClientConfig> map(SecureClientConfig::new).orElseGet(ClientConfig::new))
                .ensembleTracker(false)
                .dontUseContainerParents();
        config.access()
                .identity()
                .ifPresent(
                        identity -> builder.authorization("digest", identity.getBytes(StandardCharsets.UTF_8)));
        return builder.build();
    }
}
