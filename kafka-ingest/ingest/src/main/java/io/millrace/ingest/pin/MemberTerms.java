package io.millrace.ingest.pin;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.ingest.settings.ShardShare;
import java.util.Optional;

/**
 * Which topic partitions a member may read.
 *
 * @param isClosed its views write to tables of its own shard, and that takes no rows
 */
public record MemberTerms(String shard, boolean isPinned, boolean isClosed, @Stored(inline = true) ShardShare share) {
    static final JsonCodec<MemberTerms> CODEC = JsonCodec.of("kafka-member", 1, MemberTerms.class);

    boolean isFree() {
        return !isPinned && !isClosed && !share.isSet();
    }

    boolean allow(int topicPartition, Optional<String> home) {
        return !isClosed && share.covers(topicPartition) && (!isPinned || home.orElse(shard).equals(shard));
    }
}
