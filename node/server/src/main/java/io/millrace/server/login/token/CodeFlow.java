package io.millrace.server.login.token;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.millrace.server.config.OidcSection;
import io.millrace.server.outbound.RareRequests;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The node's part in the authorization code flow with PKCE (RFC 7636), by which the console gets a token. The browser keeps the state,
 * the nonce and the verifier; the node keeps nothing, so any node can take any step. Thread-safe. It waits for the issuer.
 */
public final class CodeFlow {
    private final Supplier<Optional<OidcSection>> config;
    private final IssuerPages pages;
    private final RareRequests requests;
    private final IssuedTokens tokens;

    /** Where the browser is to go, and with what. */
    public record Start(URI endpoint, String clientId, String scope) {}

    public CodeFlow(Supplier<Optional<OidcSection>> config, IssuerPages pages, RareRequests requests,
            IssuedTokens tokens) {
        this.config = config;
        this.pages = pages;
        this.requests = requests;
        this.tokens = tokens;
    }

    public boolean isOffered() {
        return config.get().flatMap(OidcSection::client).isPresent();
    }

    public Start start() throws IOException, InterruptedException {
        OidcSection section = section();
        OidcSection.Client client = section.client().orElseThrow();
        return new Start(IssuerDocument.address(section.issuer(), pages, "authorization_endpoint"), client.id(),
                client.scope());
    }

    /**
     * @return the access token if nodes take it, or else the ID token
     * @throws UserException AUTHENTICATION_FAILED (516) with the reason
     */
    public String redeem(String code, String verifier, String redirectUri, String nonce)
            throws IOException, InterruptedException {
        OidcSection section = section();
        OidcSection.Client client = section.client().orElseThrow();
        Map<String, String> form = new HashMap<>(Map.of("grant_type", "authorization_code", "client_id", client.id(),
                "code", code, "code_verifier", verifier, "redirect_uri", redirectUri));
        client.secret().ifPresent(secret -> form.put("client_secret", secret));
        Map<String, Object> answer = post(IssuerDocument.address(section.issuer(), pages, "token_endpoint"), form);
        if (!(answer.get("id_token") instanceof String idToken)) {
            throw refusal("the issuer has given no ID token: "
                    + answer.getOrDefault("error_description", answer.getOrDefault("error", "it does not say why")));
        }
        checkIdToken(idToken, section.issuer(), client.id(), nonce);
        String accessToken = String.valueOf(answer.get("access_token"));
        try {
            var _ = tokens.verify(accessToken);
            return accessToken;
        } catch (UserException ofAccess) {
            try {
                var _ = tokens.verify(idToken);
                return idToken;
            } catch (UserException ofId) {
                throw refusal("the node takes neither token. Access token: " + ofAccess.getMessage() + ". ID token: "
                        + ofId.getMessage());
            }
        }
    }

    /** The token has come straight from the issuer, so its signature need not be checked: OpenID Connect Core 1.0, section 3.1.3.7. */
    private static void checkIdToken(String token, String issuer, String clientId, String nonce) {
        JWTClaimsSet claims;
        try {
            claims = SignedJWT.parse(token).getJWTClaimsSet();
        } catch (ParseException _) {
            throw refusal("the ID token is no signed JSON Web Token");
        }
        if (!issuer.equals(claims.getIssuer()) || !claims.getAudience().contains(clientId)
                || !clientId.equals(Objects.requireNonNullElse(claims.getClaim("azp"), clientId))) {
            throw refusal("the ID token is of another issuer, or for another client");
        }
        if (!nonce.equals(claims.getClaim("nonce"))) {
            throw refusal("the ID token has the nonce of another sign-on");
        }
    }

    private Map<String, Object> post(URI endpoint, Map<String, String> fields)
            throws IOException, InterruptedException {
        String form = fields.entrySet()
                .stream()
                .map(field -> field.getKey() + "=" + URLEncoder.encode(field.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        HttpRequest request = HttpRequest.newBuilder(endpoint)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(form))
                .build();
        return IssuerDocument.parse(requests.send(request, Duration.ofSeconds(3), Duration.ofSeconds(10)).body());
    }

    private OidcSection section() {
        return config.get()
                .filter(section -> section.client().isPresent())
                .orElseThrow(() -> refusal("the node's configuration has no oidc.client_id"));
    }

    private static UserException refusal(String reason) {
        return new UserException(ErrorCode.AUTHENTICATION_FAILED, "Single sign-on failed, because " + reason);
    }
}
