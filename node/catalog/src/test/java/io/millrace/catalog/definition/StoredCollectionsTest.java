package io.millrace.catalog.definition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.syntax.SecretText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class StoredCollectionsTest {
    private static final String CREATE = "CREATE NAMED COLLECTION c AS `a b` = 1 NOT OVERRIDABLE, kafka.sasl_password = 'hush'";

    @Test
    void theStoredFormStays() throws IOException {
        Catalog catalog = Catalogs.after(CREATE).at(7);
        try (InputStream in = getClass().getResourceAsStream("catalog-collections.json")) {
            String golden = new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
            assertThat(new String(CatalogCodec.encode(catalog), StandardCharsets.UTF_8)).isEqualTo(golden);
            assertThat(CatalogCodec.decode(golden.getBytes(StandardCharsets.UTF_8))).isEqualTo(catalog);
        }
    }

    @Test
    void noTextHasTheValues() {
        assertThat(Catalogs.after(CREATE) + " " + Catalogs.parse(CREATE) + SecretText.hide(CREATE))
                .contains("sasl_password")
                .doesNotContain("hush");
    }
}
