package io.millrace.ingest.pin;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.ingest.settings.ShardShare;
import java.util.Optional;

/**
 * Which topic partitions a member may read.
 *
 * @param isClosed its views write to tables of its own shard, and that takes no rows
 */
public record MemberTerms(String shard, boolean isPinned, boolean isClosed, ShardShare share) {
    private static final ValueFormat FORMAT = new ValueFormat("kafka-member", 1);

    boolean isFree() {
        return !isPinned && !isClosed && !share.isSet();
    }

    boolean allow(int topicPartition, Optional<String> home) {
        return !isClosed && share.covers(topicPartition) && (!isPinned || home.orElse(shard).equals(shard));
    }

    String encode() {
        return FORMAT.encode(new Fields().with("shard", shard)
                .with("pinned", isPinned)
                .with("closed", isClosed)
                .with("number", share.numberText())
                .with("count", share.count()));
    }

    static MemberTerms decode(String text, String member) {
        Fields fields = FORMAT.decode(text, "of group member " + member);
        return new MemberTerms(fields.string("shard"), fields.booleanValue("pinned"), fields.booleanValue("closed"),
                new ShardShare(fields.string("number"), fields.intValue("count")));
    }
}
