package io.millrace.database.statement.oncluster;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.database.session.ClientLink;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.Session;
import io.millrace.database.system.TextRows;
import io.millrace.database.table.definition.StoredForms;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.SettingValues;
import io.millrace.storage.call.Service;
import io.millrace.values.type.Block;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A statement that one node sends to another, which runs it as if a client had. */
record NodeStatement(String text, Principal principal, String database, String queryId, SettingValues settings,
        Map<String, String> parameters) {

    static final Service<NodeStatement, Answer> SERVICE = new Service<>("statement",
            JsonCodec.of("node-statement", 1, NodeStatement.class, StoredForms.PRINCIPAL, StoredForms.SETTINGS),
            JsonCodec.of("node-answer", 1, Answer.class), Duration.ofSeconds(15));

    NodeStatement {
        parameters = Map.copyOf(parameters);
    }

    /** What such a statement answers. All its columns are of type String. */
    record Answer(List<String> columns, List<Row> rows) {
        static final Answer NONE = new Answer(List.of(), List.of());

        record Row(List<String> cells) {}

        /** Takes ownership of the result. */
        static Answer of(QueryResult result) {
            try (result) {
                if (!(result instanceof QueryResult.Rows blocks)) {
                    return NONE;
                }
                List<Row> rows = new ArrayList<>();
                for (Block block = blocks.next(); block != null; block = blocks.next()) {
                    TextRows.of(block).forEach(cells -> rows.add(new Row(cells)));
                }
                return new Answer(blocks.schema().names(), rows);
            }
        }
    }

    QueryRequest request(ClientLink link) {
        return new QueryRequest(queryId, Session.ofOtherNode(database), principal,
                new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), settings, parameters, link);
    }
}
