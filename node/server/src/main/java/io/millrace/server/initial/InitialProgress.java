package io.millrace.server.initial;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.ZnodeOp.CreateMode;
import io.millrace.coordination.znode.Znodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** How many of the statements were run: the znode {@code /initial-statements}. */
record InitialProgress(List<String> hashes, boolean isComplete) {
    static final String PATH = "/initial-statements";
    private static final ValueFormat FORMAT = new ValueFormat("initial-statements", 1);
    static final InitialProgress NONE = new InitialProgress(List.of(), false);

    InitialProgress {
        hashes = List.copyOf(hashes);
    }

    static Optional<Versioned<InitialProgress>> read(Znodes znodes) {
        return znodes.read(PATH).map(found -> new Versioned<>(decode(found.text()), found.version()));
    }

    /** With one more statement, the one at {@code index}; those behind it were of another text. */
    InitialProgress with(int index, String hash) {
        List<String> more = new ArrayList<>(hashes.subList(0, index));
        more.add(hash);
        return new InitialProgress(more, false);
    }

    InitialProgress complete() {
        return new InitialProgress(hashes, true);
    }

    /** @throws RetriableException perhaps another node has written it; read it again */
    void create(Znodes znodes) {
        write(znodes, new ZnodeOp.Create(PATH, encode(), CreateMode.PERSISTENT));
    }

    /** @throws RetriableException as {@link #create} */
    void replace(Znodes znodes, int expectedVersion) {
        write(znodes, new ZnodeOp.SetData(PATH, encode(), expectedVersion));
    }

    private static void write(Znodes znodes, ZnodeOp op) {
        try {
            znodes.multi(List.of(op));
        } catch (ZnodeConflictException | UnknownOutcomeException e) {
            throw new RetriableException("another node may have written " + PATH, e);
        }
    }

    String encode() {
        return FORMAT.encode(new Fields().withStrings("hashes", hashes).with("complete", isComplete));
    }

    static InitialProgress decode(String text) {
        Fields fields = FORMAT.decode(text, PATH);
        return new InitialProgress(fields.strings("hashes"), fields.booleanValue("complete"));
    }
}
