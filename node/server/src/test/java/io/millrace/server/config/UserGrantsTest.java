package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.access.Grants;
import io.millrace.sql.access.Identity;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UserGrantsTest extends ConfigFixture {
    private Identity.Configured identity(String name, String keys) {
        return parse("<users><" + name + ">" + keys + "</" + name + "></users>").users().get(name).identity(name);
    }

    @ParameterizedTest
    @CsvSource({"default, '', true", "bob, '', false", "bob, <access_management>1</access_management>, true",
        "default, <access_management>0</access_management>, false",
        "bob, <named_collection_control>0</named_collection_control>, false"})
    void withoutGrantsAUserIsUnrestrictedAndMayManageAccessIfItIsMeantTo(String name, String keys, boolean manages) {
        assertThat(identity(name, keys)).isEqualTo(Identity.Configured.unrestricted(name, manages));
    }

    @Test
    void theUsersFileThatComesWithClickHouseLoads() {
        NodeConfig config = parse("""
                <profiles><default/><readonly><readonly>1</readonly></readonly></profiles>
                <users><default><password/><networks><ip>::/0</ip></networks><profile>default</profile>
                  <quota>default</quota><access_management>1</access_management>
                  <named_collection_control>1</named_collection_control></default></users>
                <quotas><default><interval><duration>3600</duration><queries>0</queries><errors>0</errors>
                  <result_rows>0</result_rows><read_rows>0</read_rows><execution_time>0</execution_time>
                </interval></default></quotas>""");
        assertThat(config.users().get("default").identity("default"))
                .isEqualTo(Identity.Configured.unrestricted("default", true));
    }

    @Test
    void oneOfTheImprovementsHasAnEffect() {
        assertThat(parse("").access().readsWithoutPolicy()).isFalse();
        assertThat(parse("""
                <access_control_improvements><table_engines_require_grant>false</table_engines_require_grant>
                <users_without_row_policies_can_read_rows>true</users_without_row_policies_can_read_rows>
                </access_control_improvements>""").access().readsWithoutPolicy()).isTrue();
    }

    @Test
    void withGrantsAUserHasJustThose() {
        Identity.Configured user = identity("default", """
                <grants><query>GRANT SELECT ON d.* WITH GRANT OPTION;</query><query>REVOKE SELECT ON d.secret</query>
                <query>GRANT staff</query></grants>""");
        assertThat(user).isEqualTo(new Identity.Configured("default",
                Grants.NONE.grant(Privilege.SELECT, GrantTarget.database("d"), true)
                        .revoke(Privilege.SELECT, GrantTarget.table("d", "secret"), false),
                Set.of("staff"), false));
        assertThat(identity("u", "<grants/>")).isEqualTo(new Identity.Configured("u", Grants.NONE, Set.of(), false));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            <grants><query>GRANT SELECT ON d.* TO bob</query></grants>                 | without TO
            <grants><query>GRANT SELECT ON t</query></grants>                          | name the database
            <grants><query>DROP TABLE t</query></grants>                               | is no GRANT
            <grants>GRANT SELECT ON d.*</grants>                                       | only the key query
            <grants><query>GRANT r</query></grants>                                    | section roles
            <grants/><access_management>1</access_management>                          | conflicts with grants
            <databases><d><t><filter>a = 1</filter></t></d></databases>                | CREATE ROW POLICY
            <ssl_certificates/>                                                        | no common_name
            <ssl_certificates><subject_alt_name>a</subject_alt_name></ssl_certificates> | must begin with DNS:
            <ssl_certificates><common_name>a</common_name></ssl_certificates><no_password/> | conflicts with no_password
            """)
    void whatCannotBeFollowedIsRefusedByName(String keys, String why) {
        refused("<roles><r/></roles><users><u>" + keys + "</u></users>", "users.u.", why);
    }
}
