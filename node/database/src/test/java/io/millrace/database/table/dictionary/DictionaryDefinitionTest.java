package io.millrace.database.table.dictionary;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.definition.CatalogCodec;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.SqlText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DictionaryDefinitionTest {
    private static List<String> golden() throws IOException {
        try (InputStream in = DictionaryDefinitionTest.class.getResourceAsStream("definitions-7.sql")) {
            return List.of(new String(in.readAllBytes(), StandardCharsets.UTF_8).split(";\n"));
        }
    }

    @Test
    void storedDefinitionsKeepTheirTextAndMeaning() throws IOException {
        List<String> types = new ArrayList<>();
        for (String text : golden()) {
            TableEntry entry = Catalogs.table(CatalogCodec.decode(CatalogCodec.encode(Catalogs.after(text))), "d");
            assertThat(SqlText.format(entry.create())).isEqualTo(text);
            types.add(new DictionaryDefinition(entry).type());
        }
        assertThat(types).containsExactly("Trie", "RangeHashed", "ComplexKeyDirect", "Cache", "Hashed", "Flat");
    }

    @Test
    void logsShowNoSecretOfAnHttpSource() throws IOException {
        assertThat(SecretText.hide(golden().getLast())).contains("NAME 'c'").doesNotContain("hush");
    }
}
