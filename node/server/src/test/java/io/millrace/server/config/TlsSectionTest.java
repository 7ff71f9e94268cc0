package io.millrace.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigFiles;
import io.millrace.api.configfile.ConfigNode;
import io.millrace.coordination.tls.TlsSettings.Check;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TlsSectionTest {
    private static ConfigNode root(String yaml) {
        return ConfigFiles.ofYaml(yaml);
    }

    private static TlsSection parse(String yaml) {
        return TlsSection.parse(root("openSSL: " + yaml));
    }

    @Test
    void hasBothSides() {
        TlsSection tls = parse("""
                {server: {certificateFile: a.crt, privateKeyFile: a.key, verificationMode: strict, disableProtocols: 'sslv3, tlsv1',
                  privateKeyPassphraseHandler: {name: KeyFileHandler, options: {password: s3cret}}},
                 client: {caConfig: ca.crt}}""");
        assertThat(tls.server().certificate()).isEqualTo("a.crt");
        assertThat(tls.server().key()).isEqualTo("a.key");
        assertThat(tls.server().keyPassword()).isEqualTo("s3cret");
        assertThat(tls.server().check()).isEqualTo(Check.STRICT);
        assertThat(tls.server().protocols()).containsExactly("SSLv3", "TLSv1");
        assertThat(tls.client().authorities()).isEqualTo("ca.crt");
        assertThat(tls.client().check()).isEqualTo(Check.RELAXED);
        assertThat(tls.toString()).doesNotContain("s3cret");
    }

    @Test
    void aCertificateMayStandInTheFileOfItsKey() {
        assertThat(parse("{server: {privateKeyFile: both.pem, verificationMode: once}}").server())
                .satisfies(server -> assertThat(server.certificate()).isEqualTo("both.pem"))
                .satisfies(server -> assertThat(server.check()).isEqualTo(Check.RELAXED));
    }

    @Test
    void handlersSayWhatBecomesOfOthersCertificates() {
        assertThat(parse("{client: {invalidCertificateHandler: {name: AcceptCertificateHandler}}}").client().check())
                .isEqualTo(Check.NONE);
        assertThat(parse("{client: {invalidCertificateHandler: {name: RejectCertificateHandler}}}").client().check())
                .isEqualTo(Check.RELAXED);
    }

    @Test
    void withoutTheSectionNobodyIsAskedForACertificate() {
        TlsSection tls = TlsSection.parse(root("http_port: 1"));
        assertThat(tls.server().certificate()).isNull();
        assertThat(tls.server().check()).isEqualTo(Check.NONE);
    }

    @Test
    void keysOfOpenSslWithoutAMeaningAreNamed() {
        ConfigNode root = root(
                "openSSL: {server: {cacheSessions: true, verificationMode: none}, client: {cipherList: ALL}}");
        TlsSection.parse(root);
        assertThat(ConfigKeys.withoutEffect(root)).containsExactly("openSSL.cacheSessions", "openSSL.cipherList");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "{server: {verificationMode: maybe}}  | openSSL.server.verificationMode is 'maybe'",
        "{client: {disableProtocols: tls9}}   | openSSL.client.disableProtocols has 'tls9'",
        "{server: {certificatFile: a}}        | certificateFile",
        "{server: {fips: true}}               | openSSL.server.fips is true, which is not supported: TLS in this Java",
        "{client: {extendedVerification: 1}}  | openSSL.client.extendedVerification is 1, which is not supported",
        "{server: {privateKeyPassphraseHandler: {name: KeyConsoleHandler}}} | may be KeyFileHandler",
        "{client: {invalidCertificateHandler: {name: ConsoleCertificateHandler}}} | may be AcceptCertificateHandler or Reject",
        "{servers: {}}                        | server",
    })
    void refusesWhatNobodyWouldObey(String yaml, String message) {
        assertThatThrownBy(() -> parse(yaml)).isInstanceOf(ConfigException.class).hasMessageContaining(message);
    }
}
