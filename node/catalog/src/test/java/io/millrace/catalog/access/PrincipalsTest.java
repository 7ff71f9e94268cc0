package io.millrace.catalog.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.memory.ManualTicker;
import io.millrace.sql.access.Grants;
import io.millrace.sql.access.Identity;
import io.millrace.sql.access.Principal;
import io.millrace.sql.access.RowFilter;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PrincipalsTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private final Directories all = new Directories().admin("CREATE USER ann, bob", "CREATE ROLE a, b, base",
            "GRANT SELECT ON ta TO a", "GRANT SELECT ON tb TO b", "GRANT SELECT ON tbase TO base", "GRANT base TO a",
            "GRANT a, b TO ann");
    private boolean isCurrent = true;
    private final Principals principals = new Principals(() -> all.directory, () -> all.config, () -> isCurrent,
            new ManualTicker(), () -> NOW);
    private final Principal ann = Principal.of(all.principal("ann").identity());

    private List<String> readable(Principal principal) {
        Principal resolved = principals.admit(principal);
        return Stream.of("ta", "tb", "tbase").filter(table -> resolved.seesWhole("d", table)).toList();
    }

    private String filter(Principal principal) {
        return principals.resolve(principal)
                .rowFilter("d", "t")
                .map(f -> SqlText
                        .format(f.<Expression> joined(RowFilter.Condition::expression, Expression.FunctionCall::of)))
                .orElse("none");
    }

    private void assertRefused(Principal principal, ErrorCode code) {
        assertThatThrownBy(() -> principals.admit(principal)).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(code));
    }

    @Test
    void anOpenSessionFollowsDefaultChosenAndRevokedRoles() {
        Principal choosing = ann.choosing(Optional.of(Set.of("a")));
        assertThat(readable(ann)).containsExactly("ta", "tb", "tbase");
        all.admin("SET DEFAULT ROLE ALL EXCEPT a TO ann");
        assertThat(readable(ann)).containsExactly("tb");
        assertThat(readable(choosing)).containsExactly("ta", "tbase");
        all.admin("REVOKE a FROM ann");
        assertThat(readable(choosing)).isEmpty();
    }

    @Test
    void rightsAreRememberedButReadOnlyIsNot() {
        assertThat(principals.resolve(ann.readOnly("for a test")).isReadOnly()).isTrue();
        assertThat(principals.resolve(ann).isReadOnly()).isFalse();
        assertThat(principals.resolve(ann).rights()).isSameAs(principals.resolve(ann).rights());
    }

    @Test
    void aUserOutlivesItsNameButNotADrop() {
        all.admin("ALTER USER ann RENAME TO anna", "CREATE USER ann");
        assertThat(principals.admit(ann).user()).isEqualTo("anna");
        all.admin("CREATE USER OR REPLACE anna");
        assertRefused(ann, ErrorCode.UNKNOWN_USER);
    }

    @Test
    void aLoginEnds() {
        assertRefused(Principal.of(new Identity.Token("eve", Set.of(), NOW)), ErrorCode.AUTHENTICATION_FAILED);
        all.config = new AccessConfig(Map.of("ann", Identity.Configured.unrestricted("ann", false)), false, false);
        assertRefused(ann, ErrorCode.AUTHENTICATION_FAILED);
        assertThat(principals.definer("ann").isUnrestricted()).isTrue();
        assertThatThrownBy(() -> principals.definer(Principal.NODE.user())).hasMessageContaining("no user");
    }

    @Test
    void aNodeThatIsCatchingUpAdmitsOnlyUnrestrictedUsers() {
        isCurrent = false;
        assertRefused(ann, ErrorCode.TIMEOUT_EXCEEDED);
        assertThat(readable(Principal.of("default"))).hasSize(3);
    }

    @Test
    void permissivePoliciesAreJoinedByOrAndRestrictiveOnesByAnd() {
        all.admin("CREATE ROW POLICY r ON d.* USING z AS RESTRICTIVE TO base");
        assertThat(filter(ann)).isEqualTo("z");
        assertThat(filter(all.principal("bob"))).isEqualTo("none");
        all.admin("CREATE ROW POLICY p ON t USING x TO ann", "CREATE ROW POLICY q ON t USING y TO b",
                "CREATE ROW POLICY idle ON t TO ALL");
        assertThat(filter(ann)).isEqualTo("(x OR y) AND z");
        assertThat(filter(ann.choosing(Optional.of(Set.of())))).isEqualTo("x");
    }

    @Test
    void whomNoPermissivePolicyNamesSeesNoRows() {
        all.admin("CREATE ROW POLICY p ON t USING x TO a");
        Principal bob = all.principal("bob");
        assertThat(bob.rowFilter("d", "t").orElseThrow().isNamed()).isFalse();
        assertThat(filter(Principal.of(new Identity.Token("a", Set.of(), NOW)))).isEqualTo("0");
        assertThat(filter(Principal.of(new Identity.Token("eve", Set.of("a", "unknown"), NOW)))).isEqualTo("x");
        assertThat(filter(all.principal("etl"))).isEqualTo("none");
        all.config = new AccessConfig(Directories.CONFIG.users(), true, false);
        assertThat(filter(bob)).isEqualTo("none");
        all.config = Directories.CONFIG;
        all.admin("GRANT DROP ROW POLICY ON t TO bob", "CREATE ROW POLICY everything ON t USING 1 TO ann");
        assertThat(filter(bob)).isEqualTo("none");
        assertThat(filter(ann)).isEqualTo("none");
    }

    private Principal definerOnT() {
        return principals.resolve(all.principal("bob"))
                .rowFilter("d", "t")
                .orElseThrow()
                .groups()
                .getFirst()
                .getFirst()
                .definer();
    }

    @Test
    void theDefinerOfAPolicyIsWhoWroteItsConditionAndNeverANamesake() {
        all.admin("GRANT ALTER ROW POLICY ON t TO ann", "CREATE ROW POLICY p ON t USING x TO ann");
        all.as("ann", "ALTER ROW POLICY p ON t TO bob");
        assertThat(definerOnT().isNode()).isTrue();
        all.as("ann", "ALTER ROW POLICY p ON t USING y");
        all.admin("ALTER USER ann RENAME TO anna");
        assertThat(definerOnT().user()).isEqualTo("anna");
        assertThat(definerOnT().seesWhole("d", "ta")).isTrue();
        all.admin("DROP USER anna", "CREATE USER ann, anna", "GRANT a TO ann, anna");
        assertThat(definerOnT().user()).isEqualTo("ann (dropped)");
        assertThat(definerOnT().seesWhole("d", "ta")).isFalse();
    }

    @Test
    void aTokenLendsAPolicyNoRightsAndTheConfigurationOnlyItsPresentOnes() {
        all.admin("GRANT CREATE ROW POLICY, DROP ROW POLICY ON t TO a");
        String create = "CREATE ROW POLICY OR REPLACE p ON t USING x TO bob";
        all.directory = Directories
                .change(create, Principal.of(new Identity.Token("ann", Set.of("a"), NOW)), all.config, 0)
                .apply(all.directory);
        assertThat(definerOnT().seesWhole("d", "ta")).isFalse();
        assertStoredAs("{\"kind\":\"token\",\"name\":\"ann\"}");

        all.config = new AccessConfig(Map.of("carl", new Identity.Configured("carl", Grants.NONE, Set.of("a"), false)),
                false, false);
        all.as("carl", create);
        assertThat(definerOnT().seesWhole("d", "ta")).isTrue();
        assertStoredAs("{\"kind\":\"configured\",\"name\":\"carl\"}");
        all.config = Directories.CONFIG;
        all.admin("CREATE USER carl", "GRANT a TO carl");
        assertThat(definerOnT().seesWhole("d", "ta")).isFalse();

        all.as("ann", create);
        assertStoredAs("{\"kind\":\"stored\",\"name\":\"ann\",\"id\":\""
                + all.directory.users().get("ann").orElseThrow().id() + "\"}");
    }

    private void assertStoredAs(String definer) {
        RowPolicy policy = all.directory.policies().values().findFirst().orElseThrow();
        assertThat(EntityCodec.encode(policy).toJson()).contains("\"definer\":" + definer)
                .startsWith("{\"kind\":\"ROW_POLICY\",\"id\":\"" + policy.id() + "\",\"name\":\"" + policy.name()
                        + "\",\"definer\":" + definer + ",\"database\":");
        assertThat(EntityCodec.decode(EntityCodec.encode(policy))).isEqualTo(policy);
    }
}
