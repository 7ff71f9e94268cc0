package io.millrace.folders.applied;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogMachine;
import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.ObjectName;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class AppliedTest {
    private static Definition definitionOf(String password) {
        Catalog catalog = Catalog.EMPTY;
        for (String statement : List.of(
                """
                CREATE TABLE default.t UUID '00000000-0000-0000-0000-000000000001' (a UInt32 DEFAULT 1 COMMENT 'c' CODEC(ZSTD), d Date, INDEX i a TYPE minmax, CONSTRAINT c CHECK a > 0)
                ENGINE = ReplacingMergeTree(a) PARTITION BY toYYYYMM(d) ORDER BY (a, d) TTL d + INTERVAL 1 DAY SETTINGS index_granularity = 1024""",
                "CREATE TABLE default.q UUID '00000000-0000-0000-0000-000000000002' (a UInt32) ENGINE = Kafka('b:1', 't', 'g', 'CSV') SETTINGS kafka_sasl_password = '"
                        + password + "'")) {
            catalog = CatalogMachine.propose(catalog, (DdlStatement) SqlParser.parse(statement).statement()).next();
        }
        return Definition.of(ObjectName.table(QualifiedName.of("default", password.isEmpty() ? "t" : "q")), catalog)
                .orElseThrow();
    }

    /** Clusters have stored these hashes. With others, every property would look as if it had been changed by hand. */
    @Test
    void theHashesOfPropertiesNeverChange() {
        assertThat(new TreeSet<>(Applied.of("f", definitionOf("")).properties())).hasToString(
                "[-9105639817325648244, -7320561914827273082, -5766121373923740193, 1074554680596246217, 1775243573926461995, 3369940739812169724, "
                        + "6672140143156452365, 7127637159834149077, 7157055487022684205, 7842936120127880256]");
        assertThat(new TreeSet<>(Applied.of("f", definitionOf("secret")).properties())).hasToString(
                "[-9105639819211451348, -5766121373394304570, -4755462076509573895, 1225141124844873437, 3053940536661267936, 3094650867916422789, 6330594905326052301, 6672140144165718252]");
    }

    @Test
    void noHashDependsOnASecret() {
        assertThat(Applied.of("f", definitionOf("one"))).isEqualTo(Applied.of("f", definitionOf("other")));
    }
}
