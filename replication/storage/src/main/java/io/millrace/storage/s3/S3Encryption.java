package io.millrace.storage.s3;

import java.util.Map;
import java.util.Optional;

/**
 * How S3 is to encrypt new objects. Reading needs nothing.
 *
 * @param headers of each request that begins an object
 * @param refusal why that cannot be done as it was asked for. Then every write fails, and what is stored can still be read
 */
public record S3Encryption(Map<String, String> headers, Optional<String> refusal) {
    public static final String HEADER = "x-amz-server-side-encryption";
    public static final String KMS_KEY_HEADER = HEADER + "-aws-kms-key-id";
    public static final String KMS = "aws:kms";
    /** The bucket's default encryption. */
    public static final S3Encryption DEFAULT = of(Map.of());

    public S3Encryption {
        headers = Map.copyOf(headers);
    }

    public static S3Encryption of(Map<String, String> headers) {
        return new S3Encryption(headers, Optional.empty());
    }

    /** @param what the key or property that asks for it, without a secret */
    public static S3Encryption unsupported(String what) {
        return new S3Encryption(Map.of(),
                Optional.of(what + " is not supported. Use server-side encryption with S3's keys or with KMS"));
    }

    public S3Encryption or(S3Encryption other) {
        return equals(DEFAULT) ? other : this;
    }
}
