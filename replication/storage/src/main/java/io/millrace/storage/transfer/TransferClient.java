package io.millrace.storage.transfer;

import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.medium.IncomingFile;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Over TCP. For any thread; a call never blocks longer without progress than the stall time. */
public final class TransferClient implements PartTransfers {
    private static final Logger LOG = LoggerFactory.getLogger(TransferClient.class);
    private static final int CHUNK_BYTES = 256 << 10;
    /** An insert waits for this answer, and can ask another replica. */
    private static final Duration COPY_TIMEOUT = Duration.ofSeconds(2);

    private final String clusterId;
    private final PeerConnector connector;
    private final PeerConnector impatient;
    private final KeptConnections kept = new KeptConnections();
    private final PeerWarnings complaints = new PeerWarnings();

    /** @param stallTimeout how long a peer may send nothing */
    public TransferClient(String clusterId, Duration connectTimeout, Duration stallTimeout, ClientGuard guard) {
        this.clusterId = clusterId;
        this.connector = new PeerConnector(clusterId, connectTimeout, stallTimeout, guard);
        this.impatient = new PeerConnector(clusterId, COPY_TIMEOUT, COPY_TIMEOUT, guard);
    }

    @Override
    public Optional<PeerAddress> address(Map<String, String> advertised) {
        return connector.guard().address(advertised);
    }

    /** Reads the rest of an answer. */
    @FunctionalInterface
    private interface Rest<T> {
        T read(ByteBuffer firstPayload, InputStream in) throws IOException, RefusedException;
    }

    private record Question(PeerAddress peer, ByteBuffer request, byte answerType) {}

    private record Begun(KeptConnections.Connection connection, ByteBuffer firstPayload) {}

    /** An authentication failure is logged here, because the peer is asked again and again. */
    private <T> T ask(PeerConnector by, Question question, Rest<T> rest) throws IOException, RefusedException {
        PeerAddress peer = question.peer();
        try {
            Begun begun = begin(by, question);
            T answer;
            try {
                answer = rest.read(begun.firstPayload(), begun.connection().socket().getInputStream());
            } catch (IOException | RefusedException | RuntimeException e) {
                begun.connection().close();
                throw e;
            }
            begun.connection().keepOrClose();
            complaints.settled(peer.toString());
            return answer;
        } catch (PeerAuthenticationException e) {
            complaints.tell(peer.toString(), "Cannot fetch parts from " + peer + ": " + e.getMessage());
            throw e;
        }
    }

    private Begun begin(PeerConnector by, Question question) throws IOException, RefusedException {
        Optional<KeptConnections.Connection> old = kept.take(question.peer());
        if (old.isPresent()) {
            try {
                old.get().socket().setSoTimeout(by.stallTimeoutMs());
                return begin(old.get(), question);
            } catch (SocketException | SSLException | EOFException ended) {
                old.get().close();
                LOG.debug("The kept connection to {} has ended", question.peer(), ended);
            }
        }
        long startNs = Ticker.SYSTEM.nanoTime();
        Socket socket = by.connect(question.peer());
        return begin(kept.adopt(question.peer(), socket, Duration.ofNanos(Ticker.SYSTEM.nanoTime() - startNs)),
                question);
    }

    private static Begun begin(KeptConnections.Connection connection, Question question)
            throws IOException, RefusedException {
        try {
            Frames.send(connection.socket(), question.request());
            // Unbuffered: behind the first frame may come raw bytes.
            return new Begun(connection,
                    Frames.receive(new DataInputStream(connection.socket().getInputStream()), question.answerType()));
        } catch (RefusedException e) {
            switch (e.reason()) {
                case NOT_HERE, COVERED -> connection.keepOrClose();
                case WRONG_CLUSTER, NOT_UNDERSTOOD, FAILED -> connection.close();
            }
            throw e;
        } catch (IOException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    @Override
    public PartHeader fetchPart(PeerAddress peer, PartId part, IncomingFile file, HeaderCheck check)
            throws IOException, RefusedException {
        long offset = file.sizeBytes();
        ByteBuffer request = Frames.request(clusterId, Frames.GET_PART, 24);
        request.putLong(part.high()).putLong(part.low()).putLong(offset);
        return ask(connector, new Question(peer, request, Frames.PART), (payload, in) -> {
            long size = payload.getLong();
            long from = payload.getLong();
            PartHeader header = new PartHeader(size, Frames.text(payload));
            if (from != offset || size < offset) {
                throw new IOException(
                        "peer " + peer + " answered part " + part + " of " + size + " bytes from byte " + from
                                + ", asked for " + offset);
            }
            check.accept(header);
            copy(in, file, size - offset);
            file.force();
            return header;
        });
    }

    private static void copy(InputStream in, IncomingFile out, long length) throws IOException {
        byte[] chunk = new byte[(int) Math.min(CHUNK_BYTES, length)];
        long left = length;
        while (left > 0) {
            int read = in.read(chunk, 0, (int) Math.min(chunk.length, left));
            if (read < 0) {
                throw new EOFException("the peer closed the connection with " + left + " bytes to come");
            }
            out.append(chunk, 0, read);
            left -= read;
        }
    }

    @Override
    public TableState fetchState(PeerAddress peer, UUID table) throws IOException, RefusedException {
        return fetchRecords(peer, Frames.GET_STATE, table);
    }

    /**
     * Whether the peer and this node accept each other. False if it does not answer as a node of this cluster.
     *
     * @throws PeerAuthenticationException one refuses the other
     */
    public boolean isServedBy(PeerAddress peer) throws PeerAuthenticationException {
        try {
            fetchState(peer, new UUID(0, 0)); // every release answers this, though no table has the id
            return true;
        } catch (PeerAuthenticationException e) {
            throw e;
        } catch (RefusedException e) {
            return e.reason() == RefusedException.Reason.NOT_HERE;
        } catch (IOException e) {
            LOG.debug("The node at {} does not answer", peer, e);
            return false;
        }
    }

    @Override
    public TableState fetchHoldings(PeerAddress peer, UUID table) throws IOException, RefusedException {
        return fetchRecords(peer, Frames.GET_HOLDINGS, table);
    }

    private TableState fetchRecords(PeerAddress peer, byte type, UUID table) throws IOException, RefusedException {
        ByteBuffer request = Frames.request(clusterId, type, 16);
        request.putLong(table.getMostSignificantBits()).putLong(table.getLeastSignificantBits());
        return ask(connector, new Question(peer, request, Frames.STATE), (payload, rest) -> {
            DataInputStream in = new DataInputStream(new BufferedInputStream(rest, CHUNK_BYTES));
            long appliedIndex = payload.getLong();
            int count = payload.getInt();
            String hash = Frames.text(payload);
            byte[] mutations = new byte[payload.remaining()];
            payload.get(mutations);
            List<byte[]> parts = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                ByteBuffer part = Frames.receive(in, Frames.STATE_PART);
                byte[] bytes = new byte[part.remaining()];
                part.get(bytes);
                parts.add(bytes);
            }
            return new TableState(appliedIndex, hash, parts, MutationList.decode(mutations));
        });
    }

    @Override
    public boolean holds(PeerAddress peer, CopyQuestion question) throws IOException, RefusedException {
        byte[] argument = question.encode();
        ByteBuffer request = Frames.request(clusterId, Frames.HAS_COPY, argument.length).put(argument);
        return ask(impatient, new Question(peer, request, Frames.COPY), (payload, _) -> payload.get() == 1);
    }
}
