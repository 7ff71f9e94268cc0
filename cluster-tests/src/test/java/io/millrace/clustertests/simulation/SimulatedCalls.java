package io.millrace.clustertests.simulation;

import io.millrace.storage.call.CallOutcome;
import io.millrace.storage.call.CallWire;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.call.PeerLostException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Carries calls between nodes: in order, late, or not at all. Each side notices a broken connection at a time of its own. One thread. */
final class SimulatedCalls {
    private static final long MS = 1_000_000;

    private record Listener(SimulatedProcess process, NodeCalls calls) {}

    private final World world;
    private final Dice dice;
    private final Map<String, Listener> listeners = new HashMap<>();
    private final List<Connection> open = new ArrayList<>();

    SimulatedCalls(World world) {
        this.world = world;
        this.dice = world.dice("calls");
    }

    NodeCalls start(String node, SimulatedProcess process, SimulatedThreads threads) {
        NodeCalls calls = new NodeCalls(node, (callee, request, back, _) -> {
            world.fibers().delay(dice.between(100_000, 2_000_000));
            Listener listener = listeners.get(callee.name());
            if (listener == null || listener.process().isDead() || world.network().isCut(node, callee.name())
                    || world.strikes(FaultKind.NET_REFUSED, dice)) {
                throw new PeerLostException("connection refused: " + callee.name());
            }
            Connection connection = new Connection(node, process, callee.name(), listener.process());
            connection.back.target = back;
            connection.forth.deliver(() -> connection.forth.target = listener.calls().accept(request, connection.back));
            open.add(connection);
            return connection.forth;
        }, threads, threads);
        listeners.put(node, new Listener(process, calls));
        return calls;
    }

    void died(SimulatedProcess process) {
        List.copyOf(open)
                .stream()
                .filter(each -> each.forth.receiver == process || each.back.receiver == process)
                .forEach(Connection::cut);
    }

    private final class Connection {
        private final String caller;
        private final String callee;
        private final Way forth;
        private final Way back;
        private boolean isCut;

        Connection(String caller, SimulatedProcess callerProcess, String callee, SimulatedProcess calleeProcess) {
            this.caller = caller;
            this.callee = callee;
            this.forth = new Way(this, calleeProcess);
            this.back = new Way(this, callerProcess);
        }

        /** What is under way still arrives. */
        void cut() {
            isCut = true;
            open.remove(this);
            for (Way way : List.of(forth, back)) {
                world.fibers()
                        .after(dice.spread(1, 3_000) * MS,
                                () -> way.pass(wire -> wire.end(CallOutcome.lost("the connection is lost"))));
            }
        }

        boolean carries() {
            if (!isCut && (world.network().isCut(caller, callee) || world.strikes(FaultKind.NET_CUT, dice))) {
                cut();
            }
            return !isCut;
        }
    }

    /** One direction of a connection. */
    private final class Way implements CallWire {
        private final Connection connection;
        private final SimulatedProcess receiver;
        private final Queue<Runnable> underWay = new ArrayDeque<>();
        private @Nullable CallWire target;

        Way(Connection connection, SimulatedProcess receiver) {
            this.connection = connection;
            this.receiver = receiver;
        }

        @Override
        public void message(byte[] message) {
            send(wire -> wire.message(message));
        }

        @Override
        public void taken(int costBytes) {
            send(wire -> wire.taken(costBytes));
        }

        @Override
        public void end(CallOutcome outcome) {
            send(wire -> wire.end(outcome));
            open.remove(connection);
        }

        private void send(Consumer<CallWire> packet) {
            if (connection.carries()) {
                pass(packet);
            }
        }

        void pass(Consumer<CallWire> packet) {
            deliver(() -> packet.accept(target));
        }

        /** Whichever delay ends first delivers the oldest packet. */
        void deliver(Runnable arrival) {
            underWay.add(arrival);
            long delayNs = world.strikes(FaultKind.NET_SLOW, dice) ? dice.between(50, 2_000) * MS
                    : dice.between(50_000, 1_500_000);
            world.fibers().after(receiver, delayNs, () -> underWay.remove().run());
        }
    }
}
