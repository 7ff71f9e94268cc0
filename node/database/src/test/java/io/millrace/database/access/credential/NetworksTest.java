package io.millrace.database.access.credential;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class NetworksTest {
    @Test
    void withoutAnOriginNobodyMayCome() {
        assertThat(new Networks(List.of()).contains(InetAddress.getLoopbackAddress())).isFalse();
        assertThat(Networks.ALL.contains(InetAddress.getLoopbackAddress())).isTrue();
    }
}
