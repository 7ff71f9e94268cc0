package io.millrace.storage.quorum;

import io.millrace.coordination.log.PartFact;

/** Block numbers; both bounds are included. */
record BlockSpan(long first, long last) {
    static BlockSpan upTo(long last) {
        return new BlockSpan(0, last);
    }

    boolean contains(PartFact part) {
        return first <= part.minBlock() && part.maxBlock() <= last;
    }
}
