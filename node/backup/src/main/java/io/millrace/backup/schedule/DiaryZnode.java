package io.millrace.backup.schedule;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The diary in ZooKeeper. Any thread. Without a connection all calls throw {@link RetriableException}. */
record DiaryZnode(Znodes znodes) {
    private static final int ATTEMPTS = 10;

    ScheduleState read() {
        return diaryOf(znodes.read(ScheduleState.PATH));
    }

    private static ScheduleState diaryOf(Optional<Znode> stored) {
        return stored.map(znode -> ScheduleState.decode(znode.text())).orElse(ScheduleState.EMPTY);
    }

    /**
     * @return false if the diary is not as it was
     * @throws UnknownOutcomeException it may be written
     */
    boolean replace(ScheduleState before, ScheduleState after) {
        Optional<Znode> stored = znodes.read(ScheduleState.PATH);
        if (!diaryOf(stored).equals(before)) {
            return false;
        }
        if (stored.isEmpty()) {
            znodes.ensurePath(ScheduleState.PATH.substring(0, ScheduleState.PATH.lastIndexOf('/')));
        }
        try {
            znodes.multi(List.of(stored.isEmpty()
                    ? new ZnodeOp.Create(ScheduleState.PATH, after.encode(), ZnodeOp.CreateMode.PERSISTENT)
                    : new ZnodeOp.SetData(ScheduleState.PATH, after.encode(), stored.get().version())));
            return true;
        } catch (ZnodeConflictException changedMeanwhile) {
            return false;
        }
    }

    /** @throws UnknownOutcomeException it may be written */
    void update(UnaryOperator<ScheduleState> change) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            ScheduleState before = read();
            if (replace(before, change.apply(before))) {
                return;
            }
        }
        throw new RetriableException(ScheduleState.PATH + " was not written in " + ATTEMPTS + " attempts");
    }
}
