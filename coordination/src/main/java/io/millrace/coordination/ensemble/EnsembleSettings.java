package io.millrace.coordination.ensemble;

import io.millrace.coordination.tls.TlsSettings;
import io.millrace.coordination.zookeeper.EnsembleSecret;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * All that one server has to know. A child keeps its settings for its whole life.
 *
 * @param id         the place of this server in {@code servers}, from 1
 * @param servers    {@code host:port} of each server's client port; its peers use the next two ports
 * @param listenHost the address that the three ports are bound to
 * @param isNodeNew  whether the node had applied no DDL statement when it started
 * @param tls        without it, all three ports are plain
 */
public record EnsembleSettings(int id, List<String> servers, String listenHost, Path directory, long heapBytes,
        boolean isNodeNew, EnsembleSecret secret, Optional<Certificates> tls) {
    static final int QUORUM_PORT_OFFSET = 1;
    static final int ELECTION_PORT_OFFSET = 2;

    /** The certificates for the connections that a server accepts, and for those that it opens. */
    public record Certificates(TlsSettings accepting, TlsSettings connecting) {}

    public EnsembleSettings {
        servers = List.copyOf(servers);
        if (id < 1 || id > servers.size()) {
            throw new IllegalArgumentException("id=" + id + " servers=" + servers);
        }
    }

    /** These settings with another secret. */
    public EnsembleSettings withSecret(EnsembleSecret other) {
        return new EnsembleSettings(id, servers, listenHost, directory, heapBytes, isNodeNew, other, tls);
    }

    String host(int serverId) {
        String server = servers.get(serverId - 1);
        return server.substring(0, server.lastIndexOf(':')).replaceAll("[\\[\\]]", "");
    }

    int clientPort(int serverId) {
        String server = servers.get(serverId - 1);
        return Integer.parseInt(server.substring(server.lastIndexOf(':') + 1));
    }

    /** Resolves the name at each call, because a server may get its address late, or another one. */
    InetSocketAddress electionAddress(int serverId) {
        return new InetSocketAddress(host(serverId), clientPort(serverId) + ELECTION_PORT_OFFSET);
    }

    void write(DataOutput out) throws IOException {
        out.writeInt(id);
        writeTexts(out, servers);
        out.writeUTF(listenHost);
        out.writeUTF(directory.toString());
        out.writeLong(heapBytes);
        out.writeBoolean(isNodeNew);
        writeTexts(out, secret.credentials());
        out.writeBoolean(secret.allowsNone());
        out.writeBoolean(tls.isPresent());
        if (tls.isPresent()) {
            writeTls(out, tls.get().accepting());
            writeTls(out, tls.get().connecting());
        }
    }

    static EnsembleSettings read(DataInput in) throws IOException {
        return new EnsembleSettings(in.readInt(), readTexts(in), in.readUTF(), Path.of(in.readUTF()), in.readLong(),
                in.readBoolean(), new EnsembleSecret(readTexts(in), in.readBoolean()),
                in.readBoolean() ? Optional.of(new Certificates(readTls(in), readTls(in))) : Optional.empty());
    }

    private static void writeTls(DataOutput out, TlsSettings tls) throws IOException {
        out.writeUTF(tls.names().certificate());
        out.writeUTF(tls.names().key());
        out.writeUTF(tls.names().authorities());
        writeOptional(out, tls.certificate());
        writeOptional(out, tls.key());
        writeOptional(out, tls.keyPassword());
        writeOptional(out, tls.authorities());
        out.writeUTF(tls.check().name());
        writeTexts(out, tls.protocols());
    }

    private static TlsSettings readTls(DataInput in) throws IOException {
        return new TlsSettings(new TlsSettings.Names(in.readUTF(), in.readUTF(), in.readUTF()), readOptional(in),
                readOptional(in), readOptional(in), readOptional(in), TlsSettings.Check.valueOf(in.readUTF()),
                readTexts(in));
    }

    private static void writeOptional(DataOutput out, @Nullable String text) throws IOException {
        writeTexts(out, text == null ? List.of() : List.of(text));
    }

    private static @Nullable String readOptional(DataInput in) throws IOException {
        List<String> texts = readTexts(in);
        return texts.isEmpty() ? null : texts.getFirst();
    }

    private static void writeTexts(DataOutput out, List<String> texts) throws IOException {
        out.writeInt(texts.size());
        for (String text : texts) {
            out.writeUTF(text);
        }
    }

    private static List<String> readTexts(DataInput in) throws IOException {
        List<String> texts = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            texts.add(in.readUTF());
        }
        return texts;
    }
}
