package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.configfile.ConfigFiles;
import io.millrace.api.configfile.ConfigNode;
import io.millrace.storage.cold.CacheSpace;
import io.millrace.storage.tier.PolicyDisk;
import io.millrace.storage.tier.PolicyVolume;
import io.millrace.storage.tier.StoragePolicies;
import io.millrace.storage.tier.StoragePolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ColdSectionTest {
    private static final String S3 = "s3: {type: s3, endpoint: 'http://127.0.0.1:1/b/', no_sign_request: 1}";

    @Test
    void readsAConfigurationOfClickHouse(@TempDir Path directory) throws IOException {
        ConfigNode root = ConfigFiles.load(Files.writeString(directory.resolve("config.xml"), """
                <clickhouse>
                  <path>/data</path>
                  <macros><env>prod</env><replica>r1</replica></macros>
                  <merge_tree><storage_policy>tiers</storage_policy></merge_tree>
                  <storage_configuration>
                    <max_move_bytes_per_second>50M</max_move_bytes_per_second>
                    <disks>
                      <cached><type>cache</type><disk>s3</disk><path>one/</path><max_size>10Gi</max_size></cached>
                      <s3>
                        <type>object_storage</type><object_storage_type>s3</object_storage_type>
                        <endpoint>http://127.0.0.1:1/b/{env}/{replica}/</endpoint>
                        <access_key_id>id</access_key_id><secret_access_key>hush</secret_access_key>
                        <metadata_path>/var/lib/clickhouse/disks/s3/</metadata_path>
                      </s3>
                    </disks>
                    <policies><tiers>
                      <volumes>
                        <cold><disk>cached</disk><prefer_not_to_merge>true</prefer_not_to_merge></cold>
                        <hot>
                          <disk>default</disk><volume_priority>1</volume_priority>
                          <max_data_part_size_bytes>1000</max_data_part_size_bytes>
                          <perform_ttl_move_on_insert>1</perform_ttl_move_on_insert>
                        </hot>
                      </volumes>
                    </tiers></policies>
                  </storage_configuration>
                </clickhouse>"""));
        ColdSection cold = NodeConfigParser.parse(root).cold();
        assertThat(cold.buckets().get("s3").address().url()).isEqualTo("http://127.0.0.1:1/b/prod/all");
        assertThat(cold.caches()).isEqualTo(
                Map.of("s3", new CacheSpace(Path.of("/data/caches/one/millrace-s3").toAbsolutePath(), 10L << 30)));
        assertThat(cold.policies().policies().values()).containsExactly(new StoragePolicy("tiers",
                List.of(new PolicyVolume("hot", List.of(PolicyDisk.DEFAULT), 1000, false),
                        new PolicyVolume("cold", List.of(new PolicyDisk("cached", Optional.of("s3"))), 0, true)),
                0.1));
        assertThat(cold.policies().defaultName()).isEqualTo("tiers");
        assertThat(cold.policies().maxBytesPerSecond()).isEqualTo(50_000_000);
        assertThat(cold.toString()).doesNotContain("hush");
        assertThat(ConfigKeys.withoutEffect(root)).containsExactly("storage_configuration.disks.s3.metadata_path",
                "storage_configuration.policies.tiers.volumes.hot.perform_ttl_move_on_insert");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            x: {type: encrypted, disk: s3}                       | volumes: {v: {disk: [s3, x]}} | its disk x of type encrypted
            x: {type: cache, disk: x, max_size: 1}               | volumes: {v: {disk: x}}       | its disk x of type cache
            x: {type: cache, disk: s3, max_size: lots}           | volumes: {v: {disk: x}}       | max_size is 'lots'
            x: {type: s3, endpoint: 'http://u:hush@127.0.0.1/b'} | volumes: {v: {disk: x}}       | is not a URL of S3
            x: {type: s3, secret_access_key: hush}               | volumes: {v: {disk: x}}       | or neither
            x: {type: s3, endpoint: 's3://b', server_side_encryption_customer_key_base64: hush} | volumes: {v: {disk: x}} | encryption
            x: {path: /mnt}                                      | volumes: {v: {disk: y}}       | its disk y is not defined
            x: {path: /mnt}                                      | volumes: {v: {size: 1}}       | its volume v has no disk
            x: {path: /mnt}                                      | move_factor: 0.5              | it has no volumes
            x: {path: /mnt}                    | move_factor: 1.5, volumes: {v: {disk: s3}}      | move_factor is '1.5'
            """)
    void aPolicyThatCannotBeFollowedIsLeftOutAndReported(String disk, String policy, String reason) {
        ConfigNode root = ConfigFiles.ofYaml(
                "storage_configuration: {disks: {" + S3 + ", " + disk + "}, policies: {p: {" + policy + "}}}");
        assertThat(NodeConfigParser.parse(root).cold().policies().policies()).isEmpty();
        assertThat(String.join("\n", ConfigKeys.withoutEffect(root)))
                .contains("storage_configuration.policies.p (", reason)
                .doesNotContain("hush");
    }

    @Test
    void aWrongLimitIsReportedAndTheUsualOneHolds() {
        ConfigNode root = ConfigFiles.ofYaml("storage_configuration: {move_quiet_seconds: -1}");
        assertThat(ColdSection.parse(root).policies()).isEqualTo(StoragePolicies.NONE);
        assertThat(ConfigKeys.withoutEffect(root)).singleElement().asString().contains("move_quiet_seconds", "'-1'");
    }
}
