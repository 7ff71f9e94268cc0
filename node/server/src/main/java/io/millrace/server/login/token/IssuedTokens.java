package io.millrace.server.login.token;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.millrace.server.config.OidcSection;
import io.millrace.sql.access.Identity;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Finds the user of a bearer token, by the current section {@code oidc}. Thread-safe. It may wait for the issuer: not for event loops. */
public final class IssuedTokens {
    private static final int MAX_CHARS = 64 << 10;
    /** For an issuer whose clock is ahead. */
    private static final Duration LEEWAY = Duration.ofMinutes(1);
    /** A name, not an address: OpenID Connect Back-Channel Logout 1.0, section 2.4. Such a token need not have a typ of its own. */
    private static final String LOGOUT_EVENT = "http://schemas.openid.net/event/backchannel-logout";
    /** No HMAC: its key would be the issuer's public one. */
    private static final Set<JWSAlgorithm> ALGORITHMS = Set.of(JWSAlgorithm.RS256, JWSAlgorithm.RS384,
            JWSAlgorithm.RS512, JWSAlgorithm.PS256, JWSAlgorithm.PS384, JWSAlgorithm.PS512, JWSAlgorithm.ES256,
            JWSAlgorithm.ES384, JWSAlgorithm.ES512);

    private final Supplier<Optional<OidcSection>> config;
    private final IssuerPages pages;
    private final InstantSource clock;
    private final AtomicReference<@Nullable IssuerKeys> keys = new AtomicReference<>();

    public IssuedTokens(Supplier<Optional<OidcSection>> config, IssuerPages pages, InstantSource clock) {
        this.config = config;
        this.pages = pages;
        this.clock = clock;
    }

    /** @throws UserException AUTHENTICATION_FAILED (516) with the reason, which quotes nothing of the token */
    public Identity.Token verify(String token) {
        OidcSection section = config.get().orElseThrow(() -> refusal("the node's configuration has no section oidc"));
        JWTClaimsSet claims = signedClaims(token, section);
        Instant now = clock.instant();
        if (!section.issuer().equals(claims.getIssuer())) {
            throw refusal("it is of another issuer");
        }
        if (Collections.disjoint(claims.getAudience(), new HashSet<>(section.audiences()))) {
            throw refusal("it is for another audience");
        }
        if (claims.getClaim("events") instanceof Map<?, ?> events && events.containsKey(LOGOUT_EVENT)) {
            throw refusal("it is a logout token");
        }
        if (claims.getExpirationTime() == null) {
            throw refusal("it has no time of expiry");
        }
        Instant expiry = claims.getExpirationTime().toInstant();
        if (!now.isBefore(expiry)) {
            throw refusal("it expired at " + expiry);
        }
        if (claims.getNotBeforeTime() != null && now.plus(LEEWAY).isBefore(claims.getNotBeforeTime().toInstant())) {
            throw refusal("it is not valid yet");
        }
        if (!(claim(claims, section.userClaim()) instanceof String user) || user.isEmpty()) {
            throw refusal("it has no claim " + section.userClaim() + " with the user's name");
        }
        // Where users sign up by themselves, they can claim any email address.
        if (section.userClaim().equals("email") && "false".equals(String.valueOf(claims.getClaim("email_verified")))) {
            throw refusal("the issuer has not verified its email address");
        }
        return new Identity.Token(user, roles(section, claim(claims, section.groupsClaim())), expiry);
    }

    private JWTClaimsSet signedClaims(String token, OidcSection section) {
        if (token.length() > MAX_CHARS) {
            throw refusal("it is longer than " + MAX_CHARS + " characters");
        }
        IssuerKeys ofIssuer = Objects.requireNonNull(keys.updateAndGet(
                old -> old != null && old.isFor(section) ? old : new IssuerKeys(section, pages, clock)));
        DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
        processor.setJWSTypeVerifier(
                new DefaultJOSEObjectTypeVerifier<>(JOSEObjectType.JWT, new JOSEObjectType("application/jwt"),
                        new JOSEObjectType("at+jwt"), new JOSEObjectType("application/at+jwt"), null));
        processor.setJWSKeySelector(
                new JWSVerificationKeySelector<>(ALGORITHMS, (selector, _) -> ofIssuer.select(selector)));
        processor.setJWTClaimsSetVerifier(null); // its messages quote the token
        try {
            return processor.process(SignedJWT.parse(token), null);
        } catch (ParseException _) {
            throw refusal("it is no signed JSON Web Token");
        } catch (BadJOSEException | JOSEException _) {
            throw refusal(ofIssuer.isFailing()
                    ? "the node cannot read the issuer's keys, and has none that fits. Its log says why"
                    : "it is no ID or access token that one of the issuer's present keys has signed");
        }
    }

    /** A name with dots is a path, unless there is a claim of just that name. */
    private static @Nullable Object claim(JWTClaimsSet claims, String name) {
        if (claims.getClaims().containsKey(name)) {
            return claims.getClaim(name);
        }
        Object value = claims.getClaims();
        for (String step : name.split("\\.", -1)) {
            value = value instanceof Map<?, ?> object ? object.get(step) : null;
        }
        return value;
    }

    private static Set<String> roles(OidcSection section, @Nullable Object groups) {
        Set<String> roles = new HashSet<>(section.roles());
        for (Object group : groups instanceof List<?> list ? list : Collections.singletonList(groups)) {
            if (group instanceof String name) {
                roles.addAll(section.rolesOfGroup().getOrDefault(name, Set.of()));
            }
        }
        return roles;
    }

    private static UserException refusal(String reason) {
        return new UserException(ErrorCode.AUTHENTICATION_FAILED,
                "Authentication failed: the token is refused, because " + reason);
    }
}
