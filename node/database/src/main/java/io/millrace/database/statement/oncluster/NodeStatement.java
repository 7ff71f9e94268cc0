package io.millrace.database.statement.oncluster;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.database.session.ClientLink;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.Session;
import io.millrace.database.system.TextRows;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A statement that one node sends to another, which runs it as if a client had. */
record NodeStatement(String text, Principal principal, String database, String queryId, SettingValues settings,
        Map<String, String> parameters) {

    private static final ValueFormat FORMAT = new ValueFormat("node-statement", 1);

    /** What such a statement answers. All its columns are of type String. */
    record Answer(List<String> columns, List<List<String>> rows) {

        private static final ValueFormat FORMAT = new ValueFormat("node-answer", 1);

        /** Takes ownership of the result. */
        static Answer of(QueryResult result) {
            try (result) {
                if (!(result instanceof QueryResult.Rows blocks)) {
                    return new Answer(List.of(), List.of());
                }
                List<List<String>> rows = new ArrayList<>();
                for (Block block = blocks.next(); block != null; block = blocks.next()) {
                    rows.addAll(TextRows.of(block));
                }
                return new Answer(blocks.schema().fields().stream().map(Field::name).toList(), rows);
            }
        }

        byte[] encode() {
            return bytes(FORMAT.encode(new Fields().withStrings("columns", columns)
                    .withObjects("rows", rows.stream().map(row -> new Fields().withStrings("cells", row)).toList())));
        }

        static Answer decode(byte[] message) {
            Fields f = FORMAT.decode(new String(message, StandardCharsets.UTF_8), "(the answer of a node)");
            return new Answer(f.strings("columns"),
                    f.objects("rows").stream().map(row -> row.strings("cells")).toList());
        }
    }

    byte[] encode() {
        return bytes(FORMAT.encode(new Fields().with("text", text)
                .with("principal", principal.encode())
                .with("database", database)
                .with("queryId", queryId)
                .withMap("settings", new TreeMap<>(settings.texts()))
                .withMap("parameters", new TreeMap<>(parameters))));
    }

    static NodeStatement decode(byte[] message) {
        Fields f = FORMAT.decode(new String(message, StandardCharsets.UTF_8), "(a statement of another node)");
        return new NodeStatement(f.string("text"), Principal.decode(f.string("principal")),
                f.string("database"), f.string("queryId"), SettingValues.ofChecked(f.map("settings")),
                f.map("parameters"));
    }

    QueryRequest request(ClientLink link) {
        return new QueryRequest(queryId, new Session(database), principal,
                new ByteArrayInputStream(bytes(text)), settings, parameters, link);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
