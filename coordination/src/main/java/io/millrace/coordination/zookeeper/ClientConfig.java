package io.millrace.coordination.zookeeper;

import org.apache.zookeeper.client.ZKClientConfig;

/**
 * ZooKeeper's settings of this process, which are system properties. ZooKeeper's own class looks for those of TLS by means of classes
 * that first make the JDK's default TLS context, certificates and all: fifty milliseconds of each start. Where no property of
 * ZooKeeper's is set, there is nothing to find.
 * <p>
 * A server answers with as much as there is, but the client breaks its connection at an answer of 1 MB, which is the names of 58,000
 * children. Normally nothing here lists that many, but the exceptions, such as removing a table whose log was never truncated, must
 * succeed.
 * <p>
 * The client does not send its watches again when it reconnects. Older versions of ClickHouse Keeper do not know that request and close
 * the connection, so the client would reconnect for ever. {@link Watches} sets them all again anyway.
 */
class ClientConfig extends ZKClientConfig {
    private static final String OWN_PROPERTIES = "zookeeper.";
    private static final String MAX_ANSWER_BYTES = String.valueOf(64 << 20);

    @Override
    protected void handleBackwardCompatibility() {
        if (System.getProperties().stringPropertyNames().stream().anyMatch(name -> name.startsWith(OWN_PROPERTIES))) {
            super.handleBackwardCompatibility();
        } else {
            setProperty(JUTE_MAXBUFFER, System.getProperty(JUTE_MAXBUFFER));
            setProperty(JGSS_NATIVE, System.getProperty(JGSS_NATIVE));
        }
        setProperty(DISABLE_AUTO_WATCH_RESET, "true");
        if (getProperty(JUTE_MAXBUFFER) == null) {
            setProperty(JUTE_MAXBUFFER, MAX_ANSWER_BYTES);
        }
    }
}
