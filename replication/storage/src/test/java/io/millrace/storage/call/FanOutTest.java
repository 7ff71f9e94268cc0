package io.millrace.storage.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.codec.Codec;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.memory.MemoryCalls;
import io.millrace.storage.part.BinaryCodec;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class FanOutTest {
    private record Note(String text) {}

    private static final Codec<Note> NOTES = BinaryCodec.of(Note.class);
    private static final Service<Note, Note> SERVICE = new Service<>("notes", NOTES, NOTES);

    private final MemoryCalls network = new MemoryCalls();
    private final List<NodeCalls> started = new ArrayList<>();
    private final NodeCalls caller = start("caller");

    @AfterEach
    void stop() {
        started.forEach(NodeCalls::close);
    }

    private NodeCalls start(String name) {
        started.add(network.start(name));
        return started.getLast();
    }

    private static List<NodeInfo> nodes(String... names) {
        return Stream.of(names).map(name -> NodeInfo.of(name, name, name, "test", 0, Map.of(), Map.of())).toList();
    }

    private static Deadline soon() {
        return Deadline.after(Ticker.SYSTEM, Duration.ofMinutes(1));
    }

    @Test
    void everyNodeHasAnAnswerOrItsOwnFailure() {
        SERVICE.serve(start("good"), note -> new Note(note.text() + "!"));
        SERVICE.serve(start("refusing"), _ -> {
            throw new UserException(ErrorCode.UNKNOWN_TABLE, "no such table");
        });
        start("starting");
        Replies<Note> replies = SERVICE.askAll(caller, nodes("gone", "refusing", "starting", "good"), new Note("hi"),
                Service.NO_TIMEOUT, () -> {});
        assertThat(replies.answers()).containsExactly(Map.entry("good", new Note("hi!")));
        assertThat(replies.failures().get("gone")).isInstanceOf(PeerLostException.class);
        assertThat(replies.failures().get("starting")).isInstanceOf(RetriableException.class);
        assertThat(replies.isLate("gone")).isFalse();
        assertThatThrownBy(replies::requireNoUserError).hasMessage("no such table");
    }

    @Test
    void aSilentNodeIsLateAndACancelledWaitEnds() {
        SERVICE.serve(start("silent"), (_, call) -> call.receive(soon()));
        assertThat(SERVICE.askAll(caller, nodes("silent"), new Note(""), Duration.ZERO, () -> {}).isLate("silent"))
                .isTrue();
        assertThatThrownBy(() -> SERVICE.askAll(caller, nodes("silent"), new Note(""), Service.NO_TIMEOUT, () -> {
            throw new IllegalStateException("cancelled");
        })).hasMessage("cancelled");
    }

    @Test
    void anExchangeHasProgressAndGoesOnWithoutALostNode() {
        for (String name : List.of("a", "b")) {
            SERVICE.serve(start(name), (first, call) -> {
                call.send(new Note("working"));
                call.send(first);
                call.send(call.receive(soon()));
            });
        }
        List<String> events = new ArrayList<>();
        try (var all = new FanOut<>(SERVICE, caller, () -> {}, (node, _) -> events.add("lost " + node))) {
            all.open(nodes("a", "b"), node -> new Note(node.name()));
            assertThat(all.await((node, note) -> note.text().equals("working") && events.add(node)).answers())
                    .containsExactly(Map.entry("a", new Note("a")), Map.entry("b", new Note("b")));
            network.cutOff("a");
            all.send(new Note("second"));
            Replies<Note> second = all.await((_, _) -> false);
            assertThat(second.answers()).containsExactly(Map.entry("b", new Note("second")));
            assertThat(second.failures()).containsOnlyKeys("a");
        }
        assertThat(events).containsExactlyInAnyOrder("a", "b", "lost a");
    }
}
