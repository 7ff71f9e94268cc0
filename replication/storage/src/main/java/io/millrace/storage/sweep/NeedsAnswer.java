package io.millrace.storage.sweep;

import io.millrace.coordination.log.PartId;
import io.millrace.storage.part.BinaryCodec;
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
    static final BinaryCodec<NeedsAnswer> CODEC = BinaryCodec.of(NeedsAnswer.class);
}
