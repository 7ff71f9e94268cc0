package io.millrace.database.refresh;

import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.database.system.RoundState;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The claim of a running attempt, and the writes that need it. Owned by the attempt's thread. */
final class RefreshClaim implements RefreshAttempt.Commit {
    private final RefreshServices shared;
    private final RefreshView view;
    private final SharedSlots slots;
    private Versioned<RefreshState> stored;

    RefreshClaim(RefreshServices shared, RefreshView view, SharedSlots slots, Versioned<RefreshState> stored) {
        this.shared = shared;
        this.view = view;
        this.slots = slots;
        this.stored = stored;
    }

    RefreshState state() {
        return stored.value();
    }

    @Override
    public boolean send(boolean hasRunQuery, RoundState round, Supplier<List<ZnodeOp>> ops) {
        RefreshState next = view.schedule().succeeded(state(), shared.nowMs()).with(round);
        return view.znode()
                .replace(stored, next, !hasRunQuery ? ops
                        : () -> Stream.concat(slots.record(next.slots().doneUpToMs()).stream(), ops.get().stream())
                                .toList());
    }

    @Override
    public boolean sendAndKeepClaim(RoundState round, Supplier<List<ZnodeOp>> ops) {
        RefreshState next = state().with(round);
        if (!view.znode().replace(stored, next, ops)) {
            return false;
        }
        stored = new Versioned<>(next, stored.version() + 1);
        return true;
    }

    /** Ends an attempt that has failed, unless another write has ended it already. */
    void end(RefreshState next) {
        view.znode().replace(stored, next);
    }
}
