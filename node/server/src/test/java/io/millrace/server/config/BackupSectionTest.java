package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.configfile.ConfigNode;
import io.millrace.backup.format.BackupLink;
import io.millrace.backup.place.BackupConfig;
import io.millrace.backup.place.BackupPlace;
import io.millrace.backup.place.BackupPlaces;
import io.millrace.database.table.definition.S3Endpoint;
import io.millrace.database.table.definition.S3Endpoints;
import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.s3.S3Address;
import io.millrace.storage.s3.S3Encryption;
import io.millrace.storage.s3.S3UriStyle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** From the configuration to the place that a statement gets. No request is sent. */
final class BackupSectionTest {
    @TempDir
    Path data;

    /** @param keys such as {@code a.b=text} */
    private ConfigNode root(String... keys) {
        return Stream.concat(Stream.of("path=" + data), Stream.of(keys)).map(key -> {
            String[] pair = key.split("=", 2);
            ConfigNode node = null;
            for (String step : List.of(("clickhouse." + pair[0]).split("\\.")).reversed()) {
                node = node == null ? new ConfigNode(step, pair[1], List.of())
                        : new ConfigNode(step, "", List.of(node));
            }
            return node;
        }).reduce(ConfigNode::mergedWith).orElseThrow();
    }

    private BackupPlaces places(String... keys) {
        return new BackupPlaces(BackupSection.parse(root(keys))::config);
    }

    private static String location(BackupPlaces places, String engine, String... arguments) {
        try (ObjectStore store = places.open(places.resolve(engine, List.of(arguments)))) {
            return store.location();
        }
    }

    @Test
    void filesStayBelowTheAllowedPath() throws IOException {
        Path allowed = Files.createDirectory(data.resolve("backups")).toRealPath();
        Files.createSymbolicLink(allowed.resolve("link"), data);
        assertThat(location(places(), "File", "a/./b/")).isEqualTo(allowed + "/a/b");
        assertThat(location(places(), "File", allowed + "/a")).isEqualTo(allowed + "/a");
        for (String path : List.of("../store", data + "/store", allowed + "2", "link/store")) {
            assertThatThrownBy(() -> location(places(), "File", path))
                    .hasMessageContaining("outside backups.allowed_path");
        }
    }

    @Test
    void aNameThatNoIncrementCouldFindIsRefused() {
        for (String path : List.of("a\\b", "a\nb/c")) {
            assertThatThrownBy(() -> places().resolve("File", List.of(path))).hasMessageContaining("backslash");
        }
    }

    @Test
    void aBackupLeavesTheRoomThatNewRowsNeed() {
        BackupPlaces places = places(StorageSection.KEEP_FREE + "=" + data.toFile().getTotalSpace());
        BackupPlace place = places.resolve("File", List.of("not/there/yet"));
        assertThatThrownBy(() -> places.requireRoom(place, 1)).hasMessageContaining("must stay free");
        places.requireRoom(place, 0);
        places.requireRoom(places.resolve("S3", List.of("http://127.0.0.1:1/b", "k", "s")), Long.MAX_VALUE);
    }

    @Test
    void onlyAllowedDisksAreUsedAndAWrongOneFailsAtItsUse() {
        String disk = "storage_configuration.disks.b.";
        assertThatThrownBy(() -> location(places(disk + "path=nfs"), "Disk", "b", "1"))
                .hasMessageContaining("allowed_disk");
        BackupPlaces places = places(disk + "path=nfs", "backups.allowed_disk=b");
        assertThat(location(places, "Disk", "b", "1")).endsWith("/nfs/1");
        assertThatThrownBy(() -> location(places, "Disk", "b", "../1")).hasMessageContaining("outside the disk");
        assertThat(
                location(places(disk + "type=s3", disk + "endpoint=http://127.0.0.1:1/b/x/", disk + "no_sign_request=1",
                        "backups.allowed_disk=b"), "Disk", "b", "1"))
                .isEqualTo("http://127.0.0.1:1/b/x/1");
        assertThatThrownBy(() -> location(places(disk + "type=hdfs", "backups.allowed_disk=b"), "Disk", "b", "1"))
                .hasMessageContaining("its type is 'hdfs'");
    }

    @Test
    void theNodesCredentialsGoOnlyToItsOwnEndpoints() {
        BackupConfig config = BackupSection.parse(root("s3.own.endpoint=http://127.0.0.1:1/b/own",
                "remote_url_allow_hosts.host=127.0.0.1:2")).config();
        BackupPlaces places = new BackupPlaces(() -> config);
        assertThat(places.resolve("S3", List.of("http://127.0.0.1:1/b/own/1")).isShared()).isTrue();
        assertThat(
                Stream.of("1/b/own/1", "2/b", "1/b/other")
                        .map(url -> config.s3().isConfigured(S3Address.parse("http://127.0.0.1:" + url))))
                .containsExactly(true, true, false);
        assertThatThrownBy(() -> places.resolve("S3", List.of("http://127.0.0.1:2/b/own")))
                .hasMessageContaining("own credentials");
        assertThatThrownBy(() -> places.resolve("S3", List.of("http://127.0.0.1:3/b", "k", "s")))
                .hasMessageContaining("remote_url_allow_hosts");
    }

