package io.millrace.database.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.database.catalog.Catalogs;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the previous release cannot do with dictionaries waits until all nodes are upgraded. */
final class DictionaryLevelTest {
    private static Optional<String> lacking(String source, String layout) {
        return PreviousRelease.C662C2A9.lacks(Catalogs.parse(
                "CREATE DICTIONARY d (k String) PRIMARY KEY k SOURCE(" + source + ") LIFETIME(0) LAYOUT(" + layout
                        + ")"));
    }

    @Test
    void lookupsAreLackingInATableButNotInAView() {
        assertThat(Stream.of("ALTER TABLE t ADD COLUMN a UInt8 DEFAULT 1 + dictHas('d', b)",
                "CREATE TABLE t (a UInt8, CONSTRAINT c CHECK dictHas('d', a)) ENGINE = Log",
                "CREATE VIEW v AS SELECT dictHas('d', 1)")
                .map(text -> PreviousRelease.C662C2A9.lacks(Catalogs.parse(text)).isPresent()))
                .containsExactly(true, true, false);
    }

    @Test
    void newLayoutsAndSourcesAreLacking() {
        assertThat(lacking("CLICKHOUSE(TABLE t)", "IP_TRIE")).hasValue("the layout IP_TRIE");
        assertThat(lacking("CLICKHOUSE(TABLE t)", "COMPLEX_KEY_RANGE_HASHED")).isPresent();
        assertThat(lacking("HTTP(URL u)", "FLAT")).hasValue("the source HTTP");
        assertThat(lacking("CLICKHOUSE(INVALIDATE_QUERY q)", "FLAT")).hasValue("INVALIDATE_QUERY");
        assertThat(lacking("FILE(PATH p)", "COMPLEX_KEY_HASHED")).isEmpty();
    }
}
