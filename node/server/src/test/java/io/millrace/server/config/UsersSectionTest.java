package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.configfile.ConfigException;
import io.millrace.catalog.access.credential.Networks;
import io.millrace.catalog.access.credential.Origin;
import io.millrace.sql.settings.QuerySettings;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class UsersSectionTest extends ConfigFixture {
    @Test
    void theDefaultUserWithoutAPasswordComesFromThisMachineUnlessTheConfigurationSaysOtherwise() {
        InetAddress elsewhere = InetAddress.ofLiteral("203.0.113.5");
        for (String here : List.of("<default/>", "<default><password/></default>", "<default><password_sha256_hex>"
                + "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855</password_sha256_hex></default>")) {
            Networks networks = parse("<users>" + here + "</users>").users().get("default").networks();
            assertThat(networks.contains(elsewhere)).as(here).isFalse();
            assertThat(networks.contains(InetAddress.getLoopbackAddress())).as(here).isTrue();
        }
        for (String open : List.of("<default><no_password/></default>", "<default><password/><no_password/></default>",
                "<default><password>x</password></default>",
                "<default><password/><networks><ip>::/0</ip></networks></default>", "<u/>", "<u><password/></u>")) {
            assertThat(parse("<users>" + open + "</users>").users().values())
                    .as(open)
                    .allMatch(user -> user.networks().contains(elsewhere));
        }
        refused("<users><u><password>x</password><no_password/></u></users>", "users.u.no_password",
                "remove one of them");
        refused("<users><u><no_password>0</no_password></u></users>", "users.u.no_password is 0", "set a password");
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, 127.0.0.1, true", "127.0.0.1, 127.0.0.2, false", "10.0.0.0/8, 10.9.9.9, true",
        "10.0.0.0/255.0.0.0, 10.9.9.9, true", "10.0.0.0/8, 11.0.0.0, false", "::/0, 1.2.3.4, true",
        "0.0.0.0/0, 1.2.3.4, true", "0.0.0.0/0, 2001:db8::1, false", "2001:db8::/32, 2001:db8::1, true",
        "2001:db8::/ffff:ffff::, 2001:db9::1, false"})
    void networksAreAddressesWithBitsOrMask(String network, String address, boolean isIn) {
        assertThat(new Networks(List.of(Origin.ofIp(network))).contains(InetAddress.ofLiteral(address)))
                .isEqualTo(isIn);
    }

    /** The names of 127.0.0.1 are in every machine's own file; no name service is asked. */
    @Test
    void networksAreNamesToo() {
        InetAddress here = InetAddress.ofLiteral("127.0.0.1");
        for (String network : List.of("<host>localhost</host>", "<host_regexp>local.*</host_regexp>",
                "<host_regexp>other.*</host_regexp><ip>127.0.0.1</ip>")) {
            assertThat(networks(network).contains(here)).as(network).isTrue();
        }
        assertThat(networks("<host>localhost</host>").contains(InetAddress.ofLiteral("127.0.0.77"))).isFalse();
        assertThat(networks("<host_regexp>local</host_regexp>").contains(here)).as("the whole name").isFalse();
    }

    private Networks networks(String elements) {
        return parse("<users><u><networks>" + elements + "</networks></u></users>").users().get("u").networks();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ldap", "ssh_keys", "password_scram_sha256_hex", "kerberos"})
    void otherWaysToComeInAreRefusedByName(String way) {
        refused("<users><u><" + way + ">x</" + way + "></u></users>", "users.u." + way, "not supported",
                "password_sha256_hex");
    }

    @Test
    void passwordsMayBeHashesOfBcrypt() {
        // made by htpasswd -nbBC 4
        String hash = "$2y$04$zcebBDd3TJde7wXSUKsK1eeqp/7SPEJWmiTqVVBrcS/yAxKkqu0ae";
        User user = parse("<users><u><password_bcrypt>" + hash + "</password_bcrypt></u></users>").users().get("u");
        assertThat(user.password().matches("s3cret")).isTrue();
        assertThat(user.password().matches("S3cret")).isFalse();
        assertThat(user.password().matches("s3cret".repeat(20))).isFalse();
        refused("<users><u><password_bcrypt>s3cret</password_bcrypt></u></users>", "users.u.password_bcrypt", "$2a$");
    }

    /** What sha256sum prints has more than the hash; the password itself is an easy mistake, too. */
    @Test
    void whatIsNoHashIsRefusedWithoutBeingQuoted() {
        String hash = "65e84be33532fb784c48129675f9eff3a682b27168c0ea744b2cf58ee02337c5";
        assertThat(parse("<users><u><password_sha256_hex> " + hash + "\n</password_sha256_hex></u></users>").users()
                .get("u")
                .password()
                .matches("qwerty")).isTrue();
        for (String wrong : List.of("qwerty", hash + "  -", hash.substring(1), "")) {
            for (String key : List.of("password_sha256_hex", "password_double_sha1_hex")) {
                assertThatThrownBy(() -> parse("<users><u><" + key + ">" + wrong + "</" + key + "></u></users>"))
                        .isInstanceOf(ConfigException.class)
                        .hasMessageContainingAll("users.u." + key, "hexadecimal digits")
                        .hasMessageNotContainingAny("qwerty", hash);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"<ip>10.0.0.0/33</ip>", "<ip>here</ip>", "<ip>10.0.0.0/255.0.255.0</ip>",
        "<host_regexp>(</host_regexp>", "<name>x</name>", ""})
    void networksThatWouldLetInOthersAreRefused(String networks) {
        refused("<users><u><networks>" + networks + "</networks></u></users>", "users.u.networks");
    }

    @Test
    void aProfileMayTakeInAnother() {
        String profiles = "<profiles><a><profile>b</profile><max_block_size>1</max_block_size></a>"
                + "<b><max_block_size>2</max_block_size><readonly>2</readonly></b></profiles>";
        assertThat(parse(profiles + "<users><u><profile>a</profile></u></users>").users().get("u").settings().texts())
                .isEqualTo(Map.of("max_block_size", "1", "readonly", "2"));
        refused("<users><u><profile>c</profile></u></users>", "users.u.profile names 'c'");
        refused("<profiles><a><profile>a</profile></a></profiles>", "inherits from itself");
    }

    @Test
    void checksProfileSettingsAsStatementsDo() {
        refused("<profiles><default><max_blok_size>1</max_blok_size></default></profiles>",
                "profiles.default.max_blok_size: Unknown setting 'max_blok_size': Maybe you meant");
        refused("<profiles><default><data_type_default_nullable>1</data_type_default_nullable></default></profiles>",
                "profiles.default.data_type_default_nullable: Setting",
                "is not supported");
        refused("<profiles><default><max_block_size>many</max_block_size></default></profiles>",
                "profiles.default.max_block_size: ");
    }

    @Test
    void readonlyInTheDefaultProfileHoldsForUsersWhoseProfileDoesNotSetIt() {
        String profiles = "<profiles><default><readonly>1</readonly></default><small><max_block_size>7</max_block_size></small>"
                + "<writing><readonly>0</readonly></writing></profiles>";
        assertThat(parse(profiles).users().get("default").settings().get(QuerySettings.READONLY)).isPositive();
        Map<String, User> users = parse(
                profiles + "<users><a/><b><profile>small</profile></b><c><profile>writing</profile></c></users>")
                .users();
        assertThat(Stream.of("a", "b", "c").map(name -> users.get(name).settings().get(QuerySettings.READONLY) != 0))
                .containsExactly(true, true, false);
    }
}
