package io.millrace.storage.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** What holds for calls from node a to node b, whatever carries them. */
public abstract class CallsContract {
    protected abstract NodeCalls a();

    protected abstract NodeCalls b();

    protected abstract NodeInfo info(String node);

    protected abstract void killB();

    protected static Deadline soon() {
        return Deadline.after(Ticker.SYSTEM, Duration.ofSeconds(30));
    }

    protected static void echo(PeerCall call) {
        while (true) {
            call.send(call.receive(soon()));
        }
    }

    protected PeerCall open(String service) {
        return a().open(info("b"), service, soon());
    }

    @Test
    void messagesOfAnyLengthArriveWhole() {
        b().serve("echo", CallsContract::echo);
        try (PeerCall call = open("echo")) {
            for (int length : new int[] {0, 1, 128 << 10, (128 << 10) + 1, 5 << 20, 0}) {
                byte[] message = new byte[length];
                new Random(length).nextBytes(message);
                call.send(message.clone());
                assertThat(call.receive(soon())).isEqualTo(message);
            }
        }
    }

    @Test
    void aFailureComesAfterTheMessagesBeforeIt() {
        b().serve("user", call -> {
            call.send(new byte[] {7});
            throw new UserException(ErrorCode.UNKNOWN_TABLE, "no table for " + call.peer());
        });
        b().serve("again", _ -> {
            throw new RetriableException("later");
        });
        try (PeerCall user = open("user"); PeerCall again = open("again"); PeerCall none = open("none")) {
            assertThat(user.receive(soon())).containsExactly(7);
            assertThatThrownBy(() -> user.receive(soon())).hasMessage("no table for a")
                    .isInstanceOfSatisfying(UserException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.UNKNOWN_TABLE));
            assertThatThrownBy(() -> again.receive(soon())).isInstanceOf(RetriableException.class).hasMessage("later");
            assertThatThrownBy(() -> none.receive(soon())).isInstanceOf(RetriableException.class);
        }
    }

    @Test
    void aSenderStaysWithinTheWindowAndHoldsUpNoOtherCall() throws Exception {
        int length = PeerCall.WINDOW_BYTES / 4;
        AtomicInteger sent = new AtomicInteger();
        CompletableFuture<Boolean> broken = new CompletableFuture<>();
        b().serve("echo", CallsContract::echo);
        b().serve("flood", call -> {
            call.onBroken(() -> broken.complete(true));
            while (true) {
                call.send(new byte[length]);
                sent.incrementAndGet();
            }
        });
        try (PeerCall flood = open("flood")) {
            for (int taken = 1; taken < 20; taken++) {
                assertThat(flood.receive(soon())).hasSize(length);
                try (PeerCall other = open("echo")) {
                    other.send(new byte[] {1});
                    assertThat(other.receive(soon())).containsExactly(1);
                }
                assertThat(sent.get()).isLessThanOrEqualTo(taken + 4);
            }
        }
        assertThat(broken.get(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void nothingOfAnAbandonedCallReachesTheNext() {
        b().serve("repeat", call -> {
            byte[] message = new byte[300_000];
            message[0] = call.receive(soon())[0];
            while (true) {
                call.send(message);
            }
        });
        for (byte round = 0; round < 30; round++) {
            try (PeerCall call = open("repeat")) {
                call.send(new byte[] {round});
                assertThat(call.receive(soon())[0]).isEqualTo(round);
            }
        }
    }

    @Test
    void whatWasSentBeforeTheCloseArrives() throws Exception {
        CompletableFuture<byte[]> got = new CompletableFuture<>();
        b().serve("note", call -> got.complete(call.receive(soon())));
        try (PeerCall call = open("note")) {
            call.send(new byte[] {3});
        }
        assertThat(got.get(30, TimeUnit.SECONDS)).containsExactly(3);
    }

    @Test
    void aHandlerMayCallBackAndItself() {
        a().serve("echo", CallsContract::echo);
        b().serve("last", call -> relay(call, b().open(info("a"), "echo", soon())));
        b().serve("first", call -> relay(call, b().open(info("b"), "last", soon())));
        try (PeerCall call = open("first")) {
            call.send(new byte[] {5});
            assertThat(call.receive(soon())).containsExactly(5);
        }
    }

    private static void relay(PeerCall from, PeerCall to) {
        try (to) {
            to.send(from.receive(soon()));
            from.send(to.receive(soon()));
        }
    }

    @Test
    void aCallWaitsForTheDdlLogAndTheGates() {
        AtomicLong applied = new AtomicLong(4);
        a().followDdl(() -> 5);
        b().followDdl(applied::get);
        b().addGate(service -> service.equals("gated") ? Optional.of("has an order to run") : Optional.empty());
        b().serve("gated", CallsContract::echo);
        b().serve("index", call -> call.send(new byte[] {(byte) applied.get()}));
        try (PeerCall call = open("index")) {
            assertThat(call.poll(Deadline.after(Ticker.SYSTEM, Duration.ofMillis(30)))).isEmpty();
            applied.set(5);
            assertThat(call.receive(soon())).containsExactly(5);
        }
        try (PeerCall call = a().open(info("b"), "gated", Deadline.after(Ticker.SYSTEM, Duration.ofMillis(200)))) {
            assertThatThrownBy(() -> call.receive(soon())).isInstanceOf(RetriableException.class)
                    .hasMessage("node b has an order to run");
        }
    }

    @Test
    void aDeadNodeBreaksItsCallsAndTakesNoNewOnes() {
        b().serve("echo", CallsContract::echo);
        try (PeerCall call = open("echo")) {
            call.send(new byte[1]);
            assertThat(call.receive(soon())).hasSize(1);
            killB();
            assertThatThrownBy(() -> call.receive(soon())).isInstanceOf(PeerLostException.class)
                    .hasMessageContaining("node b is lost");
        }
        assertThatThrownBy(() -> open("echo")).isInstanceOf(PeerLostException.class)
                .hasMessageContaining("node b cannot be reached");
    }

    @Test
    void aNodeOfThePreviousReleaseIsCalled() {
        b().serve("echo", CallsContract::echo);
        try (PeerCall call = a().open(info("b").withFormatLevel(FormatLevel.PREVIOUS), "echo", soon())) {
            call.send(new byte[] {7});
            assertThat(call.receive(soon())).containsExactly(7);
        }
    }
}
