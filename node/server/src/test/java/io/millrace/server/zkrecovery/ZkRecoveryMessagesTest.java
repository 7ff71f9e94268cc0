package io.millrace.server.zkrecovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.codec.Codec;
import io.millrace.coordination.zookeeper.ZooKeeperConfig;
import io.millrace.storage.journal.DiskReport;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.part.GoldenFile;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ZkRecoveryMessagesTest {
    private static final ZooKeeperConfig NEXT = ZooKeeperConfig.of("next:2181");

    @Test
    void theMessagesKeepTheirBytes() throws IOException {
        ZkRecoveryCall ask = new ZkRecoveryCall(ZkRecoveryCall.Kind.PROBE, "/probe-1");
        NodeReport report = new NodeReport("a", "disk", Map.of("shard", "01", "replica", "a"), "old", List.of("older"),
                "it was emptied", "b",
                "ZooKeeper at zk:2181", Map.of("uuid", "group"), 7, "{}");
        NodeProgress progress = new NodeProgress("a", "parts", List.of("detached"));

        Codec<ZkRecoveryCall> questions = ZkRecoveryCall.SERVICE.questions();
        ByteWriter all = new ByteWriter(0);
        all.sized(questions.encode(ask));
        assertThat(questions.decode(questions.encode(ask))).isEqualTo(ask);
        for (MemberAnswer answer : List.of(report, progress, new MemberAnswer.Text("b"),
                new MemberAnswer.Disk(
                        new DiskReport("a", "disk", List.of(), List.of(), new TreeMap<>(), Optional.empty())))) {
            all.sized(MemberAnswer.CODEC.encode(answer));
            assertThat(MemberAnswer.CODEC.decode(MemberAnswer.CODEC.encode(answer))).isEqualTo(answer);
        }
        GoldenFile.check("recovery-messages-2.bin", all.copyBytes());
    }

    @ParameterizedTest
    @CsvSource(delimiter = ' ', value = {"a:1 a:1 /millrace", "a:1,[::1]:2/x/y a:1,[::1]:2 /x/y", "/x next:2181 /x"})
    void whatFromDoesNotSayIsAsInTheNewZooKeeper(String given, String servers, String root) {
        ZooKeeperConfig former = FormerZooKeeper.parse(given, NEXT);

        assertThat(former.connectString()).isEqualTo(servers);
        assertThat(former.basePath()).isEqualTo(root);
    }

    @ParameterizedTest
    @ValueSource(strings = {"zk", "zk:", "zk:1,", "zk:1/", "/", "zk:1//x", "zk :1", "zk:99999"})
    void wrongAddressesAreNamed(String given) {
        assertThatThrownBy(() -> FormerZooKeeper.parse(given, NEXT)).hasMessageContaining("--from is '" + given);
        assertThatThrownBy(() -> new ZkRecoveryRequest(true, List.of(given), Set.of(), Optional.empty(),
                ZkRecoveryChoices.NONE))
                .hasMessageContaining("--node is '" + given);
    }
}
