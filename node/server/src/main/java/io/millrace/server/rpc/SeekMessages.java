package io.millrace.server.rpc;

import io.millrace.api.rpc.proto.MovedPartition;
import io.millrace.api.rpc.proto.SeekConsumptionRequest;
import io.millrace.api.rpc.proto.SeekConsumptionResponse;
import io.millrace.api.rpc.proto.TopicPartition;
import io.millrace.ingest.seek.SeekTarget;
import io.millrace.ingest.seek.TableSeek;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Reads the request of a seek and writes its response. */
final class SeekMessages {
    private SeekMessages() {}

    static SeekTarget target(SeekConsumptionRequest request) {
        if (request.hasOffset() && !request.hasTopicPartition()) {
            throw bad("topic_partition is missing: a seek to an offset needs one");
        }
        return switch (request.getTargetCase()) {
            case OFFSET -> new SeekTarget.At(notNegative("offset", request.getOffset()));
            case TIMESTAMP_MS ->
                new SeekTarget.Since(Instant.ofEpochMilli(notNegative("timestamp_ms", request.getTimestampMs())));
            case EDGE -> switch (request.getEdge()) {
                case LOG_EDGE_EARLIEST -> SeekTarget.Edge.EARLIEST;
                case LOG_EDGE_LATEST -> SeekTarget.Edge.LATEST;
                case LOG_EDGE_UNSPECIFIED, UNRECOGNIZED ->
                    throw bad("edge " + request.getEdgeValue() + " is neither earliest nor latest");
            };
            case TARGET_NOT_SET -> throw bad("offset is missing: a seek needs offset, timestamp_ms or edge");
        };
    }

    private static long notNegative(String name, long value) {
        if (value < 0) {
            throw bad(name + " " + value + " is negative");
        }
        return value;
    }

    private static UserException bad(String message) {
        return new UserException(ErrorCode.BAD_ARGUMENTS, message);
    }

    static SeekConsumptionResponse response(String node, Optional<String> warning, List<TableSeek.Moved> moved) {
        SeekConsumptionResponse.Builder out = SeekConsumptionResponse.newBuilder().setNode(node);
        warning.ifPresent(out::setWarning);
        for (TableSeek.Moved each : moved) {
            MovedPartition.Builder one = MovedPartition.newBuilder()
                    .setTopicPartition(
                            TopicPartition.newBuilder().setTopic(each.topic()).setPartition(each.topicPartition()))
                    .setOffset(each.nextOffset());
            each.previousOffset().ifPresent(one::setCommittedBefore);
            out.addMoved(one);
        }
        if (moved.size() == 1) {
            moved.getFirst().previousOffset().ifPresent(out::setCommittedBefore);
        }
        return out.build();
    }
}
