package io.millrace.ingest.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** OpenSSL's names of cipher suites as Java has them. */
final class CipherSuites {
    private static final Pattern OPENSSL = Pattern.compile(
            "(?:(ECDHE|DHE)-(RSA|ECDSA)-)?(?:(AES)(128|256)(?:-(GCM))?|(CHACHA20)-POLY1305)(?:-(SHA(?:256|384)?))?");
    /** OpenSSL's list is of the suites up to TLS 1.2; these are always on. */
    private static final List<String> TLS_1_3 = List.of("TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_AES_128_GCM_SHA256");

    private CipherSuites() {}

    /** {@code list} as the Java client takes it; names that are Java's already are left as they are. */
    static String of(String list) {
        List<String> out = new ArrayList<>();
        boolean isOpenSsl = false;
        for (String part : list.split("[:, ]+", -1)) {
            if (part.startsWith("TLS_") || part.startsWith("SSL_")) {
                out.add(part);
            } else if (!part.isEmpty()) {
                out.add(translated(part));
                isOpenSsl = true;
            }
        }
        if (isOpenSsl) {
            TLS_1_3.stream().filter(suite -> !out.contains(suite)).forEach(out::add);
        }
        return String.join(",", out);
    }

    private static String translated(String name) {
        Matcher parts = OPENSSL.matcher(name);
        if (!parts.matches()) {
            throw KafkaClientConfig.invalid("ssl.cipher.suites", "has '" + name
                    + "', which Java has no name for: list single suites, such as ECDHE-RSA-AES256-GCM-SHA384");
        }
        String exchange = parts.group(1) == null ? "RSA" : parts.group(1) + "_" + parts.group(2);
        String cipher = parts.group(6) != null ? "CHACHA20_POLY1305"
                : "AES_" + parts.group(4) + "_" + (parts.group(5) == null ? "CBC" : parts.group(5));
        String hash = parts.group(7) == null ? "SHA256" : parts.group(7);
        return "TLS_" + exchange + "_WITH_" + cipher + "_" + hash;
    }
}
