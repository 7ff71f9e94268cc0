package io.millrace.coordination.ddl;

import io.millrace.coordination.failure.CorruptionException;

/** The log no longer has all statements after an index. Only a removed node, or one with an old copy of its disk, gets this. */
public final class DdlTruncatedException extends CorruptionException {
    private static final long serialVersionUID = 1L;

    DdlTruncatedException(long fromIndexExclusive, long firstKeptIndex) {
        super("the DDL log begins at statement " + firstKeptIndex + ", but this node has only applied up to "
                + fromIndexExclusive + ": start this node with an empty data directory, so that"
                + " it copies everything from the other nodes");
    }
}
