package io.millrace.storage.cut;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.table.TablePath;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The messages of a cut's call. Each begins with a byte for the version, 1, and a byte for its kind, from 1 in the order below. Its
 * fields follow in their order. A list begins with its length, and a part is a {@link PartRecord}.
 */
sealed interface CutMessage {
    String SERVICE = "cut";
    int VERSION = 1;

    /** Step 1, from the coordinator. */
    record Arm(String cutId, List<UUID> tables) implements CutMessage {}

    /** The marker is created; from the coordinator. */
    record Collect() implements CutMessage {}

    /** Some parts of a capture. The pieces of one capture follow each other. */
    record Piece(Capture capture, boolean isLast) implements CutMessage {}

    /** @param why follows the node's name */
    record Missed(UUID table, String why) implements CutMessage {}

    /** Ends the answer to {@link Arm}, and that to {@link Collect}. */
    record Done(LedgerHistory trail) implements CutMessage {}

    default byte[] encode() {
        ByteWriter out = new ByteWriter(256);
        out.u8(VERSION);
        switch (this) {
            case Arm arm -> {
                out.u8(1);
                out.text(arm.cutId());
                out.i32(arm.tables().size());
                arm.tables().forEach(table -> out.text(table.toString()));
            }
            case Collect _ -> out.u8(2);
            case Piece piece -> {
                out.u8(3);
                write(piece.capture(), out);
                out.u8(piece.isLast() ? 1 : 0);
            }
            case Missed missed -> {
                out.u8(4);
                out.text(missed.table().toString());
                out.text(missed.why());
            }
            case Done done -> {
                out.u8(5);
                done.trail().write(out);
            }
        }
        return out.copyBytes();
    }

    private static void write(Capture capture, ByteWriter out) {
        out.text(capture.table().toString());
        out.text(capture.path().path());
        out.text(capture.stateHash());
        out.sized(capture.mutations().encode());
        out.i32(capture.parts().size());
        Consumer<PartFact> fact = each -> out
                .sized(new PartRecord(capture.table(), each, PartState.KNOWN, "", "", 0).encode());
        for (Capture.Part part : capture.parts()) {
            fact.accept(part.fact());
            out.u8(part.isHeld() ? 1 : 0);
            out.i32(part.standIns().size());
            part.standIns().forEach(fact);
        }
    }

    /** @throws CorruptionException the bytes are no such message, or of a later release */
    static CutMessage decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.u8();
        if (version != VERSION) {
            throw new CorruptionException("a message about a cut has version " + version + "; upgrade this node");
        }
        int kind = in.u8();
        CutMessage message = switch (kind) {
            case 1 -> new Arm(in.text(), list(in, () -> UUID.fromString(in.text())));
            case 2 -> new Collect();
            case 3 -> new Piece(capture(in), in.u8() != 0);
            case 4 -> new Missed(UUID.fromString(in.text()), in.text());
            case 5 -> new Done(LedgerHistory.read(in));
            default -> throw new CorruptionException("a message about a cut has the unknown kind " + kind);
        };
        in.expectEnd();
        return message;
    }

    private static Capture capture(ByteReader in) {
        Supplier<PartFact> fact = () -> PartRecord.decode(in.sized()).fact();
        return new Capture(UUID.fromString(in.text()), new TablePath(in.text()), in.text(),
                MutationList.decode(in.sized()),
                list(in, () -> new Capture.Part(fact.get(), in.u8() != 0, list(in, fact))));
    }

    private static <T> List<T> list(ByteReader in, Supplier<T> next) {
        List<T> items = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            items.add(next.get());
        }
        return items;
    }
}
