package io.millrace.catalog.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.access.Directories;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.LoginMethod;
import io.millrace.catalog.access.Principals;
import io.millrace.catalog.access.change.AccessChange;
import io.millrace.catalog.access.credential.PasswordHash;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogCodec;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.znode.SessionState;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.UserClauses.MethodKind;
import io.millrace.storage.part.GoldenFile;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Access statements in the DDL log, and the directory in a snapshot. */
final class AccessLogTest {
    private static final String HASH = "$2a$04$" + "a".repeat(53);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Cluster cluster = new Cluster();
    private int count;

    private AccessChange change(String statement) {
        return Directories.change(statement, Principal.of("default"), Directories.CONFIG, count++);
    }

    private AccessChange withPassword() {
        AccessChange bare = change("CREATE USER ann IDENTIFIED BY 'secret' HOST IP '10.0.0.0/8', LOCAL"
                + " VALID UNTIL '2030-01-01' DEFAULT DATABASE d GRANTEES ANY EXCEPT etl");
        LoginMethod method = new LoginMethod(MethodKind.PASSWORD, Optional.of(PasswordHash.ofBcrypt(HASH)), List.of(),
                Optional.empty());
        return new AccessChange(bare.statement(), bare.author(), "d", bare.seed(),
                new AccessChange.Logins(List.of(method), Optional.of(Instant.parse("2030-01-01T00:00:00Z"))),
                bare.outsiders());
    }

    private void fill(Cluster.Node node) {
        node.service.execute(withPassword(), TIMEOUT);
        Stream.of("CREATE ROLE r", "GRANT r TO ann WITH ADMIN OPTION", "GRANT SELECT ON d.ev* TO r WITH GRANT OPTION",
                "REVOKE SELECT(b) ON events FROM r", "GRANT NAMED COLLECTION ON c TO r",
                "CREATE ROW POLICY p ON t USING (a AS b) IN (SELECT 1) AND b != -1.5 AS RESTRICTIVE TO ALL EXCEPT r",
                "CREATE SETTINGS PROFILE s SETTINGS max_threads = 2 MIN 1 MAX 4 WRITABLE, custom_a = -1, custom_b = 'x',"
                        + " custom_c = true, custom_d = 0.5 TO r",
                "CREATE QUOTA q KEYED BY user_name FOR INTERVAL 1 HOUR MAX queries = 9, execution_time = 0.5 TO ann")
                .forEach(statement -> node.service.execute(change(statement), TIMEOUT));
    }

    @Test
    void anEntryHasNoPassword() throws Exception {
        AccessChange change = withPassword();
        String text = AccessEntries.encode(change, "token", "a").withFormatLevel(7).encode();
        assertThat(text).doesNotContain("secret");
        GoldenFile.check("access-entry-v1.txt", text.getBytes(StandardCharsets.UTF_8));
        LoggedStatement read = LoggedStatement
                .decode(new String(GoldenFile.read("access-entry-v1.txt"), StandardCharsets.UTF_8), "golden");
        assertThat(read.formatLevel()).isEqualTo(7);
        assertThat(AccessEntries.decode(read).orElseThrow().apply(Directory.EMPTY))
                .isEqualTo(change.apply(Directory.EMPTY));
    }

    @Test
    void aCatalogWithADirectoryHasFormat6AndKeepsItInEveryCopy() throws Exception {
        Cluster.Node a = cluster.node("a").following();
        fill(a);
        Catalog catalog = a.catalog();
        assertThat(a.tables.effects).isEmpty();
        GoldenFile.check("access-catalog-v6.json", CatalogCodec.encode(catalog));
        assertThat(CatalogCodec.decode(GoldenFile.read("access-catalog-v6.json"))).isEqualTo(catalog);
        assertThat(List.of(catalog.withoutStaged(), catalog.plus(Catalog.NOTHING), catalog.onlyTables(_ -> false),
                catalog.singly().reduce(Catalog.NOTHING, Catalog::plus))).extracting(Catalog::directory)
                .containsOnly(catalog.directory());
    }

    @Test
    void aNewNodeAndOneThatWasAwayGetTheWholeDirectory() {
        cluster.keptStatements = 2;
        Cluster.Node a = cluster.node("a").following();
        Cluster.Node away = cluster.node("b");
        away.crash();
        fill(a);
        Cluster.Node back = cluster.restarted(away, "b-2");
        assertThat(back.position.knowsAllItCan()).isFalse();
        assertThat(back.caughtUp().catalog()).isEqualTo(a.catalog());
        a.caughtUp();
        cluster.restarted(a, "a-2").caughtUp();
        assertThat(back.truncate()).isPositive();
        assertThat(cluster.node("c").caughtUp().catalog().directory()).isEqualTo(a.catalog().directory())
                .isNotEqualTo(Directory.EMPTY);
    }

    @Test
    void aNodeThatIsCutOffGoesByWhatItHadCaughtUpWith() {
        Cluster.Node a = cluster.node("a");
        DdlApplier applier = a.applier;
        applier.sessionChanged(SessionState.SUSPENDED);
        assertThat(a.position.knowsAllItCan()).isFalse();
        applier.step();
        applier.sessionChanged(SessionState.LOST);
        assertThat(a.position.knowsAllItCan()).isTrue();
        applier.sessionChanged(SessionState.RECONNECTED);
        assertThat(a.position.knowsAllItCan()).isFalse();
    }

    @Test
    void anAuthorIsJudgedAtItsPlaceInTheLog() {
        Cluster.Node a = cluster.node("a").following();
        fill(a);
        Principal ann = Principals.of(() -> a.catalog().directory()).definer("ann");
        a.service.execute(change("REVOKE r FROM ann"), TIMEOUT);
        assertThatThrownBy(
                () -> a.service.execute(Directories.change("GRANT r TO ann", ann, Directories.CONFIG, 0), TIMEOUT))
                .hasMessageContaining("WITH ADMIN OPTION");
    }
}
