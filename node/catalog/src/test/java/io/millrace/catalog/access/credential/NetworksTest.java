package io.millrace.catalog.access.credential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.syntax.UserClauses;
import io.millrace.values.error.UserException;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworksTest {
    @Test
    void withoutAnOriginNobodyMayCome() {
        assertThat(new Networks(List.of()).contains(InetAddress.getLoopbackAddress())).isFalse();
        assertThat(Networks.ALL.contains(InetAddress.getLoopbackAddress())).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"LIKE, %, true", "LIKE, 10.1.%, true", "LIKE, 10.1._.3, true", "LIKE, 10.1._, false",
        "LIKE, 1.%, false",
        "LIKE, 10.0.0.0/8, true", "LIKE, 10.1.2.4, false", "IP, 10.1.0.0/16, true", "ANY, '', true"})
    void hostsOfAStatementMatchAnAddress(UserClauses.HostKind kind, String pattern, boolean matches) {
        assertThat(
                Networks.of(List.of(new UserClauses.Host(kind, pattern))).contains(InetAddress.ofLiteral("10.1.2.3")))
                .isEqualTo(matches);
    }

    @Test
    void aPatternThatIsNoneIsNamed() {
        assertThatThrownBy(() -> Networks.of(List.of(new UserClauses.Host(UserClauses.HostKind.REGEXP, "("))))
                .isInstanceOf(UserException.class)
                .hasMessageContaining("HOST REGEXP '('");
    }
}
