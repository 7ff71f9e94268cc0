package io.millrace.server.login;

import io.millrace.database.access.credential.Password;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Compares passwords whose hashes take long on purpose, where each request brings one. What was right once is known again by a
 * fingerprint under a key of this process. One comparison runs at a time, so that those who guess get one core at most. Who offers the same waits for
 * the same comparison, and few others may wait: each holds one of the places for statements. Thread-safe.
 */
final class SlowPasswords {
    private static final String ALGORITHM = "HmacSHA256";

    private static final int MAX_COMPARED = 32;

    private final SecretKeySpec key;
    private final Map<Password, byte[]> right = new ConcurrentHashMap<>();
    /** What is being compared, or waits for it. */
    private final Map<Offer, CompletableFuture<Boolean>> compared = new ConcurrentHashMap<>();

    private record Offer(Password password, ByteBuffer fingerprint) {}

    SlowPasswords() {
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        key = new SecretKeySpec(random, ALGORITHM);
    }

    boolean matches(Password password, String offered) {
        if (!password.isSlow()) {
            return password.matches(offered);
        }
        byte[] fingerprint = fingerprint(offered);
        if (isKnown(password, fingerprint)) {
            return true;
        }
        Offer offer = new Offer(password, ByteBuffer.wrap(fingerprint));
        if (compared.size() >= MAX_COMPARED && !compared.containsKey(offer)) {
            throw new UserException(ErrorCode.TOO_MANY_SIMULTANEOUS_QUERIES,
                    "Too many passwords are being compared at the moment. Try again");
        }
        CompletableFuture<Boolean> mine = new CompletableFuture<>();
        CompletableFuture<Boolean> sameBefore = compared.putIfAbsent(offer, mine);
        if (sameBefore != null) {
            return sameBefore.join();
        }
        try {
            boolean isRight = compare(password, offered);
            if (isRight) {
                right.put(password, fingerprint);
            }
            mine.complete(isRight);
            return isRight;
        } finally {
            mine.complete(false); // unless it is told already
            compared.remove(offer);
        }
    }

    private synchronized boolean compare(Password password, String offered) {
        return password.matches(offered);
    }

    private boolean isKnown(Password password, byte[] fingerprint) {
        byte[] known = right.get(password);
        return known != null && MessageDigest.isEqual(known, fingerprint);
    }

    private byte[] fingerprint(String offered) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return mac.doFinal(offered.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + ALGORITHM, e);
        }
    }
}
