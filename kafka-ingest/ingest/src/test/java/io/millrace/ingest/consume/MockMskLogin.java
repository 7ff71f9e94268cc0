package io.millrace.ingest.consume;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.Provider;
import java.security.Security;
import java.util.HexFormat;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.security.auth.callback.CallbackHandler;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import javax.security.sasl.SaslServerFactory;
import org.apache.kafka.common.errors.SaslAuthenticationException;

/** The brokers' side of AWS_MSK_IAM, for a broker in this process. It computes the signature (AWS's version 4) itself, from the secret. */
final class MockMskLogin implements SaslServer {
    static final String MECHANISM = "AWS_MSK_IAM";
    static final String KEY_ID = "MADEUPKEYID";
    static final String SECRET = "made-up-secret";
    static final String REGION = "eu-west-3";

    private boolean isComplete;

    /** Makes the mechanism known to the process. */
    static void install() {
        Security.addProvider(new MockProvider());
    }

    private static final class MockProvider extends Provider {
        MockProvider() {
            super("MockMskLogin", "1", "A stand-in for Amazon MSK");
            putService(new Service(this, "SaslServerFactory", MECHANISM, Factory.class.getName(), null, null) {
                @Override
                public Object newInstance(Object parameter) {
                    return new Factory();
                }
            });
        }
    }

    private static final class Factory implements SaslServerFactory {
        @Override
        public SaslServer createSaslServer(String mechanism, String protocol, String host, Map<String, ?> properties,
                CallbackHandler callbacks) {
            return new MockMskLogin();
        }

        @Override
        public String[] getMechanismNames(Map<String, ?> properties) {
            return new String[] {MECHANISM};
        }
    }

    @Override
    public byte[] evaluateResponse(byte[] response) throws SaslException {
        try {
            JsonNode payload = new ObjectMapper().readTree(response);
            if (!payload.path("x-amz-signature").asText().equals(signature(payload))) {
                throw new SaslAuthenticationException("Access denied: the signature does not match");
            }
        } catch (IOException | GeneralSecurityException e) {
            throw new SaslException("not a signed payload", e);
        }
        isComplete = true;
        return bytes("{\"version\":\"2020_10_22\",\"request-id\":\"1\"}");
    }

    private static String signature(JsonNode payload) throws GeneralSecurityException {
        String time = payload.path("x-amz-date").asText();
        String scope = time.substring(0, 8) + "/" + REGION + "/kafka-cluster/aws4_request";
        String query = "Action=kafka-cluster%3AConnect&X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential="
                + (KEY_ID + "/" + scope).replace("/", "%2F") + "&X-Amz-Date=" + time + "&X-Amz-Expires="
                + payload.path("x-amz-expires").asText() + "&X-Amz-SignedHeaders=host";
        String request = String.join("\n", "GET", "/", query, "host:localhost", "", "host", sha256(""));
        byte[] key = bytes("AWS4" + SECRET);
        for (String part : scope.split("/", -1)) {
            key = hmac(key, part);
        }
        return HexFormat.of().formatHex(hmac(key, String.join("\n", "AWS4-HMAC-SHA256", time, scope, sha256(request))));
    }

    private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return mac.doFinal(bytes(text));
    }

    private static String sha256(String text) throws GeneralSecurityException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes(text)));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public String getMechanismName() {
        return MECHANISM;
    }

    @Override
    public boolean isComplete() {
        return isComplete;
    }

    @Override
    public String getAuthorizationID() {
        return KEY_ID;
    }

    @Override
    public byte[] unwrap(byte[] incoming, int offset, int length) {
        throw new IllegalStateException("the mechanism has no security layer");
    }

    @Override
    public byte[] wrap(byte[] outgoing, int offset, int length) {
        throw new IllegalStateException("the mechanism has no security layer");
    }

    @Override
    public Object getNegotiatedProperty(String name) {
        return null;
    }

    @Override
    public void dispose() {}
}
