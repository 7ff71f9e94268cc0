package io.millrace.storage.sweep;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * What a node says to a {@link NeedsQuestion}.
 *
 * @param needed  those of the parts that it needs
 * @param vouched the tables that it vouches for, each with the path of the log that it has applied; empty for a dropped table
 * @param doubts  for people: why it does not vouch for the others
 */
record NeedsAnswer(String node, Set<PartId> needed, Map<UUID, String> vouched, Map<UUID, String> doubts) {
    byte[] encode() {
        ByteWriter out = new ByteWriter(256);
        out.text(node);
        NeedsQuestion.writeParts(needed, out);
        for (Map<UUID, String> texts : List.of(vouched, doubts)) {
            out.i32(texts.size());
            texts.forEach((table, text) -> {
                out.text(table.toString());
                out.text(text);
            });
        }
        return out.copyBytes();
    }

    static NeedsAnswer decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        NeedsAnswer answer = new NeedsAnswer(in.text(), new HashSet<>(NeedsQuestion.readParts(in)), readTexts(in),
                readTexts(in));
        in.expectEnd();
        return answer;
    }

    private static Map<UUID, String> readTexts(ByteReader in) {
        Map<UUID, String> texts = new HashMap<>();
        for (int left = in.count(); left > 0; left--) {
            texts.put(UUID.fromString(in.text()), in.text());
        }
        return texts;
    }
}
