package io.millrace.backup.format;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.codec.StoredAs;
import io.millrace.coordination.failure.CorruptionException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The key that PBKDF2 with HMAC-SHA256 makes of a password. Immutable.
 * <p>
 * A sealed piece is 16 random bytes, then chunks of 64 KiB in AES-256-GCM, each with its tag. The piece's own key is the HMAC-SHA256 of the
 * random bytes, and a chunk's nonce is its number. So no nonce is used twice with one key, however often a piece is written.
 */
public final class BackupKey {
    /** As OWASP advises for this hash. */
    public static final int ITERATIONS = 600_000;
    static final int CHUNK_BYTES = 64 << 10;
    static final int SALT_BYTES = 16;
    static final int TAG_BYTES = 16;

    /** For messages to other nodes. It has the secret: never store it. */
    public static final StoredAs<BackupKey, ?> IN_MESSAGES = new StoredAs<>(BackupKey.class, Sent.class,
            key -> new Sent(key.recipe, HexFormat.of().formatHex(key.secret)),
            sent -> new BackupKey(HexFormat.of().parseHex(sent.secret), sent.recipe.salt, sent.recipe.iterations));

    private static final int MAX_ITERATIONS = 20_000_000;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final byte[] secret;
    private final Recipe recipe;

    /**
     * What makes the key of its password again. It is no secret.
     *
     * @param check tells a wrong password from damage
     */
    public record Recipe(String salt, int iterations, String check) {
        static final JsonCodec<Recipe> CODEC = JsonCodec.bare(Recipe.class);

        public Recipe {
            if (iterations < 1 || iterations > MAX_ITERATIONS || HexFormat.of().parseHex(salt).length != SALT_BYTES) {
                throw new IllegalArgumentException("salt=" + salt + " iterations=" + iterations);
            }
        }

        /** Empty for a wrong password. It takes its time. */
        public Optional<BackupKey> unlock(String password) {
            return Optional.of(derive(password, salt, iterations)).filter(key -> key.recipe.equals(this));
        }
    }

    private record Sent(@Stored(inline = true) Recipe recipe, String secret) {}

    private BackupKey(byte[] secret, String salt, int iterations) {
        this.secret = secret;
        this.recipe = new Recipe(salt, iterations,
                HexFormat.of().formatHex(mac(secret, "check".getBytes(StandardCharsets.UTF_8))));
    }

    public static BackupKey create(String password, int iterations) {
        return derive(password, HexFormat.of().formatHex(newSalt()), iterations);
    }

    private static BackupKey derive(String password, String salt, int iterations) {
        try {
            PBEKeySpec spec = new PBEKeySpec(password.toCharArray(), HexFormat.of().parseHex(salt), iterations, 256);
            return new BackupKey(SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(spec).getEncoded(),
                    salt, iterations);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has PBKDF2", e);
        }
    }

    public Recipe recipe() {
        return recipe;
    }

    /** How much of a file a piece takes. */
    public static long storedBytes(Optional<BackupKey> key, long plainBytes) {
        return key.isEmpty() || plainBytes == 0 ? plainBytes
                : SALT_BYTES + plainBytes + Math.ceilDiv(plainBytes, CHUNK_BYTES) * TAG_BYTES;
    }

    static byte[] newSalt() {
        byte[] salt = new byte[SALT_BYTES];
        RANDOM.nextBytes(salt);
        return salt;
    }

    /** A short text as one chunk, in Base64. */
    String seal(String text) {
        byte[] plain = text.getBytes(StandardCharsets.UTF_8);
        byte[] salt = newSalt();
        byte[] sealed = new byte[plain.length + TAG_BYTES];
        chunks(salt).seal(plain, plain.length, sealed);
        return Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(SALT_BYTES + sealed.length).put(salt).put(sealed).array());
    }

    /** @throws CorruptionException it is not what {@link #seal} gave */
    String unseal(String text) {
        byte[] all = Base64.getDecoder().decode(text);
        if (all.length >= SALT_BYTES + TAG_BYTES) {
            byte[] sealed = Arrays.copyOfRange(all, SALT_BYTES, all.length);
            byte[] plain = new byte[sealed.length - TAG_BYTES];
            if (chunks(Arrays.copyOf(all, SALT_BYTES)).unseal(sealed, sealed.length, plain)) {
                return new String(plain, StandardCharsets.UTF_8);
            }
        }
        throw new CorruptionException("the secrets cannot be decrypted");
    }

    Chunks chunks(byte[] salt) {
        return new Chunks(new SecretKeySpec(mac(secret, salt), "AES"));
    }

    private static byte[] mac(byte[] key, byte[] text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(text);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has HMAC", e);
        }
    }

    /** The chunks of one piece, in order. Owned by one thread. */
    static final class Chunks {
        private final SecretKeySpec key;
        private final Cipher cipher;
        private long number;

        private Chunks(SecretKeySpec key) {
            this.key = key;
            try {
                this.cipher = Cipher.getInstance("AES/GCM/NoPadding");
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("every Java has AES-GCM", e);
            }
        }

        void seal(byte[] plain, int count, byte[] into) {
            var _ = next(Cipher.ENCRYPT_MODE, plain, count, into);
        }

        /** @return false if the chunk was changed */
        boolean unseal(byte[] sealed, int count, byte[] into) {
            return next(Cipher.DECRYPT_MODE, sealed, count, into);
        }

        private boolean next(int mode, byte[] from, int count, byte[] into) {
            try {
                cipher.init(mode, key,
                        new GCMParameterSpec(TAG_BYTES * 8, ByteBuffer.allocate(12).putLong(4, number++).array()));
                cipher.doFinal(from, 0, count, into);
                return true;
            } catch (AEADBadTagException e) {
                return false;
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("AES-GCM refuses a chunk of " + count + " bytes", e);
            }
        }
    }
}
