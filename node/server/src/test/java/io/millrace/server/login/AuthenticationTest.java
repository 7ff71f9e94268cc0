package io.millrace.server.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.millrace.api.http.Credentials;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.access.credential.Networks;
import io.millrace.database.access.credential.Password;
import io.millrace.server.config.User;
import io.millrace.server.login.Verdict.Known;
import io.millrace.server.login.Verdict.Refused;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class AuthenticationTest {
    private static final InetAddress HERE = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress ELSEWHERE = InetAddress.ofLiteral("203.0.113.5");
    private static final InetAddress OTHER = InetAddress.ofLiteral("203.0.113.6");

    private final HandTicker ticker = new HandTicker();
    private Map<String, User> users = Map.of("default",
            new User(Password.NONE, Networks.THIS_MACHINE, SettingValues.DEFAULTS), "bob",
            new User(Password.plain("pw")));
    private final Authentication authentication = new Authentication(() -> users, ticker, Meters.NONE);

    /** Time that the test moves. */
    private static final class HandTicker implements Ticker {
        private long nowNs;

        @Override
        public long nanoTime() {
            return nowNs;
        }

        @Override
        public void sleep(Duration pause) {
            nowNs += pause.toNanos();
        }
    }

    @Test
    void aSlowPasswordIsComparedOnceAndFollowsTheConfiguration() {
        User before = new User(bcrypt("old"));
        users = Map.of("ann", before);
        for (int i = 0; i < 3; i++) {
            assertThat(offer("ann", "old", HERE)).isEqualTo(new Known("ann", before));
            assertThat(offer("ann", "new", HERE)).isInstanceOf(Refused.class);
        }
        User after = new User(bcrypt("new"));
        users = Map.of("ann", after);
        assertThat(offer("ann", "old", HERE)).isInstanceOf(Refused.class);
        assertThat(offer("ann", "new", HERE)).isEqualTo(new Known("ann", after));
    }

    @Test
    void manyWhoComeAtOnceWithOneSlowPasswordWaitForOneComparison() {
        users = Map.of("ann", new User(bcrypt("old", 11)));
        long startNs = System.nanoTime();
        refused("ann", "wrong", HERE);
        long oneNs = System.nanoTime() - startNs;
        startNs = System.nanoTime();
        assertThat(IntStream.range(0, 40)
                .mapToObj(
                        _ -> CompletableFuture.supplyAsync(() -> offer("ann", "old", HERE), Thread::startVirtualThread))
                .toList()).allSatisfy(verdict -> assertThat(verdict.join()).isInstanceOf(Known.class));
        assertThat(System.nanoTime() - startNs).isLessThan(20 * oneNs);
    }

    @Test
    void whoGuessesASlowPasswordDoesNotMakeEverybodyWait() {
        User ann = new User(bcrypt("right", 8));
        users = Map.of("ann", ann);
        assertThat(offer("ann", "right", HERE)).isEqualTo(new Known("ann", ann));
        List<CompletableFuture<Verdict>> guesses = IntStream.range(0, 500)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> offer("ann", "x" + i, HERE),
                        Thread::startVirtualThread))
                .toList();
        assertThat(guesses).anySatisfy(guess -> assertThat(guess).failsWithin(Duration.ofMinutes(1))
                .withThrowableOfType(ExecutionException.class)
                .withMessageContaining("Too many passwords are being compared"));
        assertThat(offer("ann", "right", HERE)).isEqualTo(new Known("ann", ann));
    }

    private static Password bcrypt(String password) {
        return bcrypt(password, 4);
    }

    private static Password bcrypt(String password, int cost) {
        return new Password(Password.Kind.BCRYPT, BCrypt.withDefaults().hashToString(cost, password.toCharArray()));
    }

    private Verdict offer(String user, String password, InetAddress from) {
        return authentication.check(Optional.of(new Credentials(user, password)), from, "");
    }

    private Refused refused(String user, String password, InetAddress from) {
        Verdict verdict = offer(user, password, from);
        assertThat(verdict).isInstanceOf(Refused.class);
        return (Refused) verdict;
    }

    private List<Long> delaysMs(int count, String user, InetAddress from) {
        List<Long> delays = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            delays.add(refused(user, "wrong" + i, from).delay().toMillis());
        }
        return delays;
    }

    @Test
    void whoHasNoPasswordIsServedOnThisMachineAndToldElsewhereWhatToDo() {
        assertThat(authentication.check(Optional.empty(), HERE, "")).isInstanceOf(Known.class);
        Refused elsewhere = refused("default", "", ELSEWHERE);
        assertThat(elsewhere.why().code()).isEqualTo(ErrorCode.AUTHENTICATION_FAILED);
        assertThat(elsewhere.why())
                .hasMessageContainingAll("no password", "203.0.113.5", "users.default.password", "no_password");
        assertThat(authentication.wrongPasswordsTotal()).as("nobody guessed").isZero();
    }

    @Test
    void asksForAPasswordWhenNothingWasOffered() {
        users = Map.of("default", new User(Password.plain("pw")));
        assertThat(authentication.check(Optional.empty(), HERE, "Send it.")).isInstanceOfSatisfying(Refused.class,
                r -> {
                    assertThat(r.why().code()).isEqualTo(ErrorCode.REQUIRED_PASSWORD);
                    assertThat(r.why()).hasMessageEndingWith("Send it.");
                    assertThat(r.delay()).isZero();
                });
    }

    @Test
    void wrongPasswordsWaitLongerAndLongerByAddressAndByNameAndAreCounted() {
        assertThat(delaysMs(8, "bob", ELSEWHERE)).containsExactly(100L, 200L, 400L, 800L, 1600L, 3200L, 3200L, 3200L);
        assertThat(delaysMs(1, "somebody", ELSEWHERE)).as("the same address").containsExactly(3200L);
        assertThat(delaysMs(1, "bob", OTHER)).as("the same name").containsExactly(3200L);
        assertThat(delaysMs(1, "alice", HERE)).as("neither").containsExactly(100L);
        assertThat(authentication.wrongPasswordsTotal()).isEqualTo(11);
        assertThat(offer("bob", "pw", ELSEWHERE)).as("the right one does not wait")
                .isInstanceOf(Known.class);
        ticker.sleep(Duration.ofMinutes(6));
        assertThat(delaysMs(1, "bob", ELSEWHERE)).as("forgotten").containsExactly(100L);
    }

    @Test
    void aRightPasswordFromAForeignNetworkIsAsWrongAsAnyOther() {
        users = Map.of("bob", new User(Password.plain("pw"), Networks.THIS_MACHINE, SettingValues.DEFAULTS));
        assertThat(refused("bob", "pw", ELSEWHERE).why()).hasMessage(refused("bob", "x", ELSEWHERE).why().getMessage());
    }

    @Test
    void usersChangeWhileTheNodeRuns() {
        users = Map.of("carol", new User(Password.plain("new")));
        assertThat(offer("carol", "new", ELSEWHERE)).isInstanceOf(Known.class);
        refused("bob", "pw", ELSEWHERE);
    }

    @Test
    void credentialsTravelAsBasicAndAreNeverPrinted() {
        Credentials credentials = new Credentials("bob", "a:b ü");
        assertThat(Credentials.ofBasic(credentials.toBasic())).isEqualTo(credentials);
        assertThat(credentials.toString()).doesNotContain("a:b");
        assertThat(Credentials.ofBasic("basic Og==")).isEqualTo(new Credentials("default", ""));
        assertThatThrownBy(() -> Credentials.ofBasic("Bearer s3cret")).isInstanceOf(UserException.class)
                .hasMessageContaining("'Bearer'")
                .hasMessageNotContaining("s3cret");
        assertThatThrownBy(() -> Credentials.ofBasic("s3cret")).isInstanceOf(UserException.class)
                .hasMessageNotContaining("s3cret");
        assertThatThrownBy(() -> Credentials.ofBasic("Basic ???")).hasMessageContaining("not Base64");
    }
}
