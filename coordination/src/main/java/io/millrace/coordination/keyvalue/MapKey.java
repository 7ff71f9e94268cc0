package io.millrace.coordination.keyvalue;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;

/** The znode name of a key. It has a fixed length, so the number of keys limits the size of their list. */
public record MapKey(String name) {
    public static MapKey of(byte[] key) {
        try {
            byte[] hash = Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(key), 16);
            return new MapKey(Base64.getUrlEncoder().withoutPadding().encodeToString(hash));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
