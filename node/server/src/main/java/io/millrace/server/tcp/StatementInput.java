package io.millrace.server.tcp;

import io.millrace.database.session.QueryService;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/** The packets that a client sends for one statement. The worker reads; another thread may call {@link #pollCancel}. */
final class StatementInput {
    private final TcpSocket socket;
    private final PacketInput in;
    private final int revision;
    /** Held while a packet is read. The other thread never waits for it. */
    private final ReentrantLock reading = new ReentrantLock();
    /** True at first: the kind of the Query packet has been read. Stays true after a packet that could not be read. */
    private volatile boolean isInsidePacket = true;
    private volatile boolean isCancelled;
    private boolean isCompressed;
    private boolean isDataDue;

    StatementInput(TcpSocket socket, int revision) {
        this.socket = socket;
        this.in = socket.input();
        this.revision = revision;
    }

    QueryPacket readQuery() {
        QueryPacket query = QueryPacket.read(in, revision);
        isCompressed = query.isCompressed();
        isInsidePacket = false;
        return query;
    }

    /**
     * The next block; empty at the end mark.
     *
     * @throws UserException QUERY_WAS_CANCELLED (394) for a Cancel packet
     */
    Optional<DataPacket> readData() {
        reading.lock();
        try {
            isInsidePacket = true;
            ClientPacket kind = in.readKind();
            if (kind == ClientPacket.CANCEL) {
                isInsidePacket = false;
                isDataDue = false;
                throw new UserException(ErrorCode.QUERY_WAS_CANCELLED, "Query was cancelled");
            }
            if (kind != ClientPacket.DATA) {
                throw kind.unexpected(ClientPacket.DATA);
            }
            DataPacket data = DataPacket.read(in, revision, isCompressed);
            isInsidePacket = false;
            isDataDue = !data.isEndMark();
            return isDataDue ? Optional.of(data) : Optional.empty();
        } finally {
            reading.unlock();
        }
    }

    /** Drops the blocks that the client sends before it sees that the statement has failed. */
    void skipData(QueryService queries) {
        while (isDataDue && !isInsidePacket && peek() == ClientPacket.DATA.code()) {
            try (Allowance memory = queries.newAllowance()) {
                memory.during(this::readData);
            }
        }
    }

    private int peek() {
        reading.lock();
        try {
            return in.feed().peek();
        } finally {
            reading.unlock();
        }
    }

    /** Whether the next packet is Cancel. Leaves it unread, and never waits. */
    boolean pollCancel() {
        if (reading.tryLock()) {
            try {
                if (!isInsidePacket && socket.hasInput() && peek() == ClientPacket.CANCEL.code()) {
                    isCancelled = true;
                }
            } finally {
                reading.unlock();
            }
        }
        return isCancelled;
    }

    boolean isCompressed() {
        return isCompressed;
    }

    /** Whether the next byte starts a packet. */
    boolean isIntact() {
        return !isInsidePacket;
    }
}
