package io.millrace.storage.load;

import io.millrace.coordination.log.Mutation;
import io.millrace.coordination.log.PartFact;
import java.io.InputStream;
import java.util.List;
import java.util.function.Supplier;

/**
 * A part of a backup.
 *
 * @param fact    as its own log had it
 * @param pending the mutations that it lacks, in order
 * @param file    opens a stream that fails unless the bytes are those that were saved; for any thread
 */
public record SavedPart(PartFact fact, List<Mutation> pending, Supplier<InputStream> file) {
    public SavedPart {
        pending = pending.stream().filter(each -> !each.command().isRewrite()).toList();
    }
}
