package io.millrace.coordination.zookeeper;

import java.time.Duration;

/**
 * How to reach ZooKeeper.
 *
 * @param connectString    {@code host:port,host:port}, without a path
 * @param basePath         everything of the cluster lives below it; starts with '/', no '/' at its end
 * @param sessionTimeout   as asked of the server, which may change it to its own limits
 * @param operationTimeout how long a read is tried, and how long a write waits for a connection before it is sent
 * @param access           who this process is there, and who may use what it makes
 * @param maxRequestBytes  the servers' {@code jute.maxbuffer}, less what a request needs around it
 */
public record ZooKeeperConfig(String connectString, String basePath, Duration sessionTimeout,
        Duration operationTimeout, ZooKeeperAccess access, int maxRequestBytes) {
    /** Where a cluster lives if nothing else is said. */
    public static final String DEFAULT_BASE_PATH = "/millrace";

    /** ZooKeeper's default of {@code jute.maxbuffer}. */
    private static final int DEFAULT_BUFFER_BYTES = 0xfffff;
    private static final long DEFAULT_MAX_REQUEST_BYTES = 1_000_000;

    public ZooKeeperConfig {
        if (connectString.isBlank() || connectString.contains("/")) {
            throw new IllegalArgumentException("the connect string lists host:port, separated by commas, and no path: '"
                    + connectString + "'");
        }
        if (!basePath.startsWith("/") || basePath.length() < 2 || basePath.endsWith("/") || basePath.contains("//")) {
            throw new IllegalArgumentException(
                    "the base path starts with '/', is not empty and does not end with '/': '" + basePath + "'");
        }
        if (sessionTimeout.toMillis() < 1 || operationTimeout.toMillis() < 1 || maxRequestBytes < 1) {
            throw new IllegalArgumentException("sessionTimeout=" + sessionTimeout + " operationTimeout="
                    + operationTimeout + " maxRequestBytes=" + maxRequestBytes);
        }
    }

    /** Default timeouts and base path, for everyone. The system property {@code jute.maxbuffer} raises the limit of requests. */
    public static ZooKeeperConfig of(String connectString) {
        int bufferBytes = Math.max(DEFAULT_BUFFER_BYTES, Integer.getInteger("jute.maxbuffer", 0));
        return new ZooKeeperConfig(connectString, DEFAULT_BASE_PATH, Duration.ofSeconds(15), Duration.ofSeconds(10),
                ZooKeeperAccess.OPEN, (int) (bufferBytes * DEFAULT_MAX_REQUEST_BYTES / DEFAULT_BUFFER_BYTES));
    }

    /** This configuration with another base path. */
    public ZooKeeperConfig withBasePath(String path) {
        return new ZooKeeperConfig(connectString, path, sessionTimeout, operationTimeout, access, maxRequestBytes);
    }

    /** This configuration with other timeouts. */
    public ZooKeeperConfig withTimeouts(Duration session, Duration operation) {
        return new ZooKeeperConfig(connectString, basePath, session, operation, access, maxRequestBytes);
    }

    /** This configuration with another access. */
    public ZooKeeperConfig withAccess(ZooKeeperAccess other) {
        return new ZooKeeperConfig(connectString, basePath, sessionTimeout, operationTimeout, other, maxRequestBytes);
    }
}
