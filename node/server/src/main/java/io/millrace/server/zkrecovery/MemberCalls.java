package io.millrace.server.zkrecovery;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.PeerLostException;
import io.millrace.storage.journal.DiskReport;
import io.millrace.storage.journal.RememberedNode;
import io.millrace.storage.transfer.PeerAddress;
import io.millrace.storage.transfer.RescueAcceptor;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Stream;

/** The leader's calls to the nodes, which stay open until it is closed. Owned by the leader's thread; it asks all nodes at once. */
final class MemberCalls implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    /** A node that starts has its port open a moment before it answers. */
    private static final Duration START_PATIENCE = Duration.ofSeconds(10);
    private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(5);

    /** A node that has answered, with its latest reports. */
    record Member(NodeReport report, DiskReport disk, PeerCall call) {
        String name() {
            return report.name();
        }

        String ask(ZkRecoveryCall.Kind kind, String argument) {
            return MemberCalls.ask(call, kind, argument);
        }
    }

    private record Attempt(NodeInfo callee, Optional<Member> member, String failure) {}

    private final ZkRecoveryNode node;
    private final PeerCalls calls;
    private final Queue<PeerCall> open = new ConcurrentLinkedQueue<>();
    private final NavigableMap<String, Member> members = new TreeMap<>();
    private final NavigableMap<String, NodeInfo> lastSeen = new TreeMap<>();
    private final NavigableMap<String, String> failures = new TreeMap<>();

    MemberCalls(ZkRecoveryNode node, PeerCalls calls) {
        this.node = node;
        this.calls = calls;
    }

    /**
     * Calls this node, the given addresses, and every node that one of those who answer remembers.
     *
     * @param live as ZooKeeper lists them
     */
    void callAll(List<String> addresses, List<NodeInfo> live, Set<String> leftOut) {
        Set<Map<String, String>> tried = new HashSet<>();
        List<NodeInfo> known = new ArrayList<>(live);
        List<NodeInfo> next = Stream.concat(Stream.of(at(node.name(), Map.of())), addresses.stream()
                .map(address -> at(address, Map.of(PeerAddress.PLAIN, address, PeerAddress.SECURE, address)))).toList();
        while (!next.isEmpty()) {
            for (Attempt attempt : onAll(next, this::attempt)) {
                if (attempt.member().isEmpty()) {
                    failures.putIfAbsent(attempt.callee().name(), attempt.failure());
                } else if (!leftOut.contains(attempt.member().get().name())) {
                    admit(attempt.member().get());
                    attempt.member()
                            .get()
                            .disk()
                            .mirror()
                            .stream()
                            .flatMap(mirror -> mirror.nodes().stream())
                            .map(RememberedNode::lastSeen)
                            .flatMap(Optional::stream)
                            .forEach(known::add);
                }
            }
            known.forEach(seen -> lastSeen.merge(seen.name(), seen,
                    (one, other) -> one.startedAtMs() >= other.startedAtMs() ? one : other));
            next = known.stream()
                    .filter(seen -> !members.containsKey(seen.name()) && !leftOut.contains(seen.name())
                            && tried.add(seen.addresses()))
                    .toList();
        }
        Stream.concat(Stream.of(node.name()), addresses.stream())
                .filter(failures::containsKey)
                .findFirst()
                .ifPresent(given -> {
                    throw new UserException(ErrorCode.NETWORK_ERROR,
                            "Nothing was changed, because " + failures.get(given));
                });
    }

    private void admit(Member member) {
        Member twin = members.putIfAbsent(member.name(), member);
        if (twin != null && !twin.report().installationId().equals(member.report().installationId())) {
            throw new UserException(ErrorCode.ABORTED,
                    "Two nodes with different data directories are called " + member.name() + ". Stop one of them");
        }
    }

    private NodeInfo at(String name, Map<String, String> addresses) {
        return NodeInfo.of(name, node.fence().installationId(), "unknown", "", 0, addresses, Map.of());
    }

    private Attempt attempt(NodeInfo callee) {
        Deadline deadline = Deadline.after(Ticker.SYSTEM, START_PATIENCE);
        Retry retry = Retry.every(Duration.ofMillis(100));
        while (true) {
            try {
                return new Attempt(callee, Optional.of(report(call(callee))), "");
            } catch (PeerLostException e) {
                return new Attempt(callee, Optional.empty(), String.valueOf(e.getMessage()));
            } catch (RetriableException e) {
                if (!retry.pause(deadline)) {
                    return new Attempt(callee, Optional.empty(), String.valueOf(e.getMessage()));
                }
            }
        }
    }

    /** At its rescue door. */
    PeerCall call(NodeInfo callee) {
        List<String> keys = Stream
                .concat(Stream.of(callee.installationId()),
                        node.catalog().get().tables().map(table -> table.uuid().toString()))
                .toList();
        PeerCall call = calls.open(NodeInfo.of(callee.name(), callee.installationId(),
                RescueAcceptor.pass(String.join(",", callee.addresses().values()), keys), "", 0, callee.addresses(),
                Map.of()),
                ZkRecoveryCall.SERVICE, Deadline.after(Ticker.SYSTEM, CONNECT_TIMEOUT));
        open.add(call);
        return call;
    }

    static String ask(PeerCall call, ZkRecoveryCall.Kind kind, String argument) {
        call.send(new ZkRecoveryCall(kind, argument).encode());
        return new String(call.receive(Deadline.after(Ticker.SYSTEM, ANSWER_TIMEOUT)), StandardCharsets.UTF_8);
    }

    private static Member report(PeerCall call) {
        NodeReport report = NodeReport.decode(ask(call, ZkRecoveryCall.Kind.REPORT, ""));
        return new Member(report, DiskReport.decode(call.receive(Deadline.after(Ticker.SYSTEM, ANSWER_TIMEOUT))), call);
    }

    /** @throws PeerLostException a member is gone */
    void reportAgain() {
        onAll(members(), member -> report(member.call())).forEach(member -> members.put(member.name(), member));
    }

    /** By name. */
    List<Member> members() {
        return List.copyOf(members.values());
    }

    Optional<Member> member(String name) {
        return Optional.ofNullable(members.get(name));
    }

    Optional<NodeInfo> lastSeen(String name) {
        return Optional.ofNullable(lastSeen.get(name));
    }

    /** The nodes that were called in vain. */
    List<String> silent() {
        return failures.keySet().stream().filter(name -> !members.containsKey(name)).toList();
    }

    String whySilent(String name) {
        return failures.getOrDefault(name, "no node remembers the address of node " + name);
    }

    /** The answers in order, or the first failure. */
    static <T, R> List<R> onAll(Collection<T> all, Function<T, R> question) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<R>> answers = all.stream()
                    .map(each -> CompletableFuture.supplyAsync(() -> question.apply(each), threads))
                    .toList();
            return answers.stream().map(CompletableFuture::join).toList();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    @Override
    public void close() {
        open.forEach(PeerCall::close);
    }
}
