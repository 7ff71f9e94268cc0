package io.millrace.coordination.commit;

import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.log.IndexedEntry;
import io.millrace.coordination.log.LogReader;
import io.millrace.coordination.log.LogTruncatedException;
import io.millrace.coordination.log.TableGoneException;
import io.millrace.coordination.log.TableLog;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.Tables;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.List;

/**
 * Searches a table's log for the entries that carry a commit's token, to learn after a lost reply whether the commit was applied. Stateless
 * and thread-safe.
 */
final class LogSearch {
    private static final int BATCH = 256;

    private final Znodes znodes;

    LogSearch(Znodes znodes) {
        this.znodes = znodes;
    }

    /** Returns a log index that is lower than that of any entry written from now on. A later search can start there. */
    long lowerBound(LogPosition known) {
        return known.index() != TableLog.START ? known.index()
                : new TableLog(znodes, known.table(), known.incarnation()).lastIndex().orElse(TableLog.START);
    }

    /**
     * The result of searching a log for a token.
     *
     * @param logIndexes the indexes of the entries that carry the token, in order
     * @param isWhole false if a part of the searched range had been truncated, so that entries may have been missed
     * @param decidedBy an index above which no entry carries the token. If the writer's requests in flight can no longer succeed, no such
     *     entry can appear later either
     */
    record Found(List<Long> logIndexes, boolean isWhole, long decidedBy) {
        Found {
            logIndexes = List.copyOf(logIndexes);
        }
    }

    /**
     * Searches the log above {@code fromIndexExclusive} for the entries that carry the token.
     *
     * @throws TableGoneException if the table was dropped, even if another table has its path now
     */
    Found find(LogPosition known, long fromIndexExclusive, String token) {
        Found found = read(known.table(), fromIndexExclusive, token);
        if (new Tables(znodes).head(known.table(), known.incarnation()).isEmpty()) {
            throw new TableGoneException(known.table());
        }
        return found;
    }

    private Found read(TablePath table, long fromIndexExclusive, String token) {
        LogReader log = new TableLog(znodes, table).newReader();
        List<Long> found = new ArrayList<>();
        boolean isWhole = true;
        long from = fromIndexExclusive;
        long decidedBy = fromIndexExclusive;
        while (true) {
            List<IndexedEntry> entries;
            try {
                entries = log.read(from, BATCH);
            } catch (LogTruncatedException e) {
                if (e.firstKeptIndex() - 1 <= from) {
                    throw new UnknownOutcomeException("the log of " + table + " was truncated while it was searched",
                            e);
                }
                isWhole = false;
                from = e.firstKeptIndex() - 1;
                decidedBy = from;
                continue;
            }
            if (entries.isEmpty()) {
                return new Found(found, isWhole, decidedBy);
            }
            for (IndexedEntry entry : entries) {
                if (entry.entry().token().equals(token)) {
                    found.add(entry.index());
                    decidedBy = entry.index();
                }
            }
            from = entries.getLast().index();
        }
    }
}
