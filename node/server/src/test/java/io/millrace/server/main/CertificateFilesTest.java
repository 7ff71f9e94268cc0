package io.millrace.server.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.tls.TlsException;
import io.millrace.coordination.tls.TlsFiles;
import io.millrace.coordination.tls.TlsSettings;
import io.millrace.coordination.tls.TlsSettings.Check;
import io.millrace.coordination.tls.TlsSettings.Names;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Certificates and keys as files: those that cannot be used, and those that change. */
final class CertificateFilesTest {
    @TempDir
    Path directory;

    private TestAuthority authority;

    @BeforeEach
    void makeCertificates() throws Exception {
        authority = new TestAuthority(directory, "ours");
        authority.issue("node", Duration.ofDays(30));
        authority.issue("other", Duration.ofDays(60));
        authority.issue("old", Duration.ofDays(-1));
        Files.writeString(directory.resolve("empty"), "nothing");
    }

    private TlsFiles load(String certificate, String key, String believed) {
        return TlsFiles.load(new TlsSettings(new Names("certificateFile", "privateKeyFile", "caConfig"),
                authority.file(certificate), authority.file(key), null, authority.file(believed), Check.STRICT,
                List.of()), InstantSource.system());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            old.crt   | old.key   | authority.crt | (certificateFile), of CN=old, has expired
            node.crt  | other.key | authority.crt | does not match the certificate in
            gone.crt  | node.key  | authority.crt | which does not exist
            empty     | node.key  | authority.crt | where there is no certificate
            node.crt  | empty     | authority.crt | which has no private key
            node.crt  | node.key  | gone.crt      | caConfig names
            node.crt  | node.key  | empty         | where there is no certificate
            """)
    void whatCannotBeUsedIsTold(String certificate, String key, String believed, String expected) {
        assertThatThrownBy(() -> load(certificate, key, believed)).isInstanceOf(TlsException.class)
                .hasMessageContaining(expected);
    }

    @Test
    void newFilesAreUsedAndBrokenOnesAreNot() throws Exception {
        TlsFiles files = load("node.crt", "node.key", "authority.crt");
        SSLContext first = files.context();
        Instant end = files.certificateEnd().orElseThrow();
        files.look();
        assertThat(files.context()).isSameAs(first);

        Files.writeString(directory.resolve("node.crt"), "half a certif");
        files.look();
        files.look();
        assertThat(files.context()).isSameAs(first);

        Files.copy(directory.resolve("other.crt"), directory.resolve("node.crt"), StandardCopyOption.REPLACE_EXISTING);
        files.look();
        assertThat(files.context()).as("the key is still the one of before").isSameAs(first);
        Files.copy(directory.resolve("other.key"), directory.resolve("node.key"), StandardCopyOption.REPLACE_EXISTING);
        files.look();
        assertThat(files.context()).isNotSameAs(first);
        assertThat(files.certificateEnd().orElseThrow()).isAfter(end.plus(Duration.ofDays(20)));
    }
}
