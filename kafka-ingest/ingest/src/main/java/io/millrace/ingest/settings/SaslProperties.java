package io.millrace.ingest.settings;

import io.millrace.ingest.settings.KafkaTableSettings.ClientSettings;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler;
import org.jspecify.annotations.Nullable;
import software.amazon.msk.auth.iam.IAMClientCallbackHandler;

/** librdkafka's settings of SASL as the Java client's. */
final class SaslProperties {
    static final Set<String> NAMES = Set.of("sasl.username", "sasl.password", "sasl.kerberos.principal",
            "sasl.kerberos.keytab", "sasl.oauthbearer.method", "sasl.oauthbearer.client.id",
            "sasl.oauthbearer.client.credentials.client.id", "sasl.oauthbearer.client.secret",
            "sasl.oauthbearer.client.credentials.client.secret", "sasl.oauthbearer.scope",
            "sasl.oauthbearer.extensions", "sasl.oauthbearer.grant.type");
    private static final String MSK_LOGIN = "software.amazon.msk.auth.iam.IAMLoginModule";

    private SaslProperties() {}

    /** {@code out} has the protocol already, and what goes over unchanged. */
    static void add(Map<String, String> values, Map<String, Object> out, ClientSettings own) {
        String mechanism = given(own.saslMechanism(), (String) out.get(SaslConfigs.SASL_MECHANISM))
                .toUpperCase(Locale.ROOT);
        if (!mechanism.isEmpty()) {
            out.put(SaslConfigs.SASL_MECHANISM, mechanism);
        }
        if (mechanism.equals("AWS_MSK_IAM")) {
            mskIam(own, out);
            return;
        }
        if (out.containsKey(SaslConfigs.SASL_JAAS_CONFIG) && own.saslUsername().isEmpty()) {
            return; // written for Java, and the table has no user of its own
        }
        String user = given(own.saslUsername(), values.get("sasl.username"));
        String password = given(own.saslPassword(), values.get("sasl.password"));
        if (mechanism.equals("OAUTHBEARER")) {
            oidc(values, out);
        } else if (!user.isEmpty()) {
            String module = mechanism.startsWith("SCRAM-")
                    ? "org.apache.kafka.common.security.scram.ScramLoginModule"
                    : "org.apache.kafka.common.security.plain.PlainLoginModule";
            out.put(SaslConfigs.SASL_JAAS_CONFIG, module + " required username=" + jaas(user) + " password="
                    + jaas(password) + ";");
        } else if (mechanism.isEmpty() || mechanism.equals(SaslConfigs.GSSAPI_MECHANISM)) {
            kerberos(values, out);
        }
    }

