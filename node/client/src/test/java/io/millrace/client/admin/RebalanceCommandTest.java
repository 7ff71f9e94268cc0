package io.millrace.client.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.rpc.proto.RebalanceStatus;
import io.millrace.api.rpc.proto.StartRebalanceRequest;
import io.millrace.api.terminal.UsageException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RebalanceCommandTest {
    @Test
    void optionsMayBeRepeated() {
        StartRebalanceRequest request = AdminOptions
                .parse("rebalance start --remove 02 --remove 03 --keep 04 --rate 20MiB/s".split(" "))
                .rebalance()
                .startRequest();
        assertThat(request.getScope().getRemoveShardsList()).containsExactly("02", "03");
        assertThat(request.getScope().getKeepShardsList()).containsExactly("04");
        assertThat(request.getBytesPerSecond()).isEqualTo(20 << 20);
        assertThat(AdminOptions.parse("rebalance", "start").rebalance().startRequest().hasBytesPerSecond()).isFalse();
        assertThat(AdminOptions.parse("rebalance --table t --table db.u".split(" ")).rebalance().startCommand())
                .isEqualTo("millrace admin rebalance start --table default.t --table db.u");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            rebalance begin              | there is no 'rebalance begin'
            rebalance --rate 1M          | for 'rebalance start' only
            rebalance start --rate fast  | not 'fast'
            rebalance stop --remove 02   | --remove, --keep and --table are for
            rebalance start --watch 1    | --watch works only
            rebalance --all              | needs no --all
            tables --table t             | for rebalance only
            """)
    void optionsWithoutEffectAreRefused(String line, String message) {
        assertThatThrownBy(() -> AdminOptions.parse(line.split(" "))).isInstanceOf(UsageException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aPlanMayTakeLongUnlessTheUserSaysOtherwise() {
        assertThat(AdminOptions.parse("rebalance").timeout).hasHours(1);
        assertThat(AdminOptions.parse("rebalance", "--timeout", "5").timeout).hasSeconds(5);
    }

    @Test
    void theBarTellsTheTimeLeftUnlessTheRebalanceWaits() {
        RebalanceStatus status = RebalanceStatus.newBuilder()
                .setMovedBytes(200)
                .setSentBytes(50)
                .setLeftBytes(750)
                .build();
        assertThat(RebalanceText.progress(status, 10))
                .isEqualTo("[#####---------------] 25 %  250 B of 1000 B, 1 min 15 s left");
        assertThat(RebalanceText.progress(status.toBuilder().setWaitingFor("a shard").build(), 10)).endsWith("1000 B");
    }
}
