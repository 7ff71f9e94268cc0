package io.millrace.catalog.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.ddl.Cluster.Disk;
import io.millrace.catalog.ddl.Cluster.Node;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogCodec;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.time.Deadline;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The start after an upgrade, on what a node of the first release has stored. */
final class MissedStatementsTest {
    private static final String TABLE = "CREATE TABLE default.%s UUID '00000000-0000-0000-0000-00000000000%d' (a UInt8) ENGINE = Null";

    private final Cluster cluster = new Cluster();
    private final Node current = cluster.node("a");
    private final Disk old = new Disk();

    private void log(String... statements) {
        for (String statement : statements) {
            current.log.append(LoggedStatement.of(UUID.randomUUID().toString(), "a", statement, Map.of()),
                    Deadline.after(cluster, Duration.ofSeconds(1)));
        }
        current.applier.step();
    }

    /** Stores a catalog as the first release does, which took {@code passedOver} for a statement that all nodes refuse. */
    private void storeWithout(String passedOver, String... applied) {
        Catalog catalog = Catalog.EMPTY;
        for (String statement : applied) {
            catalog = Catalogs.after(catalog, statement);
        }
        String text = new String(CatalogCodec.encode(catalog.at(current.catalog().ddlIndex())), StandardCharsets.UTF_8);
        assertThat(text).contains("\"formatLevel\":" + Catalog.COMPLETE + ",").doesNotContain(passedOver);
        old.save(CatalogCodec.decode(text.replace("\"formatLevel\":" + Catalog.COMPLETE + ",", "")
                .getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void aTableThatTheOldReleaseDidNotUnderstandIsThereAfterTheUpgrade() {
        String missed = TABLE.formatted("missed", 2);
        log(TABLE.formatted("t", 1), missed);
        storeWithout("missed", TABLE.formatted("t", 1));
        assertThat(MissedStatements.load(old, current.log)).isEqualTo(current.catalog());
        assertThat(old.load()).contains(current.catalog());
    }

    @Test
    void aDropAndAnAlterThatItDidNotUnderstandAreMadeUpForToo() {
        log(TABLE.formatted("t", 1), TABLE.formatted("u", 2), "DROP TABLE default.u",
                "ALTER TABLE default.t ADD COLUMN b UInt8");
        storeWithout("`b`", TABLE.formatted("t", 1), TABLE.formatted("u", 2));
        assertThat(MissedStatements.load(old, current.log)).isEqualTo(current.catalog());
    }

    @Test
    void whatOnlyTheNodeItselfHasIsKept() {
        log(TABLE.formatted("t", 1), "CREATE TABLE default.own THAT NO RELEASE OF TODAY READS");
        storeWithout("xyz", TABLE.formatted("t", 1), TABLE.formatted("own", 3));
        Catalog loaded = MissedStatements.load(old, current.log);
        assertThat(loaded.tables()).hasSize(2);
        assertThat(loaded.ddlIndex()).isEqualTo(current.catalog().ddlIndex());
        assertThat(loaded.formatLevel()).isEqualTo(Catalog.COMPLETE);
    }
}
