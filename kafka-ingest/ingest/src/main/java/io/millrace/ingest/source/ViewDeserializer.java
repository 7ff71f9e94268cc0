package io.millrace.ingest.source;

import java.nio.ByteBuffer;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Hands out views of the fetched buffer instead of copies. The client allocates a heap buffer per fetch, or per record when the
 * batch is compressed, and never writes to it again, so a view stays valid as long as it is held.
 */
public final class ViewDeserializer implements Deserializer<ByteBuffer>, ClusterResourceListener {
    private volatile String cluster = "";

    /** The client calls this with each metadata update. */
    @Override
    public void onUpdate(ClusterResource resource) {
        if (resource.clusterId() != null) {
            cluster = resource.clusterId();
        }
    }

    /** Id of the Kafka cluster that the client is connected to; empty while it is not, or if the brokers report none. */
    public String cluster() {
        return cluster;
    }

    @Override
    public @Nullable ByteBuffer deserialize(String topic, byte @Nullable [] data) {
        return data == null ? null : ByteBuffer.wrap(data);
    }

    @Override
    public @Nullable ByteBuffer deserialize(String topic, Headers headers, @Nullable ByteBuffer data) {
        return data == null || data.hasArray() ? data : ByteBuffer.wrap(Utils.toArray(data));
    }
}