    @Test
    void aPlaceIsFoundByItsTextAndLendsItsKeysOnlyToItsEndpoint() {
        BackupPlaces places = places();
        BackupPlace place = places.resolve("S3", List.of("http://127.0.0.1:1/b/it's/", "k", "secret"));
        assertThat(place).hasToString("S3('http://127.0.0.1:1/b/it\\'s')")
                .isEqualTo(afterMessage(place));
        assertThat(places.find(place.child("2").text(), place).parent()).hasValue(place);
        assertThatThrownBy(() -> places.find("S3('http://127.0.0.1:2/b')", place))
                .hasMessageContaining("own credentials");
    }

    private static BackupPlace afterMessage(BackupPlace place) {
        return BackupPlace.IN_MESSAGES.toStored().andThen(BackupPlace.IN_MESSAGES.fromStored()).apply(place);
    }

    @Test
    void aLinkGetsTheKeysOfACollectionOnlyBelowItsUrl() {
        BackupPlaces places = places();
        BackupPlace team = afterMessage(places.resolve("S3", List.of("http://127.0.0.1:1/b/team", "k", "secret"))
                .withKeysBelow("http://127.0.0.1:1/b/team/"));
        BiFunction<BackupPlace, String, BackupPlace> follow = (from, where) -> new BackupLink("0".repeat(32), where)
                .follow(from, places, from);

        BackupPlace base = follow.apply(team.child("1"), "S3('http://127.0.0.1:1/b/team/old/0')");
        assertThat(base.credentials()).containsExactly("k", "secret");
        assertThat(follow.apply(base, "../1").credentials()).containsExactly("k", "secret");
        assertThat(follow.apply(team, "../others").credentials()).isEmpty();
        assertThatThrownBy(() -> follow.apply(base, "S3('http://127.0.0.1:1/b/others/0')"))
                .hasMessageContaining("own credentials");
    }

    @Test
    void otherKeysAreReportedAsBefore() {
        assertThat(ConfigKeys.withoutEffect(
                root("backups.allowed_path=x", "backups.allow_concurrent_backups=1", "s3.own.endpoint=?")))
                .containsExactly("backups.allow_concurrent_backups", "s3");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            server_side_encryption=AES256                      | {=AES256}
            header=X-Amz-Server-Side-Encryption: AES256        | {=AES256}
            server_side_encryption_kms_key_id=k                | {=aws:kms, -aws-kms-key-id=k}
            server_side_encryption_kms_key_id=                 | {=aws:kms}
            server_side_encryption_kms_bucket_key_enabled=1    | {=aws:kms, -bucket-key-enabled=true}
            server_side_encryption=rot13                       | server_side_encryption 'rot13'
            server_side_encryption_customer_key_base64=hush    | server_side_encryption_customer_key_base64 is not supported
            header=x-amz-server-side-encryption-customer-key:hush | x-amz-server-side-encryption-customer-key is not supported
            """)
    void encryptionIsFollowedOrRefusedWhereverItIsAskedFor(String key, String expected) {
        String disk = "storage_configuration.disks.b.";
        String url = "http://127.0.0.1:1/b";
        BackupSection section = BackupSection
                .parse(root("s3." + key, "s3.own.endpoint=" + url, disk + "type=s3", disk + "endpoint=" + url,
                        disk + key, "backups.allowed_disk=b"));
        S3Endpoints s3 = section.config().s3();
        for (S3Endpoint at : List.of(((BackupConfig.S3Disk) section.config().disks().get("b")).at(),
                s3.resolve(S3Address.parse(url), List.of()),
                s3.resolve(S3Address.parse(url + "2"), List.of("k", "s")))) {
            S3Encryption encryption = at.options().encryption();
            assertThat(encryption.refusal()
                    .orElse(new TreeMap<>(encryption.headers()).toString().replace(S3Encryption.HEADER, "")))
                    .contains(expected)
                    .doesNotContain("hush");
        }
    }

    @Test
    void theStyleOfAnEndpointOrAStatementSaysWhereTheBucketIs() {
        BackupPlaces places = places("s3.a.endpoint=http://minio.s3.invalid/b/own", "s3.a.uri_style=path",
                "s3.b.endpoint=http://lake.store.invalid", "s3.b.uri_style=virtual_hosted");
        assertThat(places.resolve("S3", List.of("http://minio.s3.invalid/b/own/1")).path()).isEqualTo("own/1");
        assertThat(places.resolve("S3", List.of("http://lake.store.invalid/1")).path()).isEqualTo("1");
        BackupPlace asked = places.resolve("S3", List.of("http://other.store.invalid/2", "k", "s"),
                S3UriStyle.VIRTUAL_HOSTED);
        assertThat(places.find(asked.text(), asked)).isEqualTo(asked);
        assertThat(asked.path()).isEqualTo("2");
    }
}
