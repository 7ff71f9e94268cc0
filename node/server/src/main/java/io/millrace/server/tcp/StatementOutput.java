package io.millrace.server.tcp;

import io.millrace.database.session.QueryProgress;
import io.millrace.values.text.ByteSink;
import java.util.concurrent.locks.ReentrantLock;

/** The packets that answer one statement. The worker sends; another thread may call {@link #offerProgress}. */
final class StatementOutput {
    private final TcpSocket socket;
    private final ServerPackets packets;
    /** Keeps packets whole, and guards the fields below. The other thread never waits for it. */
    private final ReentrantLock sending = new ReentrantLock();
    private QueryProgress reported = QueryProgress.NONE;
    private long reportedRowsToRead;
    private boolean hasBegun;
    private boolean isProgressOver;

    StatementOutput(TcpSocket socket, ServerPackets packets) {
        this.socket = socket;
        this.packets = packets;
    }

    void send(ByteSink packet) {
        sending.lock();
        try {
            hasBegun = true;
            socket.send(packet);
        } finally {
            sending.unlock();
        }
    }

    /** Sends Progress if there is room. A statement that has neither read nor sent anything may be an INSERT, which must not get it. */
    void offerProgress(QueryProgress now, long rowsToRead) {
        if (sending.tryLock()) {
            try {
                if (!isProgressOver && (hasBegun || now.readRows() > 0) && socket.hasRoom()) {
                    sendProgress(now, rowsToRead);
                }
            } finally {
                sending.unlock();
            }
        }
    }

    /** Sends what has changed. The worker may call this only after {@link #stopProgress}. */
    void sendProgress(QueryProgress now, long rowsToRead) {
        send(packets.progress(reported, now, rowsToRead - reportedRowsToRead));
        reported = now;
        reportedRowsToRead = rowsToRead;
    }

    /** The other thread sends no Progress after this. */
    void stopProgress() {
        sending.lock();
        try {
            isProgressOver = true;
        } finally {
            sending.unlock();
        }
    }
}
