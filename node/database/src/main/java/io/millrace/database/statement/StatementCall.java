package io.millrace.database.statement;

import io.millrace.catalog.ddl.DdlGuard;
import io.millrace.database.session.ClientLink;
import io.millrace.database.session.QueryProgress;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.Session;
import io.millrace.database.system.TextRows;
import io.millrace.database.system.TypedRows;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.type.Block;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a {@link StatementTask} gets beside its statement, and how it answers. Owned by the statement's thread.
 *
 * @param guard the sender's condition on the catalog, for a statement that enters the DDL log
 */
public record StatementCall(QueryContext context, Session session, ClientLink client, SentStatement text,
        DdlGuard guard) {
    /** With the session's database, if none was written. */
    public QualifiedName fullName(QualifiedName written) {
        return written.inDatabase(context.currentDatabase());
    }

    public QueryResult done() {
        return new QueryResult.Done(
                new QueryProgress(0, 0, 0, 0, 0, 0, context.elapsedNs(), context.allowance().peakBytes()));
    }

    /** Takes ownership of the stream. */
    public QueryResult rows(BlockStream stream) {
        return new RowsResult(stream, Optional.ofNullable(text.parsed().format()), context);
    }

    public QueryResult rows(Block block) {
        return rows(BlockStream.of(block.schema(), List.of(block)));
    }

    /** @param accept is the last thing that can fail, so work that it has accepted is always started */
    public QueryResult rowsThenGoOn(Block block, Supplier<LaterWork> accept) {
        RowsResult result = new RowsResult(BlockStream.of(block.schema(), List.of(block)),
                Optional.ofNullable(text.parsed().format()), context);
        result.goOnWith(accept.get());
        client.goesOnAlone();
        return result;
    }

    public QueryResult texts(List<String> columns, List<List<String>> rows) {
        return rows(TextRows.block(columns, rows));
    }

    /** One row with 1 or 0. */
    public QueryResult result(boolean isTrue) {
        return rows(TypedRows.block(List.of("result UInt8"), List.of(List.of(isTrue))));
    }
}
