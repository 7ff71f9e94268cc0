package io.millrace.server.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.millrace.api.http.Credentials;
import io.millrace.catalog.access.DirectGrants;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.LoginMethod;
import io.millrace.catalog.access.NameSet;
import io.millrace.catalog.access.ProfileElements;
import io.millrace.catalog.access.StoredUser;
import io.millrace.catalog.access.credential.Networks;
import io.millrace.catalog.access.credential.Password;
import io.millrace.catalog.access.credential.PasswordHash;
import io.millrace.coordination.meter.Meters;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.audit.AuditTrail;
import io.millrace.database.session.ClientFacts;
import io.millrace.server.config.User;
import io.millrace.server.login.Verdict.Known;
import io.millrace.server.login.Verdict.Refused;
import io.millrace.sql.access.Identity;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.UserClauses;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AuthenticationTest {
    private static final InetAddress HERE = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress ELSEWHERE = InetAddress.ofLiteral("203.0.113.5");
    private static final InetAddress OTHER = InetAddress.ofLiteral("203.0.113.6");

    private static final UserClauses.Host ANYWHERE = new UserClauses.Host(UserClauses.HostKind.ANY, "");

    private final HandTicker ticker = new HandTicker();
    private Map<String, User> users = Map.of("default",
            new User(Password.NONE, Networks.THIS_MACHINE, SettingValues.DEFAULTS), "bob",
            new User(Password.plain("pw")));
    private Directory directory = Directory.EMPTY;
    private boolean isStarting;
    private Instant now = Instant.EPOCH;
    /** A token is the name of its user. */
    private final Authentication authentication = new Authentication(() -> users, this::directory,
            token -> new Identity.Token(token, Set.of("staff"), Instant.MAX), () -> false, AuditTrail.NONE, () -> now,
            ticker, Meters.NONE);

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
            assertThat(offer("ann", "old", HERE)).isInstanceOf(Known.class);
            assertThat(offer("ann", "new", HERE)).isInstanceOf(Refused.class);
        }
        User after = new User(bcrypt("new"));
        users = Map.of("ann", after);
        assertThat(offer("ann", "old", HERE)).isInstanceOf(Refused.class);
        assertThat(offer("ann", "new", HERE)).isInstanceOf(Known.class);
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
    void onlyAPasswordThatIsNewFromAnAddressWaits() {
        AtomicInteger waits = new AtomicInteger();
        List<Integer> seen = new ArrayList<>();
        for (String attempt : List.of("bob pw", "bob pw", "bob old", "bob old", "nobody pw", "nobody pw")) {
            String[] words = attempt.split(" ", -1);
            authentication.logIn(new Offer.Named(new Credentials(words[0], words[1])), client(HERE),
                    waits::incrementAndGet);
            seen.add(waits.get());
        }
        assertThat(seen).containsExactly(1, 1, 2, 2, 3, 3);
        authentication.logIn(new Offer.Named(new Credentials("bob", "pw")), client(OTHER), waits::incrementAndGet);
        assertThat(waits).as("or a stranger could guess at full speed").hasValue(4);
    }

    @Test
    void aStoredUserHasSeveralPasswordsEachWithItsEnd() {
        store("ann", ANYWHERE, password("old").until(Optional.of(now.plusSeconds(5))), password("new"));
        assertThat(offer("ann", "old", HERE)).isInstanceOfSatisfying(Known.class, known -> {
            assertThat(known.identity()).isInstanceOf(Identity.Stored.class);
            assertThat(known.database()).isEqualTo("home");
        });
        refused("ann", "", HERE);
        now = now.plusSeconds(5);
        refused("ann", "old", HERE);
        assertThat(offer("ann", "new", HERE)).isInstanceOf(Known.class);
    }

    @Test
    void hostsHoldAlsoWithoutAPassword() {
        store("ann", new UserClauses.Host(UserClauses.HostKind.LIKE, "203.0.%._"), LoginMethod.NO_PASSWORD);
        assertThat(offer("ann", "any", ELSEWHERE)).isInstanceOf(Known.class);
        refused("ann", "", HERE);
    }

    @Test
    void theConfigurationWinsAndAConnectionDoesNotPassToANamesake() {
        store("bob", ANYWHERE, LoginMethod.NO_PASSWORD);
        refused("bob", "", HERE);
        store("ann", ANYWHERE, LoginMethod.NO_PASSWORD);
        Offer offer = new Offer.Named(new Credentials("ann", ""));
        Known first = (Known) offer("ann", "", HERE);
        assertThat(authentication.confirm(first, offer, client(HERE))).isEqualTo(first);
        store("ann", ANYWHERE, LoginMethod.NO_PASSWORD);
        assertThat(authentication.confirm(first, offer, client(HERE))).isInstanceOf(Refused.class);
    }

    @ParameterizedTest
    @CsvSource({"CERTIFICATE_CN, app.example, true", "CERTIFICATE_CN, *.example, true", "CERTIFICATE_CN, *, false",
        "CERTIFICATE_CN, app, false", "CERTIFICATE_SAN, app.example, false",
        "CERTIFICATE_SAN, URI:spiffe://x/*/c, true",
        "CERTIFICATE_SAN, URI:spiffe://x/*, false"})
    void aCertificateMustHaveOneOfTheNames(UserClauses.MethodKind kind, String name, boolean isAdmitted) {
        store("ann", ANYWHERE, new LoginMethod(kind, Optional.empty(), List.of(name), Optional.empty()));
        Offer offer = new Offer.Named(new Credentials("ann", ""),
                new CertificateNames(List.of("app.example"), List.of("URI:spiffe://x/a.b/c")));
        assertThat(authentication.logIn(offer, client(HERE), () -> {}) instanceof Known).isEqualTo(isAdmitted);
    }

    @Test
    void aTokenIsAStoredUserOnlyIfThatUserTakesTokens() {
        store("ann", ANYWHERE, new LoginMethod(UserClauses.MethodKind.JWT, Optional.empty(), List.of(),
                Optional.of(now.plusSeconds(5))));
        store("open", ANYWHERE, LoginMethod.NO_PASSWORD);
        assertThat(((Known) token("ann")).identity()).isInstanceOfSatisfying(Identity.Stored.class,
                ann -> assertThat(ann.tokenRoles()).containsExactly("staff"));
        assertThat(((Known) token("stranger")).identity()).isInstanceOf(Identity.Token.class);
        refused("ann", "", HERE);
        now = now.plusSeconds(5);
        assertThat(List.of(token("ann"), token("open"), token("default"))).hasOnlyElementsOfType(Refused.class);
    }

    @Test
    void aStartingNodeDoesNotTellWhoIsInItsConfiguration() {
        isStarting = true;
        List<String> answers = Stream.of("bob", "nobody").map(name -> {
            long startNs = ticker.nanoTime();
            AtomicInteger turns = new AtomicInteger();
            Throwable answer = catchThrowable(() -> authentication
                    .logIn(new Offer.Named(new Credentials(name, "wrong")), client(HERE), turns::incrementAndGet));
            return (ticker.nanoTime() - startNs) + " ns, " + turns + " turns, " + answer;
        }).toList();
        assertThat(answers.getFirst()).isEqualTo(answers.getLast()).contains("not ready");
        assertThat(offer("bob", "pw", HERE)).isInstanceOf(Known.class);
        assertThat(authentication.wrongPasswordsTotal()).as("the other may have been right").isEqualTo(1);
        isStarting = false;
        assertThat(delaysMs(1, "bob", OTHER)).isEqualTo(delaysMs(1, "nobody", ELSEWHERE));
    }

    private Directory directory() {
        if (isStarting) {
            ticker.sleep(Duration.ofSeconds(30));
            throw new UserException(ErrorCode.KEEPER_EXCEPTION, "The node is not ready yet");
        }
        return directory;
    }

    private Verdict token(String name) {
        return authentication.logIn(new Offer.Bearer(name), client(HERE), () -> {});
    }

    private void store(String name, UserClauses.Host host, LoginMethod... methods) {
        directory = directory.with(new StoredUser(UUID.randomUUID(), name, DirectGrants.NONE, List.of(methods),
                List.of(host), NameSet.ALL, "home", NameSet.ALL, ProfileElements.NONE));
    }

    private static LoginMethod password(String password) {
        return new LoginMethod(UserClauses.MethodKind.PASSWORD,
                Optional.of(PasswordHash.ofBcrypt(bcrypt(password).text())), List.of(), Optional.empty());
    }

    private static ClientFacts client(InetAddress from) {
        return ClientFacts.http(from, "");
    }

    private static Password bcrypt(String password) {
        return bcrypt(password, 4);
    }

    private static Password bcrypt(String password, int cost) {
        return new Password(Password.Kind.BCRYPT, BCrypt.withDefaults().hashToString(cost, password.toCharArray()));
    }

    private Verdict offer(String user, String password, InetAddress from) {
        return authentication.logIn(new Offer.Named(new Credentials(user, password)), client(from), () -> {});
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
        assertThat(authentication.logIn(new Offer.Nothing("", CertificateNames.NONE), client(HERE), () -> {}))
                .isInstanceOf(Known.class);
        Refused elsewhere = refused("default", "", ELSEWHERE);
        assertThat(elsewhere.why().code()).isEqualTo(ErrorCode.AUTHENTICATION_FAILED);
        assertThat(elsewhere.why())
                .hasMessageContainingAll("no password", "203.0.113.5", "users.default.password", "no_password");
        assertThat(authentication.wrongPasswordsTotal()).as("nobody guessed").isZero();
    }

    @Test
    void asksForAPasswordWhenNothingWasOffered() {
        users = Map.of("default", new User(Password.plain("pw")));
        assertThat(authentication.logIn(new Offer.Nothing("Send it.", CertificateNames.NONE), client(HERE), () -> {}))
                .isInstanceOfSatisfying(Refused.class,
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
