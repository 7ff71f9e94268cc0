package io.millrace.catalog.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.settings.Profile;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ProfilesTest {
    private final Directories all = new Directories();

    private Profile profile() {
        return all.principal("u").rights().profile();
    }

    @Test
    void theUserWinsOverItsRolesAndTheyOverAssignedProfiles() {
        all.admin("CREATE PROFILE base SETTINGS SQL_a = 'base', SQL_b = 'base'",
                "CREATE ROLE r SETTINGS SQL_c = 'role', SQL_d = 'role'",
                "CREATE USER u SETTINGS SQL_d = 'user'", "GRANT r TO u",
                "CREATE PROFILE given SETTINGS SQL_b = 'given', SQL_c = 'given', PROFILE base TO r",
                "CREATE PROFILE others SETTINGS SQL_e = 1 TO ALL EXCEPT r");

        assertThat(profile().values().texts())
                .isEqualTo(Map.of("SQL_a", "'base'", "SQL_b", "'given'", "SQL_c", "'role'", "SQL_d", "'user'"));
        assertThat(profile().names().current()).containsExactly("default", "given");
        assertThat(profile().names().enabled()).containsExactly("default", "base", "given");
        assertThat(profile().names().defaults()).containsExactly("given");
    }

    @Test
    void profilesMayInheritEachOther() {
        all.admin("CREATE PROFILE a SETTINGS limit = 1", "CREATE PROFILE b SETTINGS PROFILE a, limit = 2, offset = 2",
                "ALTER PROFILE a ADD PROFILES b", "CREATE USER u SETTINGS PROFILE a");

        assertThat(profile().values().texts()).isEqualTo(Map.of("limit", "1", "offset", "2"));
    }

    @Test
    void modifyKeepsThePartsThatItDoesNotName() {
        all.admin("CREATE USER u SETTINGS limit = 1 MAX 5, offset = 1",
                "ALTER USER u MODIFY SETTINGS limit = 2, DROP SETTINGS offset");

        assertThat(profile().values().texts()).isEqualTo(Map.of("limit", "2"));
        assertThat(profile().constraints().get("limit").max()).isEqualTo("5");
    }
}
