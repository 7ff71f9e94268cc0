package io.millrace.coordination.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The value says who owns names in use: a change of its text needs a new version of the format. */
final class NameOwnerTest {
    @Test
    void textIsThatOfTheGoldenFile() throws IOException {
        NameOwner owner = new NameOwner("MkU3OEVBNTcwNTJENDM2Qg", List.of("redpanda.0c2f"));
        String resource = "/golden/ledger-names-v1.txt";
        try (InputStream in = NameOwnerTest.class.getResourceAsStream(resource)) {
            String file = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            assertThat(NameOwner.CODEC.text(owner)).isEqualTo(file);
            assertThat(NameOwner.CODEC.parse(file, resource)).isEqualTo(owner);
        }
    }
}
