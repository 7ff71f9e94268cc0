package io.millrace.coordination.ledger;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Takes some topics of a consumer group back to the cut of a backup.
 *
 * @param topics  names and patterns, as a table lists them
 * @param ledgers as they shall be. Each gets a new token, and an epoch above both its own and that of the ledger which it replaces
 */
public record GroupRestore(String group, List<String> topics, Instant cutAt, Map<LedgerKey, LedgerState> ledgers) {
    private static final ValueFormat FORMAT = new ValueFormat("group-restore", 1);

    public GroupRestore {
        topics = List.copyOf(topics);
        ledgers = Collections.unmodifiableMap(new LinkedHashMap<>(ledgers));
    }

    /** Splits it into batches, each with one ledger or with ledgers of at most so many characters. */
    List<GroupRestore> split(long maxChars) {
        List<GroupRestore> pieces = new ArrayList<>();
        Map<LedgerKey, LedgerState> piece = new LinkedHashMap<>();
        long chars = 0;
        for (Map.Entry<LedgerKey, LedgerState> ledger : ledgers.entrySet()) {
            int more = ledger.getKey().path().length() + ledger.getValue().encode().length();
            if (chars + more > maxChars && !piece.isEmpty()) {
                pieces.add(new GroupRestore(group, topics, cutAt, piece));
                piece.clear();
                chars = 0;
            }
            piece.put(ledger.getKey(), ledger.getValue());
            chars += more;
        }
        pieces.add(new GroupRestore(group, topics, cutAt, piece));
        return pieces;
    }

    String encode() {
        List<Fields> states = new ArrayList<>();
        ledgers.forEach((key, state) -> states.add(new Fields().with("cluster", key.cluster())
                .with("topic", key.topic())
                .with("partition", key.topicPartition())
                .with("state", state.encode())));
        return FORMAT.encode(new Fields().with("group", group)
                .withStrings("topics", topics)
                .with("cutAtMs", cutAt.toEpochMilli())
                .withObjects("ledgers", states));
    }

    static GroupRestore decode(String text, String where) {
        Fields fields = FORMAT.decode(text, where);
        String group = fields.string("group");
        Map<LedgerKey, LedgerState> ledgers = new LinkedHashMap<>();
        for (Fields each : fields.objects("ledgers")) {
            ledgers.put(new LedgerKey(each.string("cluster"), group, each.string("topic"), each.intValue("partition")),
                    LedgerState.decode(each.string("state"), where));
        }
        return new GroupRestore(group, fields.strings("topics"), Instant.ofEpochMilli(fields.longValue("cutAtMs")),
                ledgers);
    }
}
