package io.millrace.coordination.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/** Reads a certificate and its key, and finds out whether they can be used: every failure is a sentence that says what to do. */
final class KeyPairFiles {
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA");
    private static final byte[] PROBE = "millrace".getBytes(StandardCharsets.US_ASCII);

    private KeyPairFiles() {}

    /** A certificate, those between it and its authority, and its key. */
    record KeyPair(List<X509Certificate> chain, PrivateKey key) {
        KeyPair {
            chain = List.copyOf(chain);
        }

        Instant end() {
            return chain.getFirst().getNotAfter().toInstant();
        }
    }

    static KeyPair read(String certificateFile, String keyFile, TlsSettings settings, Instant now) {
        String certificateName = settings.names().certificate();
        String keyName = settings.names().key();
        List<X509Certificate> chain = certificates(
                String.join("\n", PemText.certificates(text(certificateName, certificateFile))),
                certificateName + " names " + certificateFile);
        X509Certificate own = chain.getFirst();
        String told = "The certificate in " + certificateFile + " (" + certificateName + "), of "
                + own.getSubjectX500Principal();
        if (own.getNotAfter().toInstant().isBefore(now)) {
            throw new TlsException(told + ", has expired: it was valid until " + own.getNotAfter().toInstant()
                    + ". Replace it", null);
        }
        if (own.getNotBefore().toInstant().isAfter(now)) {
            throw new TlsException(told + ", is not valid before " + own.getNotBefore().toInstant()
                    + ". Check this machine's clock, or replace the certificate", null);
        }
        PrivateKey key = key(keyName, keyFile, settings.keyPassword());
        if (!belongTogether(key, own.getPublicKey())) {
            throw new TlsException("The key in " + keyFile + " (" + keyName + ") does not match the certificate in "
                    + certificateFile + " (" + certificateName + "), of " + own.getSubjectX500Principal()
                    + ". Use a matching key and certificate, with the node's certificate first in its file",
                    null);
        }
        return new KeyPair(chain, key);
    }

    static String text(String name, String file) {
        try {
            return PemText.read(Path.of(file));
        } catch (IOException e) {
            throw unreadable(name, file, e);
        }
    }

    static TlsException unreadable(String name, String file, IOException e) {
        return new TlsException(name + " names " + file + ", which " + switch (e) {
            case NoSuchFileException missing -> "does not exist. Correct the name, or put the file there";
            case AccessDeniedException denied -> "this process may not read. Give it to the process's user: chown "
                    + System.getProperty("user.name") + " " + file;
            default -> "cannot be read: " + e.getMessage();
        }, e);
    }

    /** @param where begins the sentence when there is none */
    static List<X509Certificate> certificates(String pem, String where) {
        try {
            List<X509Certificate> found = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.ISO_8859_1)))
                    .stream()
                    .<Certificate> map(each -> each)
                    .filter(X509Certificate.class::isInstance)
                    .map(X509Certificate.class::cast)
                    .toList();
            if (!found.isEmpty()) {
                return found;
            }
        } catch (GeneralSecurityException e) {
            throw new TlsException(where + ", where a certificate is damaged: " + e.getMessage(), e);
        }
        throw new TlsException(
                where + ", where there is no certificate. It must be a PEM file, which has lines -----BEGIN"
                        + " CERTIFICATE-----",
                null);
    }

    private static PrivateKey key(String name, String file, @Nullable String password) {
        String pem;
        try {
            pem = PemText.key(text(name, file));
        } catch (PemException e) {
            throw new TlsException(name + " names " + file + ", which " + e.getMessage(), e);
        }
        byte[] der = Base64.getMimeDecoder().decode(pem.replaceAll("-----[A-Z ]+-----", ""));
        if (pem.contains("ENCRYPTED")) {
            der = decrypted(name, file, der, password);
        }
        InvalidKeySpecException why = null;
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(der));
            } catch (InvalidKeySpecException e) {
                why = e; // it may be of another algorithm
            } catch (GeneralSecurityException e) {
                throw new TlsException("This Java does not know keys of " + algorithm, e);
            }
        }
        throw new TlsException(
                name + " names " + file + ", whose key is damaged, or is not an RSA or EC key that Java supports. To"
                        + " create a key: openssl ecparam -name prime256v1 -genkey -noout",
                why);
    }

    private static byte[] decrypted(String name, String file, byte[] der, @Nullable String password) {
        if (password == null) {
            throw new TlsException(name + " names " + file + ", whose key is encrypted, and no password is given."
                    + " Give one (privateKeyPassphraseHandler.options.password), or decrypt the key: openssl pkey -in "
                    + file + " -out NEW_KEY", null);
        }
        try {
            EncryptedPrivateKeyInfo encrypted = new EncryptedPrivateKeyInfo(der);
            Cipher cipher = Cipher.getInstance(encrypted.getAlgName());
            cipher.init(Cipher.DECRYPT_MODE, SecretKeyFactory.getInstance(encrypted.getAlgName())
                    .generateSecret(new PBEKeySpec(password.toCharArray())), encrypted.getAlgParameters());
            return encrypted.getKeySpec(cipher).getEncoded();
        } catch (GeneralSecurityException | IOException e) {
            throw new TlsException(name + " names " + file + ", whose key cannot be decrypted by the given password",
                    e);
        }
    }

    private static boolean belongTogether(PrivateKey key, PublicKey certified) {
        String algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> "EdDSA";
        };
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(PROBE);
            byte[] signed = signature.sign();
            signature.initVerify(certified);
            signature.update(PROBE);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false; // of two algorithms, or of two curves
        }
    }
}
