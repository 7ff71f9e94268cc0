package io.millrace.api.rpc;

import io.millrace.api.http.Credentials;
import io.millrace.coordination.codec.JsonCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Lets anyone who can read a running node's data directory drain it, whatever its ports, users and certificates are. The secret is new for
 * each start, and allows nothing else.
 */
public record DrainAccess(String host, int port, boolean isSecure, String secret) {
    private static final JsonCodec<DrainAccess> CODEC = JsonCodec.of("drain-access", 1, DrainAccess.class);

    public static Path fileIn(Path dataDirectory) {
        return dataDirectory.resolve("drain_access");
    }

    public static Credentials credentials(String secret) {
        return new Credentials("drain", secret);
    }

    public void write(Path dataDirectory) throws IOException {
        Path made = Files.createTempFile(dataDirectory, "drain_access", ".new"); // only its owner can read such a file
        try {
            Files.writeString(made, CODEC.text(this));
            Files.move(made, fileIn(dataDirectory), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(made);
        }
    }

    /** @throws io.millrace.coordination.failure.CorruptionException it is not such a file */
    public static DrainAccess read(Path dataDirectory) throws IOException {
        Path file = fileIn(dataDirectory);
        return CODEC.parse(Files.readString(file), file.toString());
    }

    @Override
    public String toString() {
        return "DrainAccess[" + host + ":" + port + "]";
    }
}
