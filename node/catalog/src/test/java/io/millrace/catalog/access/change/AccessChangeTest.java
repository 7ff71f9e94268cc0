package io.millrace.catalog.access.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.catalog.access.AccessConfig;
import io.millrace.catalog.access.DirectGrants;
import io.millrace.catalog.access.Directories;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.NameSet;
import io.millrace.catalog.access.StoredUser;
import io.millrace.sql.access.Grants;
import io.millrace.sql.access.Identity;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AccessChangeTest {
    private final Directories all = new Directories().admin("CREATE USER ann, bob", "CREATE ROLE low, high",
            "GRANT SELECT ON d.* TO high");

    private StoredUser user(String name) {
        return all.directory.users().get(name).orElseThrow();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"CREATE USER ann|493", "CREATE ROLE ann|493", "CREATE USER low|493",
        "CREATE USER etl|493", "CREATE ROLE etl|493", "ALTER USER ann RENAME TO etl|493",
        "ALTER USER ann RENAME TO bob|493", "CREATE USER OR REPLACE etl|495", "ALTER USER etl HOST LOCAL|495",
        "DROP USER IF EXISTS etl|495", "GRANT low TO etl|495", "REVOKE SELECT ON *.* FROM etl|495",
        "SET DEFAULT ROLE NONE TO etl|495", "DROP USER ann, nobody|192", "ALTER USER nobody HOST LOCAL|192",
        "DROP ROLE ann|511", "GRANT ann TO bob|511", "GRANT SELECT ON t TO nobody|511",
        "CREATE USER eve DEFAULT ROLE nothing|511", "CREATE ROW POLICY p ON t USING 1 TO nobody|511",
        "DROP ROW POLICY p ON t|523", "DROP QUOTA q|199", "DROP SETTINGS PROFILE p|180",
        "SET DEFAULT ROLE low TO ann|512", "ALTER USER ann DEFAULT ROLE low|512", "GRANT low TO low|36",
        "ALTER USER ann DROP HOST LOCAL|36"})
    void whatCannotBeHasItsCode(String statement, int code) {
        assertThat(all.refusal("default", statement)).startsWith(code + " ");
    }

    @Test
    void ifExistsAndIfNotExistsChangeNothing() {
        Directory before = all.directory;
        all.admin("CREATE USER IF NOT EXISTS ann, etl HOST LOCAL", "ALTER USER IF EXISTS eve HOST LOCAL",
                "DROP ROLE IF EXISTS other", "DROP ROW POLICY IF EXISTS p ON t");
        assertThat(all.directory).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"CREATE USER bob|CREATE USER ON bob", "DROP USER nobody|DROP USER ON nobody",
        "ALTER ROLE nothing RENAME TO x|ALTER ROLE ON nothing", "SET DEFAULT ROLE NONE TO bob|ALTER USER ON bob",
        "CREATE ROW POLICY p ON t USING 1 TO nobody|CREATE ROW POLICY ON d.t",
        "DROP ROW POLICY p ON e.*|DROP ROW POLICY ON e.*", "CREATE QUOTA q|CREATE QUOTA ON *.*",
        "DROP SETTINGS PROFILE p|DROP SETTINGS PROFILE ON *.*", "GRANT nothing TO nobody|nothing WITH ADMIN OPTION",
        "REVOKE ALL FROM nobody|ROLE ADMIN ON *.*", "GRANT SELECT ON t TO nobody|SELECT ON d.t WITH GRANT OPTION",
        "REVOKE SELECT ON t FROM nobody|SELECT ON d.t WITH GRANT OPTION",
        "GRANT CURRENT GRANTS ON *.* TO nobody|ALL ON *.* WITH GRANT OPTION"})
    void aDenialNamesTheGrantAndComesBeforeAnyNameIsLookedUp(String statement, String grant) {
        assertThat(all.refusal("ann", statement)).startsWith("497 ann:").endsWith("the grant " + grant);
        assertThat(all.refusal("etl", statement)).startsWith("497 etl:");
    }

    @Test
    void aGrantorPassesOnOnlyWhatItHasWithTheOption() {
        all.admin("GRANT SELECT ON d.* TO ann WITH GRANT OPTION", "GRANT INSERT ON d.* TO ann",
                "REVOKE SELECT(secret) ON d.t FROM ann");
        assertThat(all.refusal("ann", "GRANT INSERT ON u TO bob")).contains("INSERT ON d.u WITH GRANT OPTION");
        assertThat(all.refusal("ann", "GRANT SELECT ON t TO bob")).startsWith("497");
        all.as("ann", "GRANT SELECT ON u TO bob", "GRANT CURRENT GRANTS ON *.* TO low");
        assertThat(all.maySelect("bob", "u")).isTrue();
        assertThat(all.refusal("bob", "GRANT SELECT ON u TO low")).startsWith("497");
        assertThat(all.directory.roles().get("low").orElseThrow().directGrants().grants())
                .isEqualTo(Grants.NONE.grant(Privilege.SELECT, GrantTarget.database("d"), false)
                        .revoke(Privilege.SELECT, GrantTarget.column("d", "t", "secret"), false));
    }

    @Test
    void aGrantorShowsOnlyTheTablesThatItSees() {
        all.admin("GRANT SELECT ON events TO ann WITH GRANT OPTION").as("ann", "GRANT SHOW TABLES ON events TO bob");
        assertThat(all.refusal("ann", "GRANT SHOW TABLES ON d.e* TO ann")).startsWith("497");
        assertThat(all.refusal("ann", "GRANT SHOW DATABASES ON d*.* TO ann")).startsWith("497");
    }

    @Test
    void revokingAllNeedsTheOptionOnlyOnWhatIsLost() {
        all.admin("GRANT SELECT ON d.* TO ann WITH GRANT OPTION", "GRANT SELECT ON t TO bob");
        all.as("ann", "REVOKE ALL ON *.* FROM bob");
        assertThat(user("bob").directGrants()).isEqualTo(DirectGrants.NONE);
        all.admin("GRANT SELECT, INSERT ON t TO bob");
        assertThat(all.refusal("ann", "REVOKE ALL ON *.* FROM bob")).endsWith("INSERT ON d.t WITH GRANT OPTION");
        assertThat(all.refusal("ann", "GRANT SELECT ON u TO bob WITH REPLACE OPTION"))
                .endsWith("INSERT ON d.t WITH GRANT OPTION");
    }

    @Test
    void theAdminOptionIsForOneRole() {
        all.admin("GRANT low TO ann WITH ADMIN OPTION", "GRANT high TO bob");
        assertThat(all.refusal("ann", "GRANT high TO ann")).endsWith("high WITH ADMIN OPTION");
        assertThat(all.refusal("ann", "GRANT low TO bob WITH REPLACE OPTION")).endsWith("high WITH ADMIN OPTION");
        assertThat(all.refusal("ann", "REVOKE ALL FROM bob")).endsWith("high WITH ADMIN OPTION");
        all.as("ann", "GRANT low TO bob", "GRANT low TO CURRENT_USER");
        assertThat(user("bob").directGrants().roles()).isEqualTo(Map.of("low", false, "high", false));
        assertThat(user("ann").directGrants().roles()).isEqualTo(Map.of("low", true));
        all.admin("REVOKE ADMIN OPTION FOR low FROM ALL");
        assertThat(user("ann").directGrants().roles()).isEqualTo(Map.of("low", false));
    }

    @Test
    void nobodyGainsRightsByADetour() {
        all.admin("GRANT CREATE USER, ALTER USER, CREATE ROLE, ALTER ROLE ON tmp* TO ann",
                "GRANT SELECT ON t TO ann WITH GRANT OPTION", "CREATE ROLE tmp_role", "ALTER USER ann GRANTEES low");
        assertThat(all.refusal("ann", "CREATE USER tmp1 DEFAULT ROLE high")).endsWith("high WITH ADMIN OPTION");
        all.as("ann", "CREATE USER tmp1", "GRANT SELECT ON t TO low");
        assertThat(all.refusal("ann", "CREATE USER OR REPLACE tmp1")).endsWith("DROP USER ON tmp1");
        assertThat(all.refusal("ann", "ALTER USER tmp1 RENAME TO boss")).endsWith("CREATE USER ON boss");
        assertThat(all.refusal("ann", "ALTER ROLE tmp_role RENAME TO tmp_group")).endsWith("WITH ADMIN OPTION");
        assertThat(all.refusal("ann", "GRANT SELECT ON t TO tmp1")).endsWith("is not allowed as grantee");
        assertThat(all.refusal("ann", "REVOKE SELECT ON t FROM ALL")).endsWith("is not allowed as grantee");
        assertThat(all.refusal("ann", "ALTER USER tmp1 GRANTEES ANY")).startsWith("497");
    }

    @Test
    void aNewUserInheritsNoPolicyByItsName() {
        all.admin("CREATE ROW POLICY p ON t USING a TO ann, etl", "CREATE USER OR REPLACE ann");
        assertThat(all.directory.policies().get("p ON d.t").orElseThrow().to().names()).containsExactly("etl");
        all.config = new AccessConfig(Map.of("default", Identity.Configured.unrestricted("default", true)), false,
                false);
        assertThat(all.refusal("default", "CREATE USER etl")).startsWith("493").contains("p ON d.t");
    }

    @Test
    void rolesFormNoCircle() {
        all.admin("CREATE ROLE top", "GRANT low TO high", "GRANT high TO top");
        assertThat(all.refusal("default", "GRANT top TO low")).contains("would contain itself");
    }

    @Test
    void aRenameAndADropReachEveryMention() {
        all.admin("GRANT low TO ann, high WITH ADMIN OPTION", "ALTER USER ann DEFAULT ROLE low GRANTEES low",
                "CREATE ROW POLICY p ON t USING a TO low", "CREATE QUOTA q TO low", "CREATE SETTINGS PROFILE s TO low",
                "ALTER USER ann SETTINGS PROFILE s", "ALTER ROLE low RENAME TO mid",
                "ALTER SETTINGS PROFILE s RENAME TO z");
        NameSet mid = new NameSet(false, Set.of("mid"));
        assertThat(mentions()).containsOnly(mid);
        assertThat(user("ann").directGrants().roles()).isEqualTo(Map.of("mid", true));
        assertThat(user("ann").settings().profiles()).containsExactly("z");
        all.admin("DROP ROLE mid", "CREATE ROLE mid");
        assertThat(mentions()).containsOnly(NameSet.NONE);
        assertThat(all.directory.grantees()).allMatch(grantee -> grantee.directGrants().roles().isEmpty());
    }

    private List<NameSet> mentions() {
        return List.of(user("ann").defaultRoles(), user("ann").grantees(),
                all.directory.policies().get("p ON d.t").orElseThrow().to(),
                all.directory.quotas().get("q").orElseThrow().to(),
                all.directory.profiles().get("z").orElseThrow().to());
    }

    @ParameterizedTest
    @ValueSource(strings = {"AS RESTRICTIVE TO low", "TO ALL EXCEPT low"})
    void aRoleIsNotDroppedIfItsMembersWouldSeeMoreRows(String clauses) {
        all.admin("CREATE ROW POLICY p ON t USING a " + clauses, "GRANT low TO high", "GRANT high TO ann");
        for (String statement : List.of("DROP ROLE low", "DROP ROLE high", "CREATE ROLE OR REPLACE low")) {
            assertThat(all.refusal("default", statement)).startsWith("630").contains("p ON d.t");
        }
        all.admin("DROP USER ann", "DROP ROLE high");
        all.config = new AccessConfig(Directories.CONFIG.users(), false, true);
        assertThat(all.refusal("default", "DROP ROLE low")).startsWith("630");
        assertThat(all.refusal("default", "ALTER ROLE low RENAME TO other")).startsWith("630");
        all.config = Directories.CONFIG;
        assertThat(all.admin("DROP ROLE low").directory.roles().values()).isEmpty();
    }
}
