package io.millrace.client.admin;

import io.millrace.api.rpc.proto.ListConsumersRequest;
import io.millrace.api.rpc.proto.ListConsumersResponse;
import io.millrace.api.rpc.proto.MovedPartition;
import io.millrace.api.rpc.proto.PauseConsumptionRequest;
import io.millrace.api.rpc.proto.PauseConsumptionResponse;
import io.millrace.api.rpc.proto.ResumeConsumptionRequest;
import io.millrace.api.rpc.proto.ResumeConsumptionResponse;
import io.millrace.api.rpc.proto.SeekConsumptionRequest;
import io.millrace.api.rpc.proto.SeekConsumptionResponse;
import io.millrace.api.rpc.proto.TopicPartition;
import io.millrace.client.admin.AdminOptions.TableName;
import java.io.PrintStream;
import java.util.List;
import java.util.function.Function;

/** The commands that change something, and what they say. */
final class ConsumptionChange {
    private final AdminOptions options;
    private final Nodes nodes;
    private final PrintStream out;
    private final TableName table;

    ConsumptionChange(AdminOptions options, Nodes nodes, PrintStream out) {
        this.options = options;
        this.nodes = nodes;
        this.out = out;
        this.table = options.requiredTable();
    }

    Round<PauseConsumptionResponse> pause() {
        PauseConsumptionRequest.Builder request = PauseConsumptionRequest.newBuilder()
                .setDatabase(table.database())
                .setTable(table.table());
        options.topicPartition().ifPresent(request::setTopicPartition);
        return nodes.askAdmin(stub -> stub.pauseConsumption(request.build()));
    }

    Round<ResumeConsumptionResponse> resume() {
        ResumeConsumptionRequest.Builder request = ResumeConsumptionRequest.newBuilder()
                .setDatabase(table.database())
                .setTable(table.table());
        options.topicPartition().ifPresent(request::setTopicPartition);
        return nodes.askAdmin(stub -> stub.resumeConsumption(request.build()));
    }

    Round<SeekConsumptionResponse> seek() {
        SeekConsumptionRequest request = seekRequest();
        Function<AdminClient, SeekConsumptionResponse> seek = client -> client
                .admin(stub -> stub.seekConsumption(request));
        if (!options.isAll || !request.hasOffset()) {
            return nodes.askFirst(seek);
        }
        // A seek is sent once. With --all the topic partition's owner is preferred, since an older release can seek only there.
        TopicPartition partition = options.topicPartition().orElseThrow();
        Round<ListConsumersResponse> found = nodes.askAdmin(stub -> stub.listConsumers(ListConsumersRequest.newBuilder()
                .setDatabase(table.database())
                .setTable(table.table())
                .build()));
        for (ListConsumersResponse answer : found.answers()) {
            if (has(answer, partition)) {
                return new Round<>(List.of(nodes.askNamed(answer.getNode(), seek)), List.of());
            }
        }
        return nodes.askFirst(seek);
    }

    private SeekConsumptionRequest seekRequest() {
        SeekConsumptionRequest.Builder request = options.seekTarget()
                .setDatabase(table.database())
                .setTable(table.table());
        options.topicPartition().ifPresent(request::setTopicPartition);
        return request.build();
    }

    private static boolean has(ListConsumersResponse answer, TopicPartition partition) {
        return answer.getConsumersList()
                .stream()
                .flatMap(consumer -> consumer.getAssignmentsList().stream())
                .anyMatch(each -> each.getTopic().equals(partition.getTopic())
                        && each.getPartition() == partition.getPartition());
    }

    void describePaused(List<PauseConsumptionResponse> answers) {
        int here = 0;
        for (PauseConsumptionResponse answer : answers) {
            here += answer.getAssignedHere();
            out.println(answer.getNode() + ": paused " + scope() + "; " + assigned(answer.getAssignedHere()));
        }
        hint(here);
    }

    void describeResumed(List<ResumeConsumptionResponse> answers) {
        int here = 0;
        for (ResumeConsumptionResponse answer : answers) {
            here += answer.getAssignedHere();
            out.println(answer.getNode() + ": resumed " + scope() + "; " + assigned(answer.getAssignedHere()));
        }
        hint(here);
    }

    void describeSeek(List<SeekConsumptionResponse> answers) {
        for (SeekConsumptionResponse answer : answers) {
            for (MovedPartition moved : moved(answer)) {
                out.println(answer.getNode() + ": " + table + " continues with " + text(moved.getTopicPartition())
                        + " at offset " + moved.getOffset()
                        + (moved.hasCommittedBefore() ? ", was at " + moved.getCommittedBefore() : ""));
            }
            if (!answer.getWarning().isEmpty()) {
                out.println(answer.getWarning());
            }
        }
    }

    /** An older release does not list what it has moved. */
    private List<MovedPartition> moved(SeekConsumptionResponse answer) {
        if (answer.getMovedCount() > 0) {
            return answer.getMovedList();
        }
        SeekConsumptionRequest request = seekRequest();
        MovedPartition.Builder moved = MovedPartition.newBuilder()
                .setTopicPartition(request.getTopicPartition())
                .setOffset(request.getOffset());
        if (answer.hasCommittedBefore()) {
            moved.setCommittedBefore(answer.getCommittedBefore());
        }
        return List.of(moved.build());
    }

    private String scope() {
        return table + ", " + options.topicPartition().map(ConsumptionChange::text).orElse("all topic partitions");
    }

    private static String assigned(int count) {
        return switch (count) {
            case 0 -> "none is assigned here now";
            case 1 -> "1 is assigned here now";
            default -> count + " are assigned here now";
        };
    }

    private void hint(int assignedHere) {
        if (assignedHere == 0 && !options.isAll) {
            out.println("Other members are not affected; use --all to include them.");
        }
    }

    private static String text(TopicPartition partition) {
        return partition.getTopic() + "-" + partition.getPartition();
    }
}
