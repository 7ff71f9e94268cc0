package io.millrace.server.main;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;

/** Makes certificates in a directory, in no time: {@code name.crt} and {@code name.key}; its own is {@code authority.crt}. */
public final class TestAuthority {
    private static final byte[] ECDSA_SHA256 = sequence(object(0x2a, 0x86, 0x48, 0xce, 0x3d, 4, 3, 2));
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'")
            .withZone(ZoneOffset.UTC);

    private final Path directory;
    private final String name;
    private final KeyPair keys = newKeys();
    private final String host;
    private long serial = 1;

    /** For nodes on this machine. */
    public TestAuthority(Path directory, String name) throws Exception {
        this(directory, name, "localhost");
    }

    /** @param host that certificates are for; with {@code localhost} also for its address */
    public TestAuthority(Path directory, String name, String host) throws Exception {
        this.host = host;
        this.directory = Files.createDirectories(directory);
        this.name = name;
        write("authority.crt", "CERTIFICATE", certificate(name, keys.getPublic(), Duration.ofDays(100),
                sequence(sequence(object(0x55, 0x1d, 0x13), der(4, sequence(der(1, new byte[] {-1})))))));
    }

    /** @param life from now; negative for one that has expired */
    public void issue(String subject, Duration life) throws Exception {
        KeyPair own = newKeys();
        write(subject + ".key", "PRIVATE KEY", own.getPrivate().getEncoded());
        write(subject + ".crt", "CERTIFICATE", certificate(subject, own.getPublic(), life, sequence(hostNames())));
    }

    /** As a user's: without a host, or with one and for clientAuth only. */
    public void issueToClient(String subject, boolean namesHost) throws Exception {
        KeyPair own = newKeys();
        byte[] extensions = !namesHost ? sequence(sequence(object(0x55, 0x1d, 0x13), der(4, sequence())))
                : sequence(hostNames(), sequence(object(0x55, 0x1d, 0x25),
                        der(4, sequence(object(0x2b, 6, 1, 5, 5, 7, 3, 2)))));
        write(subject + ".key", "PRIVATE KEY", own.getPrivate().getEncoded());
        write(subject + ".crt", "CERTIFICATE", certificate(subject, own.getPublic(), Duration.ofDays(30), extensions));
    }

    public String file(String fileName) {
        return directory.resolve(fileName).toString();
    }

    private void write(String file, String kind, byte[] der) throws IOException {
        Path written = directory.resolve(file);
        Files.deleteIfExists(written);
        if (kind.equals("PRIVATE KEY")) {
            Files.createFile(written,
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        Files.writeString(written, "-----BEGIN " + kind + "-----\n"
                + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + kind + "-----\n");
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private byte[] hostNames() {
        return sequence(object(0x55, 0x1d, 0x11), der(4, sequence(der(0x82, text(host)),
                host.equals("localhost") ? der(0x87, InetAddress.getLoopbackAddress().getAddress()) : new byte[0])));
    }

    /** RFC 5280, 4.1. */
    private byte[] certificate(String subject, PublicKey key, Duration life, byte[] extensions) throws Exception {
        Instant now = Instant.now();
        byte[] body = sequence(der(0xa0, der(2, new byte[] {2})), der(2, BigInteger.valueOf(serial++).toByteArray()),
                ECDSA_SHA256, named(name),
                sequence(der(0x18, text(TIME.format(now.minus(Duration.ofDays(50))))),
                        der(0x18, text(TIME.format(now.plus(life))))),
                named(subject), key.getEncoded(), der(0xa3, extensions));
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(keys.getPrivate());
        signature.update(body);
        return sequence(body, ECDSA_SHA256, der(3, new byte[] {0}, signature.sign()));
    }

    private static byte[] named(String commonName) {
        return sequence(der(0x31, sequence(object(0x55, 4, 3), der(12, text(commonName)))));
    }

    private static byte[] text(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static byte[] object(int... bytes) {
        byte[] out = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            out[i] = (byte) bytes[i];
        }
        return der(6, out);
    }

    private static byte[] sequence(byte[]... parts) {
        return der(0x30, parts);
    }

    private static byte[] der(int tag, byte[]... parts) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            body.writeBytes(part);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (body.size() > 0xff) {
            out.write(0x82);
            out.write(body.size() >> 8);
        } else if (body.size() >= 0x80) {
            out.write(0x81);
        }
        out.write(body.size());
        out.writeBytes(body.toByteArray());
        return out.toByteArray();
    }
}
