package io.millrace.database.table.insert;

import io.millrace.coordination.commit.CommitGuard;
import io.millrace.coordination.commit.TargetResult;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.List;
import java.util.Map;

/**
 * Ends the commit of a block whose deduplication token a table has had with other rows. Otherwise that table would drop the block while
 * the other targets store it. Immutable.
 *
 * @param contentEnding the result of {@link RepeatNotices#contentEndingOf} for the block
 */
record OtherRowsGuard(String contentEnding) implements CommitGuard {
    /** Nothing of the block is committed. */
    static final class OtherRowsException extends RetriableException {
        private static final long serialVersionUID = 1L;

        /** Whether the block's first table has had the token. If not, only the target of a view remembers it. */
        final boolean isOfFirstTable;

        private OtherRowsException(boolean isOfFirstTable) {
            super("a table has had the block's token with other rows");
            this.isOfFirstTable = isOfFirstTable;
        }
    }

    @Override
    public List<ZnodeOp> ops(Map<TablePath, Versioned<LogHead>> heads) {
        return List.of();
    }

    @Override
    public void skips(int target, TargetResult.AlreadyThere earlier) {
        if (RepeatNotices.hasOtherRows(earlier, contentEnding)) {
            throw new OtherRowsException(target == 0);
        }
    }
}
