package io.millrace.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.time.Ticker;
import io.millrace.database.session.QueryService;
import io.millrace.sql.access.Principal;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class AwaitedQueriesTest {
    @Test
    void aClientCanConnectWhileTheNodeStarts() {
        AwaitedQueries queries = new AwaitedQueries(Duration.ZERO, new Readiness(Ticker.SYSTEM, () -> 0));

        queries.requireDatabase("d", Principal.of("ann"));

        assertThat(queries.connect(Principal.of("ann"))).isSameAs(QueryService.Place.NONE);
    }
}
