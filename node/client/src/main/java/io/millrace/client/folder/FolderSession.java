package io.millrace.client.folder;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SequenceWriter;
import io.millrace.client.sql.ClientFailure;
import io.millrace.client.sql.NodeSession;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Sends a folder to a node. It reads the files once, so all plans of one command are of the same text. Owned by one thread. */
public final class FolderSession {
    private static final String STRUCTURE = "kind String, name String, value String";

    private final NodeSession node;
    private final LocalFolder folder;
    private final List<List<String>> rows = new ArrayList<>();

    /** @param options by the names that {@code docs/reference/folders.md} lists. They win over those of the folder */
    public FolderSession(NodeSession node, LocalFolder folder, Map<String, String> options) throws IOException {
        this.node = node;
        this.folder = folder;
        Map<String, String> all = new HashMap<>(Map.of("name", folder.name(), "database", folder.database()));
        all.putAll(options);
        all.forEach((name, value) -> rows.add(List.of("option", name, value)));
        folder.variables().forEach((name, value) -> rows.add(List.of("variable", name, value)));
        folder.files().forEach((path, text) -> rows.add(List.of("file", path, text)));
    }

    LocalFolder folder() {
        return folder;
    }

    NodeSession node() {
        return node;
    }

    public PlanAnswer plan() throws ClientFailure, IOException, InterruptedException {
        return send("SYSTEM PLAN FOLDER", List.of());
    }

    /** Runs some steps, if all that are left are among the approved ones. */
    PlanAnswer applySome(Collection<String> approved) throws ClientFailure, IOException, InterruptedException {
        return send("SYSTEM APPLY FOLDER", approved.stream().map(id -> List.of("approved", id, "")).toList());
    }

    private PlanAnswer send(String statement, List<List<String>> more)
            throws ClientFailure, IOException, InterruptedException {
        ByteArrayOutputStream table = new ByteArrayOutputStream();
        try (SequenceWriter lines = new ObjectMapper().writer().withRootValueSeparator("\n").writeValues(table)) {
            lines.writeAll(rows).writeAll(more);
        }
        return PlanAnswer.of(node.rowsWith(statement, "folder", STRUCTURE, table.toByteArray()));
    }
}
