package io.millrace.server.wire;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.type.Block;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The rows of an answer that the settings {@code offset} and {@code limit} leave. Used by one thread. */
public final class RowWindow {
    private final Supplier<@Nullable Block> rows;
    private long toSkip;
    private long toSend;

    /** @param rows the answer, block by block; asked no more once there is enough */
    public RowWindow(SettingValues settings, Supplier<@Nullable Block> rows) {
        this.rows = rows;
        this.toSkip = settings.get(QuerySettings.OFFSET);
        long limit = settings.get(QuerySettings.LIMIT);
        this.toSend = limit == 0 ? Long.MAX_VALUE : limit;
    }

    /** Null at the end. */
    public @Nullable Block next() {
        while (toSend > 0) {
            Block block = rows.get();
            if (block == null) {
                return null;
            }
            if (block.rowCount() > toSkip) {
                int from = (int) toSkip;
                int endExclusive = (int) Math.min(block.rowCount(), from + Math.min(toSend, Integer.MAX_VALUE));
                toSkip = 0;
                toSend -= endExclusive - from;
                return endExclusive - from == block.rowCount() ? block : block.slice(from, endExclusive);
            }
            toSkip -= block.rowCount();
        }
        return null;
    }
}
