package io.millrace.coordination.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.failure.RequestTooLargeException;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ClientConfigTest {
    private static final String KEY_STORE = "zookeeper.ssl.keyStore.location";
    private static final String SECURE = "zookeeper.client.secure";
    private static final String MAX_BUFFER = "jute.maxbuffer";

    private final Properties before = (Properties) System.getProperties().clone();

    @AfterEach
    void putBack() {
        System.setProperties(before);
    }

    @Test
    void hasNothingOfTlsWhenNoPropertyIsSet() {
        assertThat(List.of(KEY_STORE, SECURE)).allMatch(name -> System.getProperty(name) == null);
        assertThat(new ClientConfig().getProperty(KEY_STORE)).isNull();
        assertThat(new ClientConfig().getBoolean(SECURE)).isFalse();
        assertThat(new ClientConfig().isSaslClientEnabled()).isEqualTo(new ZKClientConfig().isSaslClientEnabled());
    }

    @Test
    void theBufferIsNoMatterOfTls() {
        System.setProperty(MAX_BUFFER, "12345");
        assertThat(new ClientConfig().getProperty(MAX_BUFFER)).isEqualTo("12345");
    }

    @Test
    void isZooKeepersOwnAsSoonAsOneOfItsPropertiesIsSet() {
        System.setProperty(MAX_BUFFER, "12345");
        System.setProperty(SECURE, "true");
        System.setProperty(KEY_STORE, "/keys.jks");
        System.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
        System.setProperty("zookeeper.sasl.client", "false");
        ZKClientConfig expected = new ZKClientConfig();
        ClientConfig actual = new ClientConfig();
        Set<String> names = System.getProperties().stringPropertyNames();
        assertThat(names.stream().filter(name -> expected.getProperty(name) != null)).contains(MAX_BUFFER, SECURE,
                KEY_STORE, "zookeeper.clientCnxnSocket", "zookeeper.sasl.client");
        assertThat(names).allSatisfy(
                name -> assertThat(actual.getProperty(name)).as(name).isEqualTo(expected.getProperty(name)));
    }

    @Test
    void aLargerBufferAdmitsLargerRequests() {
        List<ZnodeOp> large = List.of(new ZnodeOp.SetData("/a", "x".repeat(2_000_000), 0));
        assertThatThrownBy(() -> MultiRequest.requireFits(large, ZooKeeperConfig.of("host:1")))
                .isInstanceOf(RequestTooLargeException.class);
        System.setProperty(MAX_BUFFER, "0x400000");
        MultiRequest.requireFits(large, ZooKeeperConfig.of("host:1"));
        assertThat(ZooKeeperConfig.of("host:1").maxRequestBytes()).isLessThan(0x400000);
    }
}
