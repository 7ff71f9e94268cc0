package io.millrace.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.database.session.TemporaryTable;
import io.millrace.server.http.SessionRegistry.Held;
import io.millrace.server.login.Verdict;
import io.millrace.sql.access.Identity;
import io.millrace.sql.settings.CustomSettings;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.allowance.MemoryBudget;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class SessionRegistryTest {
    private final AtomicLong clockNs = new AtomicLong();
    private final SessionRegistry sessions = new SessionRegistry(clockNs::get);

    private Held hold(String query) {
        return hold("default", query, Optional.empty());
    }

    private Held hold(String user, String query, Optional<String> database) {
        return sessions.hold(new Verdict.Known(Identity.Configured.unrestricted(user, false), "password",
                SettingValues.DEFAULTS, "default"),
                StatementParameters.of(UrlEncoding.parse(query), CustomSettings.DEFAULT), database);
    }

    private void fails(ErrorCode code, String query) {
        assertThatThrownBy(() -> hold(query)).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(code));
    }

    @Test
    void aRequestWithoutAnIdHasASessionOfItsOwn() {
        Held one = hold("");
        one.session().use("x");
        one.release();
        assertThat(hold("").session().database()).isEqualTo("default");
        assertThat(sessions.count()).isZero();
    }

    @Test
    void aNamedSessionIsKeptPerUser() {
        Held one = hold("session_id=s");
        one.session().use("x");
        one.release();
        assertThat(hold("session_id=s").session().database()).isEqualTo("x");
        assertThat(hold("reader", "session_id=s", Optional.empty()).session().database()).isEqualTo("default");
    }

    @Test
    void temporaryTablesGiveTheirMemoryBackWhenTheSessionEnds() {
        MemoryBudget budget = new MemoryBudget(1 << 30);
        for (String query : List.of("", "session_id=s&close_session=1", "session_id=s")) {
            assertThat(budget.takenBytes()).isZero();
            Held held = hold("default", query, Optional.of("other"));
            TemporaryTable table = TemporaryTable.external("t", FakeQueryService.TEXT,
                    new Allowance(budget, 0, 0, false));
            table.add(FakeQueryService.block("row"));
            held.session().putTable(table);
            held.release();
        }
        assertThat(budget.takenBytes()).isPositive();
        clockNs.addAndGet(Duration.ofMinutes(2).toNanos());
        sessions.expire();
        assertThat(budget.takenBytes()).isZero();
    }

    @Test
    void oneRequestHoldsItAtATime() {
        Held one = hold("session_id=s");
        fails(ErrorCode.SESSION_IS_LOCKED, "session_id=s");
        one.release();
        Held two = hold("session_id=s");
        one.release();
        fails(ErrorCode.SESSION_IS_LOCKED, "session_id=s");
        two.release();
    }

    @Test
    void itEndsAfterItsTimeUnused() {
        hold("session_id=s&session_timeout=10").release();
        clockNs.addAndGet(Duration.ofSeconds(10).toNanos());
        hold("session_id=s&session_check=1&session_timeout=10").release();
        clockNs.addAndGet(Duration.ofSeconds(10).toNanos() + 1);
        fails(ErrorCode.SESSION_NOT_FOUND, "session_id=s&session_check=1");
        Held used = hold("session_id=t");
        clockNs.addAndGet(Duration.ofHours(1).toNanos());
        sessions.expire();
        assertThat(sessions.count()).isEqualTo(1);
        used.release();
    }

    @Test
    void itCanBeClosed() {
        hold("session_id=s&close_session=1").release();
        fails(ErrorCode.SESSION_NOT_FOUND, "session_id=s&session_check=1");
    }

    @Test
    void refusesTimeoutsItCannotKeep() {
        fails(ErrorCode.INVALID_SESSION_TIMEOUT, "session_id=s&session_timeout=3601");
        fails(ErrorCode.INVALID_SESSION_TIMEOUT, "session_id=s&session_timeout=-1");
        fails(ErrorCode.INVALID_SESSION_TIMEOUT, "session_id=s&session_timeout=x");
    }

    @Test
    void aDatabaseForOneRequestDoesNotStayButUseAndSetDo() {
        Held one = hold("default", "session_id=s", Optional.of("once"));
        assertThat(one.session().database()).isEqualTo("once");
        one.session().settings(SettingValues.DEFAULTS.with(QuerySettings.MAX_BLOCK_SIZE, "1"));
        one.release();
        Held two = hold("session_id=s");
        assertThat(two.session().database()).isEqualTo("default");
        assertThat(two.session().settings().texts()).containsEntry("max_block_size", "1");
        two.release();
        Held three = hold("default", "session_id=s", Optional.of("once"));
        three.session().use("stays");
        three.session().settings(SettingValues.DEFAULTS);
        three.release();
        Held four = hold("session_id=s");
        assertThat(four.session().database()).isEqualTo("stays");
        assertThat(four.session().settings().texts()).isEmpty();
    }

    @Test
    void forgetsTheOldestUnusedWhenThereAreTooMany() {
        Held used = hold("session_id=used");
        for (int i = 0; i < SessionRegistry.MAX_SESSIONS + 10; i++) {
            hold("session_id=" + i).release();
        }
        assertThat(sessions.count()).isEqualTo(SessionRegistry.MAX_SESSIONS);
        fails(ErrorCode.SESSION_IS_LOCKED, "session_id=used");
        fails(ErrorCode.SESSION_NOT_FOUND, "session_id=0&session_check=1");
        used.release();
    }
}
