package io.millrace.storage.memory;

import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.call.CallOutcome;
import io.millrace.storage.call.CallRequest;
import io.millrace.storage.call.CallWire;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.call.PeerLostException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/** A network for calls in this process, with faults on demand. The nodes on it run the real {@link NodeCalls}. For any thread. */
public final class MemoryCalls {
    /** Runs on the sender's thread before a message goes. It may wait, or cut a node off, and then the message is lost. */
    @FunctionalInterface
    public interface MessageHook {
        void before(String from, String to, String service, byte[] message);
    }

    private final Threads threads;
    private final Ticker ticker;
    private final List<Link> links = new CopyOnWriteArrayList<>();
    private volatile MessageHook hook = (_, _, _, _) -> {};
    // Guarded by this.
    private final Map<String, NodeCalls> nodes = new HashMap<>();
    private final Set<String> cutOff = new HashSet<>();

    public MemoryCalls() {
        this(Threads.PLATFORM, Ticker.SYSTEM);
    }

    public MemoryCalls(Threads threads, Ticker ticker) {
        this.threads = threads;
        this.ticker = ticker;
    }

    /** Starts a node, or starts it again without services. */
    public NodeCalls start(String name) {
        return start(name, threads);
    }

    /** The same with threads of the node's own, for a simulation that kills them together. */
    public NodeCalls start(String name, Threads own) {
        breakCalls(name);
        NodeCalls calls = new NodeCalls(name, (node, request, back, _) -> connect(node.name(), request, back), own,
                ticker);
        synchronized (this) {
            nodes.put(name, calls);
            cutOff.remove(name);
        }
        return calls;
    }

    public void beforeEachMessage(MessageHook next) {
        hook = next;
    }

    /** Breaks the calls between this node and others. New ones work. */
    public void breakCalls(String name) {
        links.stream().filter(link -> link.caller.equals(name) || link.callee.equals(name)).forEach(Link::cut);
    }

    /** As {@link #breakCalls}, and new ones fail until {@link #reconnect} or {@link #start}. */
    public void cutOff(String name) {
        synchronized (this) {
            cutOff.add(name);
        }
        breakCalls(name);
    }

    public synchronized void reconnect(String name) {
        cutOff.remove(name);
    }

    /** Calls that neither side has ended. */
    public int openCount() {
        return links.size();
    }

    private CallWire connect(String callee, CallRequest request, CallWire back) {
        Link link = new Link(request.caller(), callee, request.service(), back);
        NodeCalls target;
        synchronized (this) {
            target = nodes.get(callee);
            if (target == null || cutOff.contains(callee) || cutOff.contains(request.caller())) {
                throw new PeerLostException("node " + callee + " cannot be reached");
            }
            links.add(link);
        }
        link.forth = target.accept(request, link.way(callee, request.caller(), back));
        if (link.isCut) {
            link.cut();
        }
        return link.way(request.caller(), callee, link.forth);
    }

    private final class Link {
        final String caller;
        final String callee;
        final String service;
        final CallWire back;
        volatile CallWire forth;
        volatile boolean isCut;

        Link(String caller, String callee, String service, CallWire back) {
            this.caller = caller;
            this.callee = callee;
            this.service = service;
            this.back = back;
        }

        void cut() {
            isCut = true;
            links.remove(this);
            back.end(CallOutcome.lost("the connection to node " + callee + " is lost"));
            if (forth != null) {
                forth.end(CallOutcome.lost("the connection to node " + caller + " is lost"));
            }
        }

        CallWire way(String from, String to, CallWire target) {
            return new CallWire() {
                @Override
                public void message(byte[] message) {
                    hook.before(from, to, service, message);
                    if (!isCut) {
                        target.message(message);
                    }
                }

                @Override
                public void taken(int costBytes) {
                    target.taken(costBytes);
                }

                @Override
                public void end(CallOutcome outcome) {
                    links.remove(Link.this);
                    if (!isCut) {
                        target.end(outcome);
                    }
                }
            };
        }
    }
}