    /** Amazon's library finds the credentials. A JAAS line of the user's may name a profile or a role for it. */
    private static void mskIam(ClientSettings own, Map<String, Object> out) {
        String protocol = String.valueOf(out.computeIfAbsent("security.protocol", _ -> "SASL_SSL"));
        if (!protocol.startsWith("SASL_")) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The SASL mechanism AWS_MSK_IAM needs the security protocol sasl_ssl, but it is " + protocol);
        }
        if (!own.saslUsername().isEmpty() || !own.saslPassword().isEmpty()) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "AWS_MSK_IAM uses the node's AWS credentials. Remove kafka_sasl_username and kafka_sasl_password");
        }
        if (!own.awsRegion().matches("[a-z0-9-]*")) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "kafka_aws_region is '" + own.awsRegion() + "', but must be a region such as eu-west-1");
        }
        String given = String.valueOf(out.getOrDefault(SaslConfigs.SASL_JAAS_CONFIG, ""));
        StringBuilder login = new StringBuilder(
                given.contains(MSK_LOGIN) ? given.replaceFirst(";\\s*$", "") : MSK_LOGIN + " required");
        if (!own.awsRegion().isEmpty()) {
            option(login, "awsMskRegionProvider", TableAwsRegion.class.getName() + "?region=" + own.awsRegion());
        }
        out.put(SaslConfigs.SASL_JAAS_CONFIG, login.append(';').toString());
        out.putIfAbsent(SaslConfigs.SASL_CLIENT_CALLBACK_HANDLER_CLASS, IAMClientCallbackHandler.class.getName());
    }

    /** With librdkafka's defaults: the brokers' service is called kafka, and without a keytab there is a ticket already. */
    private static void kerberos(Map<String, String> values, Map<String, Object> out) {
        @Nullable
        String keytab = values.get("sasl.kerberos.keytab");
        String protocol = String.valueOf(out.get("security.protocol"));
        if (keytab == null && !protocol.startsWith("SASL_")) {
            return;
        }
        out.putIfAbsent(SaslConfigs.SASL_KERBEROS_SERVICE_NAME, "kafka");
        String principal = values.getOrDefault("sasl.kerberos.principal", "");
        out.put(SaslConfigs.SASL_JAAS_CONFIG, "com.sun.security.auth.module.Krb5LoginModule required "
                + (keytab == null ? "useTicketCache=true doNotPrompt=true"
                        : "useKeyTab=true storeKey=true keyTab=" + jaas(keytab))
                + (principal.isEmpty() ? "" : " principal=" + jaas(principal)) + ";");
    }

    /** A token of an OpenID Connect provider, for a client's id and secret. */
    private static void oidc(Map<String, String> values, Map<String, Object> out) {
        @Nullable
        String url = values.get("sasl.oauthbearer.token.endpoint.url");
        if (!values.getOrDefault("sasl.oauthbearer.method", "default").equalsIgnoreCase("oidc") || url == null) {
            throw KafkaClientConfig.invalid("sasl.oauthbearer.method",
                    "must be oidc for OAUTHBEARER, with sasl_oauthbearer_token_endpoint_url, _client_id and _client_secret");
        }
        if (!values.getOrDefault("sasl.oauthbearer.grant.type", "client_credentials").equals("client_credentials")) {
            throw KafkaClientConfig.invalid("sasl.oauthbearer.grant.type", "must be client_credentials");
        }
        StringBuilder login = new StringBuilder(
                "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required");
        option(login, "clientId", values.getOrDefault("sasl.oauthbearer.client.id",
                values.getOrDefault("sasl.oauthbearer.client.credentials.client.id", "")));
        option(login, "clientSecret", values.getOrDefault("sasl.oauthbearer.client.secret",
                values.getOrDefault("sasl.oauthbearer.client.credentials.client.secret", "")));
        option(login, "scope", values.getOrDefault("sasl.oauthbearer.scope", ""));
        for (String extension : values.getOrDefault("sasl.oauthbearer.extensions", "").split(",", -1)) {
            int end = extension.indexOf('=');
            if (end > 0) {
                option(login, "extension_" + extension.substring(0, end).strip(), extension.substring(end + 1));
            }
        }
        out.put(SaslConfigs.SASL_JAAS_CONFIG, login.append(';').toString());
        out.putIfAbsent(SaslConfigs.SASL_LOGIN_CALLBACK_HANDLER_CLASS, OAuthBearerLoginCallbackHandler.class.getName());
        allow(url);
    }

    /** The client asks no provider that the process does not allow; the node's configuration is what allows it. */
    private static synchronized void allow(String url) {
        String property = BrokerSecurityConfigs.ALLOWED_SASL_OAUTHBEARER_URLS_CONFIG;
        String allowed = System.getProperty(property, "");
        if (!List.of(allowed.split(",", -1)).contains(url)) {
            System.setProperty(property, allowed.isEmpty() ? url : allowed + "," + url);
        }
    }

    private static void option(StringBuilder login, String name, String value) {
        if (!value.isEmpty()) {
            login.append(' ').append(name).append('=').append(jaas(value));
        }
    }

    private static String jaas(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    static String given(String first, @Nullable String second) {
        return !first.isEmpty() || second == null ? first : second;
    }
}
