package io.millrace.sql.execution;

import io.millrace.values.cast.Casts;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.CastContext;
import io.millrace.values.type.Columns;
import io.millrace.values.type.Conversion;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Fits blocks of one schema to another: what INSERT SELECT and a materialized view's target do. Columns whose type is right
 * already are passed on untouched. Immutable, thread-safe.
 */
public final class BlockCast {
    private final Schema target;
    private final int[] sources; // position in the source
    private final Conversion[] conversions;
    private final Schema source;
    private final boolean identity;

    private BlockCast(Schema source, Schema target, int[] sources, CastContext casts) {
        this.source = source;
        this.target = target;
        this.sources = sources;
        this.conversions = new Conversion[sources.length];
        boolean same = source.equals(target);
        for (int i = 0; i < sources.length; i++) {
            DataType to = target.field(i).type();
            same &= sources[i] == i;
            conversions[i] = casts.between(source.field(sources[i]).type(), to);
        }
        this.identity = same;
    }

    /**
     * Columns by their place, as INSERT SELECT takes them.
     *
     * @throws UserException NUMBER_OF_COLUMNS_DOESNT_MATCH (20), CANNOT_CONVERT_TYPE (70)
     */
    public static BlockCast byPosition(Schema source, Schema target, CastContext casts) {
        if (source.size() != target.size()) {
            throw new UserException(ErrorCode.NUMBER_OF_COLUMNS_DOESNT_MATCH,
                    "Number of columns doesn't match (source: " + source
                            .size() + " and result: " + target.size() + ")");
        }
        int[] sources = new int[target.size()];
        for (int i = 0; i < sources.length; i++) {
            sources[i] = i;
        }
        return new BlockCast(source, target, sources, casts);
    }

    /**
     * Columns by their names, as a materialized view's target takes them: one that the target does not have is dropped. The source
     * must have every column of the target: the table fills in defaults.
     *
     * @throws UserException CANNOT_CONVERT_TYPE (70)
     */
    public static BlockCast byName(Schema source, Schema target, ZoneId serverZone) {
        int[] sources = new int[target.size()];
        for (int i = 0; i < sources.length; i++) {
            sources[i] = source.indexOf(target.field(i).name());
            if (sources[i] == -1) {
                throw new IllegalArgumentException("no column " + target.field(i).name() + " in " + source);
            }
        }
        return new BlockCast(source, target, sources, Casts.context(serverZone, Map.of()));
    }

    /** @throws UserException CANNOT_INSERT_NULL_IN_ORDINARY_COLUMN (349), and what ClickHouse throws of values */
    public Block apply(Block block) {
        if (identity) {
            return block;
        }
        List<Column> columns = new ArrayList<>(sources.length);
        for (int i = 0; i < sources.length; i++) {
            Field to = target.field(i);
            try {
                columns.add(Columns.full(conversions[i].apply(block.column(sources[i]))));
            } catch (UserException e) {
                throw e.withDetail(": while converting source column " + source.field(sources[i])
                        .name() + " to destination column " + to.name());
            }
        }
        return new Block(target, columns, block.rowCount());
    }
}
