package io.millrace.coordination.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Certificates and keys in the forms that OpenSSL reads, as the one that Java reads. What is wrong with a text is reported by {@link
 * PemException}.
 */
public final class PemText {
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----",
            Pattern.DOTALL);
    /** Where operating systems keep the authorities that they trust. */
    private static final List<String> USUAL_PLACES = List.of("/etc/pki/tls/certs/ca-bundle.crt",
            "/etc/ssl/certs/ca-certificates.crt", "/etc/ssl/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem",
            "/etc/ssl/cert.pem", "/usr/local/share/certs/ca-root-nss.crt");
    private static final byte[] VERSION_0 = {2, 1, 0};
    private static final byte[] RSA = {0x30, 0x0d, 6, 9, 0x2a, (byte) 0x86, 0x48, (byte) 0x86, (byte) 0xf7, 0x0d, 1, 1,
        1, 5, 0};
    private static final byte[] EC = {6, 7, 0x2a, (byte) 0x86, 0x48, (byte) 0xce, 0x3d, 2, 1};

    private PemText() {}

    /**
     * The certificates of a file, of all files of a directory, or of the operating system for {@code probe}.
     *
     * @throws IOException when there is nothing that could be read
     */
    public static String authorities(String location) throws IOException {
        Path place = Path.of(location.equals("probe") ? probed() : location);
        Set<String> found = new TreeSet<>();
        if (Files.isDirectory(place)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(place, Files::isRegularFile)) {
                for (Path file : files) {
                    found.addAll(certificates(read(file)));
                }
            }
        } else {
            found.addAll(certificates(read(place)));
        }
        if (found.isEmpty()) {
            throw new PemException("names " + place + ", where there is no certificate");
        }
        return String.join("\n", found);
    }

    private static String probed() {
        return USUAL_PLACES.stream()
                .filter(each -> Files.isReadable(Path.of(each)))
                .findFirst()
                .orElseThrow(() -> new PemException("is 'probe', but no certificates are at any of " + USUAL_PLACES));
    }

    /** Comments between certificates may be of any encoding. */
    public static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    /** Without what stands between them, in their order. */
    public static List<String> certificates(String text) {
        return BLOCK.matcher(text)
                .results()
                .filter(block -> block.group(1).equals("CERTIFICATE"))
                .map(MatchResult::group)
                .toList();
    }

    /** The first private key, in PKCS#8. */
    public static String key(String text) {
        Matcher blocks = BLOCK.matcher(text);
        while (blocks.find()) {
            String kind = blocks.group(1);
            if (kind.equals("PRIVATE KEY") || kind.equals("ENCRYPTED PRIVATE KEY")) {
                return blocks.group();
            }
            if (kind.equals("RSA PRIVATE KEY") || kind.equals("EC PRIVATE KEY")) {
                if (blocks.group(2).contains("ENCRYPTED")) {
                    throw new PemException("has an encrypted key of the old form, which Java cannot"
                            + " read: convert it by openssl pkcs8 -topk8 -in KEY -out NEW_KEY");
                }
                byte[] key = Base64.getMimeDecoder().decode(blocks.group(2));
                byte[] algorithm = kind.startsWith("RSA") ? RSA : der(0x30, EC, curve(key));
                return "-----BEGIN PRIVATE KEY-----\n"
                        + Base64.getMimeEncoder().encodeToString(der(0x30, VERSION_0, algorithm, der(4, key)))
                        + "\n-----END PRIVATE KEY-----";
            }
        }
        throw new PemException("has no private key");
    }

    /** The name of the curve, which stands in a field of the key itself. */
    private static byte[] curve(byte[] key) {
        ByteBuffer fields = content(ByteBuffer.wrap(key));
        while (fields.hasRemaining()) {
            boolean isCurve = (fields.get(fields.position()) & 0xff) == 0xa0;
            ByteBuffer field = content(fields);
            if (isCurve) {
                byte[] out = new byte[field.remaining()];
                field.get(out);
                return out;
            }
        }
        throw new PemException("has a key that does not name its curve");
    }

    /** Passes over one value and gives what is in it. */
    private static ByteBuffer content(ByteBuffer from) {
        from.get();
        int length = from.get() & 0xff;
        if (length >= 0x80) {
            int bytes = length & 0x7f;
            length = 0;
            for (int i = 0; i < bytes; i++) {
                length = length << 8 | from.get() & 0xff;
            }
        }
        ByteBuffer out = from.slice(from.position(), length);
        from.position(from.position() + length);
        return out;
    }

    private static byte[] der(int tag, byte[]... parts) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            body.writeBytes(part);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        int length = body.size();
        if (length < 0x80) {
            out.write(length);
        } else {
            out.write(0x82);
            out.write(length >> 8);
            out.write(length);
        }
        out.writeBytes(body.toByteArray());
        return out.toByteArray();
    }
}
