package io.millrace.coordination.fence;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.znode.ZnodeName;

/**
 * The value of {@code /writers/<node>}.
 *
 * @param formatLevel of the release that this instance runs; the first release did not write it
 */
record WriterRecord(@Stored("installation") String installationId, @Stored("instance") String instanceId,
        @Stored(orElse = "1") int formatLevel) {
    static final String ROOT = "/writers";
    static final JsonCodec<WriterRecord> CODEC = JsonCodec.of("writer", 1, WriterRecord.class);

    WriterRecord {
        if (installationId.isEmpty() || instanceId.isEmpty()) {
            throw new IllegalArgumentException(
                    "installationId='" + installationId + "' instanceId='" + instanceId + "'");
        }
    }

    static String path(String node) {
        return ROOT + "/" + ZnodeName.escape(node);
    }
}
