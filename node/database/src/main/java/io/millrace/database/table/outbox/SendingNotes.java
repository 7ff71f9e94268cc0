package io.millrace.database.table.outbox;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Stores the {@link SendingNote} of one outbox. The znode lies below that of the sender id, because release 0.4 deletes whatever is there
 * when it drops the outbox. Any thread; both methods throw {@link RetriableException} if ZooKeeper does not answer.
 */
record SendingNotes(Znodes znodes, TablePath outbox) {
    private static final JsonCodec<SendingNote> CODEC = JsonCodec.of("sending", 1, SendingNote.class);
    private static final int MAX_TRIES = 5;

    private String path() {
        return outbox.schema() + "/sending";
    }

    SendingNote read() {
        return noteIn(znodes.read(path()));
    }

    private SendingNote noteIn(Optional<Znode> found) {
        return found.map(znode -> CODEC.parse(znode.text(), path())).orElse(SendingNote.NONE);
    }

    /** Also throws if the outbox is dropped, or if other nodes keep coming first. */
    void update(UnaryOperator<SendingNote> change) {
        for (int tries = 1;; tries++) {
            Optional<Znode> found = znodes.read(path());
            String text = CODEC.text(change.apply(noteIn(found)));
            try {
                znodes.multi(List.of(ZnodeOp.put(path(), text, found.map(Znode::version))));
                return;
            } catch (ZnodeConflictException | UnknownOutcomeException e) {
                if (tries == MAX_TRIES) {
                    throw new RetriableException("the note of the outbox at " + outbox + " may not be written", e);
                }
            }
        }
    }
}
