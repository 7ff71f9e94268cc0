package io.millrace.storage.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.storage.object.ObjectStore;
import io.millrace.storage.object.ObjectStoreContract;
import io.millrace.storage.object.ObjectWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class S3StoreIT extends ObjectStoreContract {
    private static final S3Limits SMALL = new S3Limits(10, Duration.ofMillis(100), Duration.ofSeconds(60), 5 << 20, 3);
    private static SeaweedFs server;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException, InterruptedException {
        server = new SeaweedFs(directory);
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @Override
    protected ObjectStore open(String name) {
        return open(server.url(name), SeaweedFs.SECRET);
    }

    private static ObjectStore open(String url, String secret) {
        return new S3Store(S3Address.parse(url), new S3Login.Keys(SeaweedFs.KEY, secret, ""), Optional.empty(),
                S3Options.USUAL, SMALL);
    }

    @Test
    void aWrongSecretIsToldAndNotShown() {
        try (ObjectStore wrong = open(server.url(folder), "wrong-secret")) {
            assertThatThrownBy(() -> wrong.get("a")).hasMessageContainingAll("403", "Check the keys", folder + "/a")
                    .hasMessageNotContaining("wrong-secret");
        }
    }

    @Test
    void aMissingBucketIsNotTakenForAMissingObject() {
        try (ObjectStore wrong = open(server.url(folder).replace("/backups/", "/other/"), SeaweedFs.SECRET)) {
            assertThatThrownBy(() -> wrong.get("a")).hasMessageContaining("Create the bucket");
        }
    }

    @Test
    void theUploadOfACrashedWriterIsDiscarded() {
        try (ObjectWriter crashed = store.create("a", 0)) {
            crashed.write(ByteBuffer.allocate(6 << 20));
            store.discardUnfinished("");
            assertThatThrownBy(crashed::commit).hasMessageContaining("Cannot write");
        }
        assertThat(keys("")).isEmpty();
    }
}
