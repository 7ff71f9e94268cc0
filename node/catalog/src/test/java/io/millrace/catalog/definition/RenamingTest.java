package io.millrace.catalog.definition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RenamingTest {
    private static final Map<QualifiedName, QualifiedName> NAMES = Map.of(QualifiedName.of("d", "t"),
            QualifiedName.of("e", "u"), QualifiedName.of("d", "x"), QualifiedName.of("e", "x"));

    private static TableEntry entry(String statement) {
        Catalog catalog = Catalogs.after("CREATE DATABASE d", "CREATE DATABASE e", statement);
        return catalog.tables().findFirst().orElseThrow();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            VIEW d.x AS SELECT a FROM d.t JOIN d.other USING a          | VIEW e.x AS SELECT a FROM e.u JOIN d.other USING a
            VIEW d.x AS SELECT t.a, d.t.b, t.* FROM d.t                 | VIEW e.x AS SELECT t.a, t.b, t.* FROM e.u AS t
            VIEW d.x AS SELECT (SELECT 1 FROM d.t), 'd.t' IN d.t        | VIEW e.x AS SELECT (SELECT 1 FROM e.u), 'd.t' IN e.u
            VIEW d.x AS SELECT dictGet('d.t', 'a', 1), joinGet(d.t, 'a', 1) | VIEW e.x AS SELECT dictGet('e.u', 'a', 1), joinGet(e.u, 'a', 1)
            VIEW d.x AS SELECT * FROM cluster(c, d, t), remote('h', d.t) | VIEW e.x AS SELECT * FROM cluster(c, 'e', 'u'), remote('h', e.u)
            VIEW d.x AS SELECT * FROM merge('d', '^t'), d.t(a = 1)      | VIEW e.x AS SELECT * FROM merge('e', '^t'), e.u(a = 1)
            MATERIALIZED VIEW d.x REFRESH EVERY 1 DAY DEPENDS ON d.t TO d.t AS SELECT 1 \
                | MATERIALIZED VIEW e.x REFRESH EVERY 1 DAY DEPENDS ON e.u TO e.u AS SELECT 1
            TABLE d.x (a UInt8) ENGINE = Distributed('c', 'd', 't', a)  | TABLE e.x (a UInt8) ENGINE = Distributed('c', 'e', 'u', a)
            TABLE d.x (a UInt8) ENGINE = Buffer('d', 't', 1, 1, 1, 1, 1, 1, 1) | TABLE e.x (a UInt8) ENGINE = Buffer('e', 'u', 1, 1, 1, 1, 1, 1, 1)
            TABLE d.x (a UInt8) ENGINE = Merge('d', '^t')               | TABLE e.x (a UInt8) ENGINE = Merge('e', '^t')
            TABLE d.x (a UInt8 DEFAULT dictGet('d.t', 'a', 1)) ENGINE = Log | TABLE e.x (a UInt8 DEFAULT dictGet('e.u', 'a', 1)) ENGINE = Log
            DICTIONARY d.x (a UInt64) PRIMARY KEY a SOURCE(CLICKHOUSE(TABLE 't')) LAYOUT(DIRECT()) \
                | DICTIONARY e.x (a UInt64) PRIMARY KEY a SOURCE(CLICKHOUSE(TABLE 'u')) LAYOUT(DIRECT())
            DICTIONARY d.x (a UInt64) PRIMARY KEY a SOURCE(CLICKHOUSE(TABLE 'other')) LAYOUT(DIRECT()) \
                | DICTIONARY e.x (a UInt64) PRIMARY KEY a SOURCE(CLICKHOUSE(TABLE 'other' DB 'd')) LAYOUT(DIRECT())
            DICTIONARY d.x (a UInt64) PRIMARY KEY a SOURCE(CLICKHOUSE(QUERY 'SELECT a FROM d.t WHERE {condition}')) LAYOUT(DIRECT()) \
                | DICTIONARY e.x (a UInt64) PRIMARY KEY a SOURCE(CLICKHOUSE(QUERY 'SELECT a\\nFROM e.u\\nWHERE {condition}')) LAYOUT(DIRECT())
            """)
    void referencesFollow(String before, String after) {
        TableEntry renamed = new Renaming(name -> NAMES.getOrDefault(name, name), name -> name.equals("d") ? "e" : name)
                .apply(entry("CREATE " + before));
        assertThat(SqlText.format(renamed.create())).isEqualTo(SqlText.format(entry("CREATE " + after).create()));
        assertThat(renamed.columns()).isEqualTo(entry("CREATE " + after).columns());
    }
}
