package io.millrace.pipelines.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.values.error.UserException;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SourceAddressTest {

    private static SourceAddress of(String keys) {
        return SourceAddress.of(NamedCollection
                .of((DdlStatement.CreateNamedCollection) SqlParser.parse("CREATE NAMED COLLECTION c AS " + keys)
                        .statement()));
    }

    @Test
    void theEngineAndThePortFollowFromEachOther() {
        assertThat(of("host = 'h', user = 'u', database = 'd'").port()).isEqualTo(5432);
        assertThat(of("host = 'h', user = 'u', engine = 'MySQL'").port()).isEqualTo(3306);
        assertThat(of("host = '[::1]', user = 'u', port = 3306").engine()).isEqualTo(SourceAddress.Engine.MYSQL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"host = 'h/d?socketFactory=x'", "host = 'h:5432'", "host = 'h', port = 65536",
        "host = 'h', pasword = 'x'", "host = 'h', sslmode = 'maybe'"})
    void aWrongKeyIsRefused(String keys) {
        assertThatThrownBy(() -> of("user = 'u', database = 'd', " + keys)).isInstanceOf(UserException.class)
                .hasMessageContaining("named collection c of a mirror's source");
    }

    @Test
    void aFailureShowsNoValueOfTheCollection() {
        assertThat(of("host = 'db.example', user = 'ann', password = 'pa$$', database = 'shop'")
                .failure(new IOException("ann with pa$$ at db.example:5432/shop cannot")))
                .hasMessage("The source cannot be read: [HIDDEN] with [HIDDEN] at [HIDDEN]:5432/[HIDDEN] cannot");
    }
}
