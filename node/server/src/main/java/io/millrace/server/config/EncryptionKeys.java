package io.millrace.server.config;

import io.millrace.api.configfile.ConfigNode;
import io.millrace.storage.s3.S3Encryption;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Reads the server-side encryption of a disk, an endpoint or the section {@code s3}. ClickHouse has keys for KMS, and headers for the rest. */
final class EncryptionKeys {
    private static final String START = "server_side_encryption";
    private static final Map<String, String> HEADERS = Map.of(START, S3Encryption.HEADER,
            START + "_kms_key_id", S3Encryption.KMS_KEY_HEADER,
            START + "_kms_encryption_context", S3Encryption.HEADER + "-context",
            START + "_kms_bucket_key_enabled", S3Encryption.HEADER + "-bucket-key-enabled");

    private EncryptionKeys() {}

    static Stream<String> inForce(ConfigNode node) {
        return Stream.concat(HEADERS.keySet().stream(), Stream.of("header", "access_header")
                .filter(key -> node.texts(key).stream().allMatch(EncryptionKeys::isOfEncryption)));
    }

    private static boolean isOfEncryption(String header) {
        return header.strip().toLowerCase(Locale.ROOT).startsWith(S3Encryption.HEADER);
    }

    static S3Encryption parse(ConfigNode node) {
        Map<String, String> headers = new HashMap<>();
        for (String key : node.children()
                .stream()
                .map(ConfigNode::name)
                .filter(name -> name.startsWith(START))
                .toList()) {
            String header = HEADERS.get(key);
            if (header == null) {
                return S3Encryption.unsupported(key);
            }
            headers.put(header, node.texts(key).stream().findFirst().orElse(""));
        }
        for (String line : Stream.of("header", "access_header")
                .flatMap(key -> node.texts(key).stream())
                .filter(EncryptionKeys::isOfEncryption)
                .toList()) {
            String[] parts = line.split(":", 2);
            String header = parts[0].strip().toLowerCase(Locale.ROOT);
            if (parts.length < 2 || !HEADERS.containsValue(header)) {
                return S3Encryption.unsupported("The header " + header.split("[^\\w-]", 2)[0]);
            }
            headers.put(header, parts[1].strip());
        }
        // As in ClickHouse, an empty id means the key that Amazon keeps for S3.
        if (!headers.isEmpty()) {
            headers.putIfAbsent(S3Encryption.HEADER, S3Encryption.KMS);
        }
        headers.values().removeIf(String::isEmpty);
        headers.computeIfPresent(HEADERS.get(START + "_kms_bucket_key_enabled"),
                (_, text) -> String.valueOf(text.matches("(?i)1|true")));
        String kind = headers.getOrDefault(S3Encryption.HEADER, "");
        return headers.isEmpty() || kind.matches("AES256|aws:kms(:dsse)?") ? S3Encryption.of(headers)
                : S3Encryption.unsupported(START + " '" + kind + "', which is neither AES256 nor aws:kms,");
    }
}
