package io.millrace.lake.iceberg;

import static io.millrace.lake.iceberg.TestLake.IDS;
import static io.millrace.lake.iceberg.TestLake.append;
import static io.millrace.lake.iceberg.TestLake.begin;
import static io.millrace.lake.iceberg.TestLake.description;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.lake.api.CatalogLogin;
import io.millrace.lake.api.LakeAppend;
import io.millrace.lake.api.LakePlace;
import io.millrace.lake.api.LakeProgress;
import io.millrace.lake.api.LakeSources;
import io.millrace.lake.api.LakeTable;
import io.millrace.storage.s3.S3Address;
import io.millrace.storage.s3.S3Encryption;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RestCatalogIT {
    private static final LakeProgress NEXT = new LakeProgress(9, "");

    private SmallCatalog catalog;
    private TestLake lake;
    private LakePlace place;
    private LakeTable table;

    @BeforeEach
    void start(@TempDir Path scratch) throws IOException {
        catalog = new SmallCatalog("s3://lake/house");
        lake = new TestLake(scratch);
        place = catalog.place(new CatalogLogin.Client("id", SmallCatalog.SECRET, "", Optional.empty()), "a", "b c");
        table = IcebergTables.create(description(place, IDS), lake);
    }

    @AfterEach
    void stop() throws IOException {
        table.close();
        catalog.close();
    }

    @Test
    void refusesAZombieWhoseRequestIsLateAndRemovesItsFilesLater() {
        try (LakeAppend zombie = begin(table, "w", 1); LakeTable successor = lake.open(place, Duration.ofHours(2))) {
            catalog.beforeCommit = () -> append(successor, "w", 1);
            assertThat(zombie.commit(NEXT)).isEqualTo(new LakeAppend.ProgressMoved());
            append(successor, "w", 2);
            successor.keepUp("w");
        }
        assertThat(lake.ids(place)).containsExactly(1L, 2L);
        assertThat(lake.keys(".parquet")).hasSize(2);
        lake.asAnotherEngine(place, foreign -> assertThat(foreign.snapshots()).hasSize(1));
    }

    /** A proxy that repeats a request gets 409 for the second, or is throttled. */
    @ParameterizedTest
    @CsvSource({"502,Unknown", "409,Committed", "429,Committed"})
    void survivesAnAnswerThatHidesACommit(int status, String outcome) {
        catalog.nextCommitStatus = status;
        try (LakeAppend append = begin(table, "w", 1)) {
            assertThat(append.commit(NEXT).getClass().getSimpleName()).isEqualTo(outcome);
        }
        table.keepUp("w");
        assertThat(table.readProgress("w")).contains(NEXT);
        assertThat(lake.ids(place)).containsExactly(1L);
    }

    @Test
    void renewsItsTokenAndTheKeysOfTheTable() {
        catalog.token = "token-2";
        catalog.tableConfig = Map.of("s3.endpoint", "http://127.0.0.1:2/", "s3.access-key-id", "vended",
                "s3.secret-access-key",
                "x", "client.region", "north");
        append(table, "w", 1);
        assertThat(lake.opened).last().isEqualTo("http://127.0.0.1:2/lake/house/a/b c/t vended north");
    }

    @Test
    void asksBeforeItGoesWhereTheCatalogSendsIt() {
        catalog.overrides = Map.of("uri", "http://localhost:" + catalog.url().getPort());
        assertThatThrownBy(() -> lake.open(place, Duration.ZERO)).hasMessage("localhost is not allowed");
    }

    @Test
    void showsNoSecret() {
        for (CatalogLogin login : List.of(new CatalogLogin.Bearer("hush"), new CatalogLogin.Bearer("hush\n"),
                new CatalogLogin.Client("id", "hush+", "", Optional.empty()))) {
            assertThatThrownBy(() -> lake.open(catalog.place(login, "a"), Duration.ZERO))
                    .isInstanceOf(UserException.class)
                    .hasMessageMatching(".*(status 401.*HIDDEN|one word).*")
                    .hasMessageNotContaining("hush");
        }
    }

    @Test
    void removesTheFilesOfACommitThatIsRefused() {
        try (LakeAppend append = begin(table, "w", 1)) {
            catalog.isRefusing = true;
            assertThatThrownBy(() -> append.commit(NEXT)).hasMessageContaining("status 403: read only");
        }
        assertThat(lake.bucket.keys()).isEmpty();
    }

    @Test
    void takesAnyPrefixAndNamesTheBucketAsTheEngineDoes() {
        catalog.overrides = Map.of("prefix", "main|our house/é");
        try (LakeTable hosted = lake.open(catalog.place(new CatalogLogin.Bearer(catalog.token),
                Optional.of(S3Address.parse("https://lake.oss-north.invalid/house")), "a", "b c"), Duration.ZERO)) {
            append(hosted, "w", 1);
        }
        assertThat(lake.opened).last().asString().startsWith("https://lake.oss-north.invalid/house/a/");
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void asksForKeysOnlyWithoutItsOwnAndTakesARefusal(boolean hasKeys, int askedCount) {
        lake.hasKeys = hasKeys;
        catalog.refusesVending = true;
        catalog.vendingCount.set(0);
        LakePlace other = catalog.place(new CatalogLogin.Bearer(catalog.token), "other");
        try (LakeTable made = IcebergTables.create(description(other, IDS), lake)) {
            append(made, "w", 1);
        }
        assertThat(catalog.vendingCount).hasValue(askedCount);
    }

    /** The library sends them so today. A newer one may not. */
    @Test
    void expiresSnapshotsAtACatalogThatTakesOneInEachUpdate() {
        catalog.removesSingleSnapshots = true;
        List.of(1, 2, 3).forEach(id -> append(table, "w", id));
        try (LakeTable later = lake.open(place, Duration.ofHours(2))) {
            later.keepUp("w");
        }
        lake.asAnotherEngine(place, foreign -> assertThat(foreign.snapshots()).hasSize(1));
    }

    @Test
    void keepsItsTokenUntilShortlyBeforeItExpiresOrTheLoginChanges() {
        lake.ticker.advance(Duration.ofMinutes(58));
        lake.open(place, Duration.ZERO).close();
        assertThat(catalog.tokenCount).hasValue(1);
        lake.ticker.advance(Duration.ofSeconds(61));
        lake.open(place, Duration.ZERO).close();
        assertThat(catalog.tokenCount).hasValue(2);
        assertThatThrownBy(() -> lake.open(
                catalog.place(new CatalogLogin.Client("id", "other", "", Optional.empty()), "a", "b c"), Duration.ZERO))
                .hasMessageContaining("get a token");
    }

    @Test
    void encryptsAsTheCatalogSays() {
        catalog.tableConfig = Map.of("s3.sse.type", "kms", "s3.sse.key", "k");
        append(table, "w", 1);
        assertThat(lake.lastEncryption.headers())
                .isEqualTo(Map.of(S3Encryption.HEADER, "aws:kms", S3Encryption.KMS_KEY_HEADER, "k"));
        catalog.tableConfig = Map.of("s3.sse.type", "custom", "s3.sse.key", "hush");
        append(table, "w", 2);
        assertThat(lake.lastEncryption.refusal().orElseThrow()).contains("s3.sse.type 'custom'").doesNotContain("hush");
    }

    @Test
    void keepsItsSourcesThroughACommitUnderWay() {
        try (LakeAppend append = begin(table, "w", 1); LakeTable other = lake.open(place, Duration.ZERO)) {
            assertThat(other.readSources()).isEqualTo(new LakeSources(false, Map.of()));
            catalog.beforeCommit = () -> other.recordSources(Map.of("a.b", "g"));
            assertThat(append.commit(NEXT)).isInstanceOf(LakeAppend.Committed.class);
        }
        assertThat(table.readSources()).isEqualTo(new LakeSources(true, Map.of("a.b", "g")));
    }
}
