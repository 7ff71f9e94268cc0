package io.millrace.server.initial;

import io.millrace.coordination.codec.JsonCodec;
import java.util.ArrayList;
import java.util.List;

/** How many of the statements were run: the znode {@code /initial-statements}. */
record InitialProgress(List<String> hashes, boolean isComplete) {
    static final String PATH = "/initial-statements";
    static final JsonCodec<InitialProgress> CODEC = JsonCodec.of("initial-statements", 1, InitialProgress.class);
    static final InitialProgress NONE = new InitialProgress(List.of(), false);

    InitialProgress {
        hashes = List.copyOf(hashes);
    }

    /** The progress with the statement at {@code index} added. Later hashes are dropped: they came from another text. */
    InitialProgress with(int index, String hash) {
        List<String> more = new ArrayList<>(hashes.subList(0, index));
        more.add(hash);
        return new InitialProgress(more, false);
    }

    InitialProgress complete() {
        return new InitialProgress(hashes, true);
    }
}
