package io.millrace.server.login;

import io.millrace.api.http.Credentials;
import io.millrace.catalog.access.credential.Password;
import io.millrace.catalog.access.credential.Secret;
import io.millrace.values.error.UserException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Compares passwords, where each request brings one. A password that was right from an address is recognized at once, by a
 * fingerprint under a key of this process. Any other waits for its turn, and a wrong one costs a slow hash for any user name. So
 * guesses cannot run side by side, and take as long for a name that does not exist. Outcomes are kept by the secret that they were
 * compared with, so none holds after a change. Thread-safe.
 */
final class SlowPasswords {
    private static final String ALGORITHM = "HmacSHA256";
    private static final int MAX_REMEMBERED = 50_000;
    /** As slow as the hash of a user made by SQL. */
    private static final Secret DECOY = new Password(Password.Kind.BCRYPT, "$2a$10$" + ".".repeat(53));

    private final SecretKeySpec key;
    private final PasswordThrottle turns;
    private final Remembered<Comparison> right = new Remembered<>();
    private final Remembered<Arrival> arrived = new Remembered<>();
    /** Known wrong passwords, so that a client that keeps retrying an old one takes nobody's turn. */
    private final Remembered<Miss> wrong = new Remembered<>();

    private record Comparison(Secret secret, ByteBuffer fingerprint) {}

    private record Arrival(Comparison comparison, InetAddress from) {}

    private record Miss(List<Secret> secrets, ByteBuffer fingerprint) {}

    /** An LRU set. */
    private static final class Remembered<T> {
        private final LinkedHashMap<T, Boolean> byLastUse = new LinkedHashMap<>(16, 0.75f, true);

        synchronized boolean has(T value) {
            return byLastUse.get(value) != null;
        }

        synchronized void add(T value) {
            byLastUse.put(value, true);
            if (byLastUse.size() > MAX_REMEMBERED) {
                byLastUse.pollFirstEntry();
            }
        }
    }

    SlowPasswords(PasswordThrottle turns) {
        this.turns = turns;
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        key = new SecretKeySpec(random, ALGORITHM);
    }

    /**
     * @param secrets       empty if there is no such user
     * @param beforeWaiting runs unless the outcome is known already
     * @throws UserException TOO_MANY_SIMULTANEOUS_QUERIES (202) if it gets no turn
     */
    boolean matches(List<Secret> secrets, Credentials offered, InetAddress from, Runnable beforeWaiting) {
        ByteBuffer fingerprint = fingerprint(offered);
        for (Secret secret : secrets) {
            if (arrived.has(new Arrival(new Comparison(secret, fingerprint), from))) {
                return true;
            }
        }
        if (wrong.has(new Miss(secrets, fingerprint))) {
            return false;
        }
        beforeWaiting.run();
        Optional<Secret> found = turns.during(offered.user(), from,
                () -> compare(secrets, offered.password(), fingerprint));
        found.ifPresent(secret -> arrived.add(new Arrival(new Comparison(secret, fingerprint), from)));
        return found.isPresent();
    }

    private Optional<Secret> compare(List<Secret> secrets, String password, ByteBuffer fingerprint) {
        Miss miss = new Miss(secrets, fingerprint);
        // An earlier turn may have brought the same password.
        if (wrong.has(miss)) {
            return Optional.empty();
        }
        Optional<Secret> found = secrets.stream()
                .filter(secret -> right.has(new Comparison(secret, fingerprint)))
                .findFirst()
                .or(() -> secrets.stream().filter(secret -> secret.matches(password)).findFirst());
        if (found.isPresent()) {
            right.add(new Comparison(found.get(), fingerprint));
            return found;
        }
        if (secrets.stream().noneMatch(Secret::isSlow)) {
            var _ = DECOY.matches(password);
        }
        wrong.add(miss);
        return found;
    }

    private ByteBuffer fingerprint(Credentials offered) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            String both = offered.user().length() + ":" + offered.user() + offered.password();
            return ByteBuffer.wrap(mac.doFinal(both.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has " + ALGORITHM, e);
        }
    }
}
