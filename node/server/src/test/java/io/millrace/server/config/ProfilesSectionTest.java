package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.configfile.ConfigFiles;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.Profiles;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.Profile;
import io.millrace.sql.syntax.SettingsChange.Writability;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ProfilesSectionTest extends ConfigFixture {
    private NodeConfig yaml(String text) {
        return NodeConfigParser.parse(ConfigFiles.load(write("config.yaml", text)));
    }

    @Test
    void constraintsAndCustomSettingsAreInheritedButNotTheNodes() {
        NodeConfig config = yaml("""
                custom_settings_prefixes: my_, SQL_
                profiles:
                  default: {my_tenant: "'a'", constraints: {max_execution_time: {max: 60}, my_tenant: {const: 1}}}
                  child: {profile: default, my_number: UInt64_7}
                """);
        Profile child = new Profiles(config.profiles(), Directory.EMPTY).named("child");

        assertThat(child.values().texts())
                .isEqualTo(Map.of("max_execution_time", "60", "my_tenant", "'a'", "my_number", "UInt64_7"));
        assertThat(child.is("my_tenant", Writability.CONST)).isTrue();
        assertThat(config.profile().texts()).isEmpty();
    }

    @Test
    void theNodesLimitsOfDropsHoldForEveryUserWhoseProfilesHaveNone() {
        NodeConfig config = yaml("""
                max_table_size_to_drop: 1
                max_partition_size_to_drop: 2
                profiles:
                  base: {max_partition_size_to_drop: 3}
                  default: {profile: base}
                  own: {max_table_size_to_drop: 4}
                users:
                  ann: {password: a}
                  bob: {password: b, profile: own}
                """);
        Profiles profiles = new Profiles(config.profiles(), Directory.EMPTY);

        Map.of("ann", "1", "bob", "4")
                .forEach((user,
                        limit) -> assertThat(profiles.of(Principal.of(user).identity(), Set.of()).values().texts())
                                .isEqualTo(Map.of("max_table_size_to_drop", limit, "max_partition_size_to_drop", "3")));
    }

    @Test
    void aValueThatRelease04TookAsAHintIsKeptButMustBeWellFormed() {
        NodeConfig config = yaml("""
                profiles:
                  default: {precise_float_parsing: false}
                  child: {profile: default, parallel_replicas_count: 2, snappy_mode: framed}
                """);
        assertThat(config.profile().texts()).isEqualTo(Map.of("precise_float_parsing", "0"));
        assertThatThrownBy(() -> yaml("profiles: {p: {parallel_replicas_count: many}}"))
                .hasMessageContaining("profiles.p.parallel_replicas_count");
    }

    @Test
    void aWrongConstraintIsNamed() {
        Map.of("limit: {most: 1}", "limit must have min, max", "limit: {const: 0}",
                "limit.const cannot be switched off",
                "limits: {max: 1}", "limits: Unknown setting")
                .forEach((constraint, message) -> assertThatThrownBy(
                        () -> yaml("profiles: {p: {constraints: {" + constraint + "}}}"))
                        .hasMessageContaining("profiles.p.constraints." + message));
    }
}
