package io.millrace.database.table.engine;

import io.millrace.catalog.definition.EngineClause;
import io.millrace.database.table.keyvalue.RowEdit;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;

/** An engine that runs OPTIMIZE, UPDATE and DELETE by itself, on the statement's thread. */
public sealed interface SmallEngine extends TableEngine
        permits BackedEngine, DictionaryEngine, KeeperMapEngine, RedisEngine, ForwardingEngine {
    default void optimize(QueryContext context) {
        throw unsupported("OPTIMIZE");
    }

    /** Applies the edits in order, and returns when this node shows the result. */
    default void edit(List<RowEdit> edits, QueryContext context) {
        throw unsupported("Changing or deleting rows");
    }

    default UserException unsupported(String what) {
        return new EngineClause(entry()).error(ErrorCode.NOT_IMPLEMENTED, what + " is not supported");
    }
}
