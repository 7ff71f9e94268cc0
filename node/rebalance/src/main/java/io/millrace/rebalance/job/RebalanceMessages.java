package io.millrace.rebalance.job;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.rebalance.move.MoveRequest;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * What the runner and other nodes say in a call. Each message is {@code rebalance-call/1}, written as a znode's value is. The first asks
 * one of four things. While the callee works it may report {@link #SENT} bytes, and waits for an empty message after each report. Any
 * other message is its answer.
 */
final class RebalanceMessages {
    static final String SERVICE = "rebalance";
    static final String ASK = "ask";
    static final String SENT = "sent";
    private static final ValueFormat FORMAT = new ValueFormat("rebalance-call", 1);

    enum Ask {
        SURVEY, COUNT, MOVE, SEAL
    }

    /** @param shares lacks the tables that the node cannot tell of; {@code problems} says why */
    record Survey(long freeBytes, long totalBytes, Map<UUID, TableShare> shares, Map<UUID, String> problems) {
        Fields fields() {
            return new Fields().with("free", freeBytes)
                    .with("total", totalBytes)
                    .withObjects("shares", shares.entrySet()
                            .stream()
                            .map(share -> share.getValue().fields().with("table", share.getKey().toString()))
                            .toList())
                    .withMap("problems", problems.entrySet()
                            .stream()
                            .collect(Collectors.toMap(problem -> problem.getKey().toString(), Map.Entry::getValue)));
        }

        static Survey of(Fields fields) {
            return new Survey(fields.longValue("free"), fields.longValue("total"),
                    fields.objects("shares")
                            .stream()
                            .collect(Collectors.toMap(RebalanceMessages::tableOf, TableShare::of)),
                    fields.map("problems")
                            .entrySet()
                            .stream()
                            .collect(Collectors.toMap(problem -> UUID.fromString(problem.getKey()),
                                    Map.Entry::getValue)));
        }
    }

    /** @param isMutating a mutation may still change the rows' slots */
    record SlotCounts(Map<Integer, Long> rowsBySlot, boolean isMutating) {
        Fields fields() {
            return new Fields().with("mutating", isMutating)
                    .withMap("rows", rowsBySlot.entrySet()
                            .stream()
                            .collect(Collectors.toMap(slot -> slot.getKey().toString(),
                                    slot -> slot.getValue().toString())));
        }

        static SlotCounts of(Fields fields) {
            return new SlotCounts(fields.map("rows")
                    .entrySet()
                    .stream()
                    .collect(Collectors.toMap(slot -> Integer.valueOf(slot.getKey()),
                            slot -> Long.valueOf(slot.getValue()))),
                    fields.booleanValue("mutating"));
        }
    }

    private RebalanceMessages() {}

    static byte[] encode(Fields fields) {
        return FORMAT.encode(fields).getBytes(StandardCharsets.UTF_8);
    }

    static Fields decode(byte[] message) {
        return FORMAT.decode(new String(message, StandardCharsets.UTF_8), "in a call of the rebalance");
    }

    static Fields ask(Ask ask) {
        return new Fields().with(ASK, ask.name());
    }

    static Fields survey(List<UUID> tables) {
        return ask(Ask.SURVEY).withStrings("tables", tables.stream().map(UUID::toString).toList());
    }

    static Fields count(UUID table, String key, int slotCount) {
        return ask(Ask.COUNT).with("table", table.toString()).with("key", key).with("slotCount", slotCount);
    }

    static Fields move(MoveRequest order) {
        Fields fields = ask(Ask.MOVE).with("table", order.table().toString()).with("to", order.toShard());
        return switch (order.rows()) {
            case MoveRequest.Slots slots ->
                fields.with("slots",
                        slots.slots().stream().sorted().map(String::valueOf).collect(Collectors.joining(",")));
            case MoveRequest.WholeParts parts -> fields.with("bytes", parts.aboutBytes());
        };
    }

    static MoveRequest orderOf(Fields fields) {
        return new MoveRequest(tableOf(fields), fields.string("to"), fields.has("slots")
                ? new MoveRequest.Slots(Arrays.stream(fields.string("slots").split(",", -1))
                        .map(Integer::valueOf)
                        .collect(Collectors.toSet()))
                : new MoveRequest.WholeParts(fields.longValue("bytes")));
    }

    static UUID tableOf(Fields fields) {
        return UUID.fromString(fields.string("table"));
    }
}
