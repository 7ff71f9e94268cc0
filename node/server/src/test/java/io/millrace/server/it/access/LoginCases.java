package io.millrace.server.it.access;

import static io.millrace.server.it.access.RightsRig.denied;
import static org.assertj.core.api.Assertions.assertThat;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.millrace.server.main.TestNode;
import io.millrace.server.tcp.WireClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;

/** Logins and sessions of users that SQL has made. */
record LoginCases(RightsRig rig) {
    private TestNode node() {
        return rig.cluster().node("s2r1");
    }

    private WireClient connect() throws IOException {
        return new WireClient(new Socket(InetAddress.getLoopbackAddress(), node().tcpPort()));
    }

    private static String method(String password) {
        return "bcrypt_hash BY '" + BCrypt.withDefaults().hashToString(4, password.toCharArray()) + "'";
    }

    void aPasswordIsChangedWithoutDowntime() throws Exception {
        rig.admin("CREATE DATABASE home",
                "CREATE USER mover IDENTIFIED WITH " + method("old") + " DEFAULT DATABASE home");
        try (WireClient old = connect(); WireClient moved = connect()) {
            assertThat(old.hello("", "mover", "old")).startsWith("hello");
            rig.admin("ALTER USER mover ADD IDENTIFIED WITH " + method("new"));
            assertThat(moved.hello("", "mover", "new")).startsWith("hello");
            assertThat(old.run("SELECT currentDatabase()").toString()).contains("home");

            rig.admin("ALTER USER mover RESET AUTHENTICATION METHODS TO NEW");

            assertThat(old.run("SELECT 1")).containsExactly("error 516");
            assertThat(node().ask("user=mover&password=old", "SELECT 1")).contains("Code: 516");
            assertThat(node().ask("user=mover&password=new", "SELECT currentUser(), currentDatabase()"))
                    .isEqualTo("mover\thome");
            assertThat(moved.run("SELECT currentUser()").toString()).contains("mover");
            rig.admin("ALTER USER mover VALID UNTIL '2001-01-01'");
            assertThat(moved.run("SELECT 1")).containsExactly("error 516");
        }
    }

    void aNamesakeGetsNeitherSessionNorConnection() throws Exception {
        String user = rig.newUser();
        String session = "user=" + user + "&session_id=s";
        assertThat(node().ask(session, "SET param_x = 1")).isEmpty();
        assertThat(node().ask(session + "&session_check=1", "SELECT 1")).isEqualTo("1");
        try (WireClient client = connect()) {
            assertThat(client.hello("", user, "")).startsWith("hello");

            rig.admin("DROP USER " + user, "CREATE USER " + user + " NOT IDENTIFIED");

            assertThat(client.run("SELECT 1")).containsExactly("error 516");
            assertThat(node().ask(session + "&session_check=1", "SELECT 1")).contains("Code: 372");
        }
    }

    void aChangedProfileHoldsAtEveryDoor() throws Exception {
        String user = rig.newUser("SYSTEM ON *.*");
        try (WireClient client = connect()) {
            client.hello("", user, "");
            assertThat(client.run("SYSTEM RELOAD CONFIG").getLast()).doesNotStartWith("error");

            rig.admin("ALTER USER " + user + " SETTINGS readonly = 1");

            assertThat(client.run("SYSTEM RELOAD CONFIG")).containsExactly("error 164");
            assertThat(rig.as(user).rpc("pause", "any.t").text()).contains("Code: 164");
        }
    }

    void rolesAreChosenForASessionOrARequest() throws Exception {
        rig.admin("CREATE DATABASE chosen", "CREATE TABLE chosen.t (a UInt8) ENGINE = Memory",
                "CREATE ROLE chooser, idler, stranger", "GRANT SELECT ON chosen.t TO chooser");
        String user = rig.newUser("chooser, idler");
        rig.admin("SET DEFAULT ROLE NONE TO " + user);
        String read = "SELECT count() FROM chosen.t";
        String session = "user=" + user + "&session_id=s";
        assertThat(node().ask(session + "&role=chooser&role=idler", read)).isEqualTo("0");
        denied(node().ask(session, read), "SELECT");
        assertThat(node().ask(session + "&role=stranger", read)).contains("Code: 512");
        assertThat(node().ask(session, "SET ROLE missing")).contains("Code: 512");
        assertThat(node().ask(session + "&database=missing", "SET ROLE ALL EXCEPT idler")).isEmpty();
        assertThat(node().ask(session, read)).isEqualTo("0");
        denied(node().ask(session + "&role=idler", read), "SELECT");
        try (WireClient client = connect()) {
            client.hello("", user, "");
            client.run("SET ROLE chooser");
            assertThat(client.run(read).toString()).contains("(0)");
            client.run("SET ROLE DEFAULT");
            assertThat(client.run(read)).containsExactly("error 497");
        }
        rig.admin("REVOKE chooser FROM " + user);
        denied(node().ask(session, read), "SELECT");
    }
}
