package io.millrace.database.table.outbox;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Watch;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.List;
import java.util.Optional;

/** Lets any node of a shard ask the sender to stop batching. A request affects only when parts are sent. Any thread. */
record FlushRequests(Znodes znodes, TablePath outbox) {
    private static final ValueFormat FORMAT = new ValueFormat("urged", 1);

    /** The log index up to which a flush is requested. */
    long read() {
        return znodes.read(outbox.urged()).map(this::indexIn).orElse(TableLog.START);
    }

    private long indexIn(Znode found) {
        return FORMAT.decode(found.text(), outbox.urged()).longValue("index");
    }

    /** Returns false if it has to be tried again. */
    boolean tryRaise(long index) {
        String text = FORMAT.encode(new Fields().with("index", index));
        try {
            Optional<Znode> found = znodes.read(outbox.urged());
            if (found.isEmpty()) { // a drop removes the structure versions first, so this is never left behind
                znodes.multi(List.of(new ZnodeOp.Check(outbox.structure(), Znodes.ANY_VERSION),
                        new ZnodeOp.Create(outbox.urged(), text, ZnodeOp.CreateMode.PERSISTENT)));
            } else if (indexIn(found.get()) < index) {
                znodes.multi(List.of(new ZnodeOp.SetData(outbox.urged(), text, found.get().version())));
            }
            return true;
        } catch (RetriableException | UnknownOutcomeException | ZnodeConflictException _) {
            return false;
        }
    }

    Watch watch(Runnable onChange) {
        return znodes.watch(outbox.urged(), onChange);
    }
}
