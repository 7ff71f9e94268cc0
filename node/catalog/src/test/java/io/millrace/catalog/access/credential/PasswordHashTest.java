package io.millrace.catalog.access.credential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.millrace.catalog.access.credential.PasswordHash.Declared;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class PasswordHashTest {
    /** Of the password "test" and the salt "a:b", by sha256sum. */
    private static final String SHA256 = "0b9ec68f204e39413bd95d9d52a3fb076937f9e738d012caef2f59c4ce0beeb8";
    /** Of "test", by openssl. */
    private static final String DOUBLE_SHA1 = "94bdcebe19083ce2a1f959fd02f964c7af4cfc29";

    /** Of "test", by libxcrypt. */
    @Test
    void readsVersion1() throws IOException {
        try (InputStream in = PasswordHashTest.class.getResourceAsStream("/golden/password-hashes-v1.txt")) {
            assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8).lines()).hasSize(4).allSatisfy(line -> {
                PasswordHash hash = PasswordHash.decode(line);
                assertThat(hash.encode()).isEqualTo(line);
                assertThat(hash.matches("test")).isTrue();
                assertThat(hash.matches("tesu")).isFalse();
            });
        }
    }

    @Test
    void allOfALongPasswordCounts() {
        String start = "ü".repeat(100);
        PasswordHash hash = PasswordHash.of(Declared.BCRYPT_PASSWORD, start + "a");
        assertThat(hash.matches(start + "a")).isTrue();
        assertThat(hash.matches(start + "b")).isFalse();
    }

    @Test
    void aPlaintextPasswordIsSaltedAndKeepsItsDeclaredKind() {
        PasswordHash hash = PasswordHash.of(Declared.PLAINTEXT_PASSWORD, "s3cret");
        assertThat(hash).isNotEqualTo(PasswordHash.of(Declared.PLAINTEXT_PASSWORD, "s3cret"));
        assertThat(hash.encode()).doesNotContain("s3cret");
        assertThat(PasswordHash.decode(hash.encode())).isEqualTo(hash).hasToString("plaintext_password(***)");
    }

    @Test
    void aGivenQuickHashIsNeitherStoredNorAPassword() {
        takesOnlyTest(PasswordHash.ofSha256(SHA256.toUpperCase(Locale.ROOT), "a:b"), SHA256);
        takesOnlyTest(PasswordHash.ofDoubleSha1(DOUBLE_SHA1), DOUBLE_SHA1);
    }

    private static void takesOnlyTest(PasswordHash hash, String quick) {
        assertThat(hash.encode()).doesNotContainIgnoringCase(quick);
        PasswordHash read = PasswordHash.decode(hash.encode());
        assertThat(read.matches("test")).isTrue();
        assertThat(read.matches(quick)).isFalse();
    }

    @Test
    void aGivenBcryptHashIsKept() {
        String given = BCrypt.with(BCrypt.Version.VERSION_2Y).hashToString(4, "test".toCharArray());
        PasswordHash hash = PasswordHash.decode(PasswordHash.ofBcrypt(given).encode());
        assertThat(hash.encode()).isEqualTo("1:BCRYPT_PASSWORD:PLAIN::" + given);
        assertThat(hash.matches("test")).isTrue();
        assertThat(hash.matches("")).isFalse();
    }

    @Test
    void refusesWhatIsNoHashWithoutShowingIt() {
        assertThatThrownBy(() -> PasswordHash.ofSha256("s3cret", "")).isInstanceOf(UserException.class)
                .hasMessageContaining("64 hexadecimal")
                .hasMessageNotContaining("s3cret");
        assertThatThrownBy(() -> PasswordHash.ofDoubleSha1("z".repeat(40))).hasMessageContaining("40 hexadecimal");
        assertThatThrownBy(() -> PasswordHash.ofBcrypt("$2a$15$" + "a".repeat(53))).hasMessageContaining("04 to 14");
        assertThatThrownBy(() -> PasswordHash.decode("2:BCRYPT_PASSWORD:PLAIN::$2a$04$" + "a".repeat(53)))
                .hasMessageContaining("version 1");
    }
}
