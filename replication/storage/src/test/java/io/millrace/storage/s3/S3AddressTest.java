package io.millrace.storage.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.values.error.UserException;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class S3AddressTest {
    @ParameterizedTest
    @CsvSource({"https://my.b.s3.eu-west-1.amazonaws.com/x/y/, my.b.s3.eu-west-1.amazonaws.com, my.b, x/y, eu-west-1",
        "https://s3-us-gov-west-1.amazonaws.com/b, s3-us-gov-west-1.amazonaws.com, b, '', us-gov-west-1",
        "https://b.s3.dualstack.us-east-2.amazonaws.com/x, b.s3.dualstack.us-east-2.amazonaws.com, b, x, us-east-2",
        "https://bucket.vpce-1.s3.us-east-2.vpce.amazonaws.com/b/x, bucket.vpce-1.s3.us-east-2.vpce.amazonaws.com, b, x, us-east-2",
        "https://b.bucket.vpce-1.s3.us-east-2.vpce.amazonaws.com/x, b.bucket.vpce-1.s3.us-east-2.vpce.amazonaws.com, b, x, us-east-2",
        "https://my.b.storage.googleapis.com/x, my.b.storage.googleapis.com, my.b, x,",
        "https://storage.googleapis.com/b/x, storage.googleapis.com, b, x,",
        "https://b.0a1.r2.cloudflarestorage.com/x, b.0a1.r2.cloudflarestorage.com, b, x,",
        "https://b.0a1.eu.r2.cloudflarestorage.com/x, b.0a1.eu.r2.cloudflarestorage.com, b, x,",
        "https://0a1.eu.r2.cloudflarestorage.com/b/x, 0a1.eu.r2.cloudflarestorage.com, b, x,",
        "https://b.nyc3.digitaloceanspaces.com/x, b.nyc3.digitaloceanspaces.com, b, x,",
        "https://nyc3.digitaloceanspaces.com/b/x, nyc3.digitaloceanspaces.com, b, x,",
        "https://b--x-s3.s3express-usw2-az1.us-west-2.amazonaws.com/x, b--x-s3.s3express-usw2-az1.us-west-2.amazonaws.com, b--x-s3, x, us-west-2",
        "http://minio.s3.svc.cluster.local:9000/b/x, minio.s3.svc.cluster.local, b, x,",
        "http://minio.s3-system.svc/b/x, minio.s3-system.svc, b, x,",
        "s3://b/x, b.s3.amazonaws.com, b, x,", "http://store:9000/b/a%20b c, store, b, a b c,"})
    void readsTheUsualForms(String url, String host, String bucket, String folder, String region) {
        S3Address address = S3Address.parse(url);
        assertThat(address)
                .extracting(S3Address::host, S3Address::bucket, S3Address::folder, each -> each.region().orElse(null))
                .containsExactly(host, bucket, folder, region);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "bucket/x", "ftp://h/b", "http://h", "http://u:secret@h/b", "http://h/b?sign=secret",
        "http://h/b/../c",
        "http://h/b/%2E%2E/c"})
    void refusesOthersWithoutShowingSecrets(String url) {
        assertThatThrownBy(() -> S3Address.parse(url)).isInstanceOf(UserException.class)
                .hasMessageNotContaining("secret");
    }

    @Test
    void readsItsOwnUrlOfAnyFolder() {
        Random random = new Random(1);
        for (int i = 0; i < 2000; i++) {
            String folder = random.ints(8, 0, 170)
                    .mapToObj(at -> at < 32 || "/\\".indexOf(at) >= 0 ? "é" : Character.toString(at))
                    .collect(Collectors.joining());
            S3Address address = S3Address.parse(i % 2 == 0 ? "s3://b" : "http://h:1/b").withFolder("x/" + folder);
            assertThat(S3Address.parse(address.url())).isEqualTo(address);
        }
    }

    @Test
    void containsOnlyWholeSteps() {
        S3Address allowed = S3Address.parse("http://h/b/team");
        assertThat(allowed.contains(S3Address.parse("http://h/b/team/x"))).isTrue();
        assertThat(allowed.contains(S3Address.parse("http://h/b/team2"))).isFalse();
        assertThat(allowed.contains(S3Address.parse("http://h:81/b/team"))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0, 200000000000", "1000000000000, 1000000000000", "100000000000, 900000000000"})
    void anUploadStaysWithinTheLimitsOfS3(long expectedBytes, long bytes) {
        int pieces = 0;
        for (long sent = 0; sent < bytes; pieces++) {
            int piece = S3Limits.USUAL.nextPieceBytes(expectedBytes, sent);
            assertThat(piece).isGreaterThanOrEqualTo(5 << 20);
            sent += piece;
        }
        assertThat(pieces).isLessThanOrEqualTo(10_000);
    }

    @ParameterizedTest
    @CsvSource({"http://minio.s3.invalid/b/x, PATH, b, x", "http://lake.store.invalid:1/b/x, VIRTUAL_HOSTED, lake, b/x",
        "https://my.b.s3.amazonaws.com/x, VIRTUAL_HOSTED, my.b, x", "s3://b/x, PATH, b, x"})
    void aStyleOverridesTheHost(String url, S3UriStyle style, String bucket, String folder) {
        S3Address address = S3Address.parse(url, style);
        assertThat(address).extracting(S3Address::style, S3Address::bucket, S3Address::folder)
                .containsExactly(style, bucket, folder);
        assertThat(S3Address.parseBucket(address.withFolder("").url())).isEqualTo(address.withFolder(""));
    }

    @ParameterizedTest
    @CsvSource({"0, 40000000000", "100000000000, 110000000000"})
    void piecesAreEqualAlsoBeyondTheExpectedSize(long expectedBytes, long sentBytes) {
        assertThat(S3Limits.USUAL.nextPieceBytes(expectedBytes, sentBytes))
                .isEqualTo(S3Limits.USUAL.nextPieceBytes(expectedBytes, 0));
        assertThat(S3Limits.USUAL.withStrictPieces(6 << 20).nextPieceBytes(expectedBytes, 10 * sentBytes))
                .isEqualTo(6 << 20);
    }
}
