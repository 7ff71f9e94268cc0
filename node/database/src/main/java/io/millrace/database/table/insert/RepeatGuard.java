package io.millrace.database.table.insert;

import io.millrace.coordination.commit.CommitGuard;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Ends the commit of a repeated block whose INSERT must fail. The error tells the client that nothing was inserted, so the block must not
 * reach a target that lacks it, such as that of a newer view. Outputs without transactions have got it before the commit. Immutable.
 *
 * @param refusalOf gives the error for a target that has had the block, if there is to be one
 */
record RepeatGuard(Function<TargetResult.AlreadyThere, Optional<UserException>> refusalOf) implements CommitGuard {
    /** Nothing of the block is committed. */
    static final class RefusedRepeatException extends RetriableException {
        private static final long serialVersionUID = 1L;

        final UserException refusal;

        private RefusedRepeatException(UserException refusal) {
            super(String.valueOf(refusal.getMessage()));
            this.refusal = refusal;
        }
    }

    @Override
    public List<ZnodeOp> ops(Map<TablePath, Versioned<LogHead>> heads) {
        return List.of();
    }

    @Override
    public void skips(int target, TargetResult.AlreadyThere earlier) {
        refusalOf.apply(earlier).ifPresent(refusal -> {
            throw new RefusedRepeatException(refusal);
        });
    }
}
