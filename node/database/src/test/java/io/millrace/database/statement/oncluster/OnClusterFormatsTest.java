package io.millrace.database.statement.oncluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.oncluster.ClusterStatement;
import io.millrace.database.statement.alter.ShardChanges;
import io.millrace.sql.access.Identity;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.QualifiedName;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class OnClusterFormatsTest {

    private static final Principal USER = Principal.of(new Identity.Stored(new UUID(0, 7), "u"))
            .choosing(Optional.of(Set.of("r")));
    private static final SettingValues SETTINGS = SettingValues.of(Map.of("max_threads", "2"));

    @Test
    void messagesAreThoseOfTheGoldenFiles() throws IOException {
        NodeStatement statement = new NodeStatement("SYSTEM FLUSH LOGS", USER.readOnly("why"), "d", "q",
                SETTINGS, Map.of("p", "1"));
        assertThat(NodeStatement.SERVICE.questions().encode(statement)).isEqualTo(file("node-statement"));
        assertThat(NodeStatement.SERVICE.questions().decode(file("node-statement"))).isEqualTo(statement);
        NodeStatement.Answer answer = new NodeStatement.Answer(List.of("a", "b"),
                List.of(new NodeStatement.Answer.Row(List.of("1", "2"))));
        assertThat(NodeStatement.SERVICE.answers().encode(answer)).isEqualTo(file("node-answer"));
        assertThat(NodeStatement.SERVICE.answers().decode(file("node-answer"))).isEqualTo(answer);
    }

    @Test
    void theAttributesOfAnOrderKeepTheirNames() {
        UUID table = new UUID(1, 2);
        OnClusterAttributes terms = new OnClusterAttributes(OnClusterAttributes.Kind.FOLLOW, USER, "d", "q",
                Instant.ofEpochMilli(1500),
                ZoneId.of("Asia/Tokyo"), SETTINGS, Map.of("p", "1"), Map.of(QualifiedName.of("d", "t"), table),
                Map.of("0", "{}"), new ShardChanges.AfterAlter("(DROP COLUMN x)", true, false));
        assertThat(terms.attributes()).hasToString("{appliesTtl=false, changesTtl=true, database=d, database." + table
                + "=d, kind=FOLLOW, now=1970-01-01T00:00:01.500Z, parameter.p=1, principal=u stored " + new UUID(0, 7)
                + " 0 true 1 r 0, queryId=q, rewrite=(DROP COLUMN x),"
                + " setting.max_threads=2, table." + table + "=t, user=u, value.0={}, zone=Asia/Tokyo}");
        assertThat(OnClusterAttributes
                .of(new ClusterStatement("tok", "n1", "", 0, List.of(), false, "", terms.attributes())))
                .isEqualTo(terms);
    }

    private static byte[] file(String name) throws IOException {
        try (InputStream in = OnClusterFormatsTest.class.getResourceAsStream("/golden/" + name + "-v1.txt")) {
            return in.readAllBytes();
        }
    }
}
