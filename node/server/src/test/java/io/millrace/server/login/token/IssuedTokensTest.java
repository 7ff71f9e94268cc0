package io.millrace.server.login.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.millrace.server.config.OidcSection;
import io.millrace.sql.access.Identity;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class IssuedTokensTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final Instant EXPIRY = START.plus(Duration.ofDays(1));

    private final MockIssuer issuer = new MockIssuer("https://issuer.example");
    private Instant now = START;
    private OidcSection section = section(issuer.address(), "groups");
    private final IssuedTokens tokens = new IssuedTokens(() -> Optional.of(section), issuer, () -> now);

    private static OidcSection section(String address, String groupsClaim) {
        return new OidcSection(address, Set.of(MockIssuer.AUDIENCE), Optional.empty(), "sub", groupsClaim,
                Map.of("/data", Set.of("analyst")), Set.of("staff"));
    }

    private JWTClaimsSet.Builder ann() {
        return issuer.claims("ann", EXPIRY, "/data", "admin");
    }

    private void assertRefused(String token, String reason) {
        assertThatThrownBy(() -> tokens.verify(token)).isInstanceOfSatisfying(UserException.class,
                e -> assertThat(e.code()).isEqualTo(ErrorCode.AUTHENTICATION_FAILED)).hasMessageContaining(reason);
    }

    @Test
    void onlyMappedGroupsGiveRoles() {
        assertThat(tokens.verify(issuer.sign(ann())))
                .isEqualTo(new Identity.Token("ann", Set.of("analyst", "staff"), EXPIRY));
        section = section(issuer.address(), "realm.roles");
        assertThat(tokens.verify(issuer.sign(ann())).roles()).containsExactly("staff");
        assertThat(tokens.verify(issuer.sign(ann().claim("realm", Map.of("roles", "/data")))).roles())
                .contains("analyst");
    }

    @Test
    void eachClaimIsChecked() {
        assertRefused(issuer.sign(ann().expirationTime(Date.from(START))), "expired at");
        assertRefused(issuer.sign(ann().expirationTime(null)), "no time of expiry");
        assertRefused(issuer.sign(ann().notBeforeTime(Date.from(START.plusSeconds(60)))), "not valid yet");
        assertRefused(issuer.sign(ann().issuer("https://other.example")), "another issuer");
        assertRefused(issuer.sign(ann().issuer(null)), "another issuer");
        assertRefused(issuer.sign(ann().audience("grafana")), "another audience");
        assertRefused(issuer.sign(ann().audience((String) null)), "another audience");
        assertRefused(issuer.sign(ann().subject("")), "no claim sub");
    }

    @Test
    void onlyTheIssuersSignatureCounts() throws JOSEException {
        assertRefused(new PlainJWT(ann().build()).serialize(), "no signed");
        assertRefused(new MockIssuer(issuer.address()).sign(ann()), "present keys");
        SignedJWT byPublicKey = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), ann().build());
        byPublicKey.sign(new MACSigner(issuer.key().toPublicKey().getEncoded()));
        assertRefused(byPublicKey.serialize(), "present keys");
        String[] own = issuer.sign(ann()).split("\\.", -1);
        assertRefused(own[0] + "." + ann().subject("root").build().toPayload().toBase64URL() + "." + own[2],
                "present keys");
    }

    @Test
    void damagedTokensAreRefusedAndNothingElse() {
        String token = issuer.sign(ann());
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            int from = random.nextInt(token.length() - 1);
            assertRefused(token.substring(0, from) + List.of("", ".", "bnVsbA.").get(round % 3)
                    + token.substring(random.nextInt(from + 1, token.length() + 1)), "token is refused");
        }
    }

    @Test
    void aNewKeyCountsAtOnceAndAWithdrawnOneNotForLong() {
        String old = issuer.sign(ann());
        assertThat(tokens.verify(old).name()).isEqualTo("ann");
        issuer.rotate();
        now = now.plus(IssuerKeys.PAUSE);
        String next = issuer.sign(ann());
        assertThat(tokens.verify(next).name()).isEqualTo("ann");
        assertRefused(old, "present keys");
        assertThat(issuer.keyReadings()).as("an unknown key does not make it ask at once again").isEqualTo(2);
        issuer.rotate();
        now = now.plus(IssuerKeys.FRESH);
        assertRefused(next, "present keys");
    }

    @Test
    void knownKeysOutlastAShortOutage() {
        String token = issuer.sign(ann());
        assertThat(tokens.verify(token).name()).isEqualTo("ann");
        issuer.goAway();
        now = START.plus(IssuerKeys.FRESH);
        assertThat(tokens.verify(token).name()).isEqualTo("ann");
        now = START.plus(IssuerKeys.USABLE);
        assertRefused(token, "present keys");
    }

    @Test
    void keysComeOnlyFromTheConfiguredIssuerAndOverTls() {
        section = section("https://other.example", "groups");
        assertRefused(issuer.sign(ann().issuer("https://other.example")), "present keys");
        assertThat(OidcSection.safeAddress("http://127.0.0.1.example/keys")).isEmpty();
        assertThat(OidcSection.safeAddress("http://127.0.0.1:8080/keys")).isPresent();
    }
}
