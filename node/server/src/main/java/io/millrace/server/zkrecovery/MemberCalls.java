package io.millrace.server.zkrecovery;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.storage.call.PeerCalls;
import io.millrace.storage.call.PeerLostException;
import io.millrace.storage.call.Replies;
import io.millrace.storage.call.TypedCall;
import io.millrace.storage.journal.DiskReport;
import io.millrace.storage.journal.RememberedNode;
import io.millrace.storage.transfer.PeerAddress;
import io.millrace.storage.transfer.RescueAcceptor;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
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
    private static final ZkRecoveryCall REPORT = new ZkRecoveryCall(ZkRecoveryCall.Kind.REPORT, "");
    /** A node that starts has its port open a moment before it answers. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(5);

    /** A node that has answered, with its latest reports. */
    record Member(NodeReport report, DiskReport disk, TypedCall<ZkRecoveryCall, MemberAnswer> call) {
        String name() {
            return report.name();
        }
    }

    private record Attempt(NodeInfo callee, Optional<Member> member, String failure) {}

    private final ZkRecoveryNode node;
    private final PeerCalls calls;
    private final Queue<TypedCall<ZkRecoveryCall, MemberAnswer>> open = new ConcurrentLinkedQueue<>();
    private final NavigableMap<String, Member> members = new TreeMap<>();
    private final NavigableMap<String, NodeInfo> lastSeen = new TreeMap<>();
    private final NavigableMap<String, String> failures = new TreeMap<>();

    MemberCalls(ZkRecoveryNode node, PeerCalls calls) {
        this.node = node;
        this.calls = calls;
    }

    /**
     * Calls this node, the given addresses, and every node that an answering node knows of.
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
                            .znodeCopy()
                            .stream()
                            .flatMap(znodeCopy -> znodeCopy.nodes().stream())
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
        Deadline deadline = Deadline.after(calls.ticker(), START_TIMEOUT);
        Retry retry = Retry.every(Duration.ofMillis(100));
        while (true) {
            try {
                TypedCall<ZkRecoveryCall, MemberAnswer> call = ZkRecoveryCall.SERVICE.open(calls,
                        withRescuePass(callee), REPORT);
                open.add(call);
                return new Attempt(callee, Optional.of(receiveReports(call)), "");
            } catch (PeerLostException e) {
                return new Attempt(callee, Optional.empty(), String.valueOf(e.getMessage()));
            } catch (RetriableException e) {
                if (!retry.pause(deadline)) {
                    // A node of an older release refuses the service just as one that is still starting.
                    return new Attempt(callee, Optional.empty(),
                            e.getMessage() + " (if it runs an older release, upgrade it)");
                }
            }
        }
    }

    private NodeInfo withRescuePass(NodeInfo callee) {
        List<String> keys = Stream
                .concat(Stream.of(callee.installationId()),
                        node.catalog().get().tables().map(table -> table.uuid().toString()))
                .toList();
        return NodeInfo.of(callee.name(), callee.installationId(),
                RescueAcceptor.pass(String.join(",", callee.addresses().values()), keys), "", 0, callee.addresses(),
                Map.of());
    }

    /** For the kinds whose answer is a text. */
    String ask(Member member, ZkRecoveryCall.Kind kind, String argument) {
        member.call().send(new ZkRecoveryCall(kind, argument));
        return receive(member.call(), MemberAnswer.Text.class).text();
    }

    /** Asks these nodes in calls of their own; they need not be members. */
    Replies<MemberAnswer> askProgress(List<NodeInfo> nodes, String clusterId) {
        return ZkRecoveryCall.SERVICE.askAll(calls, nodes.stream().map(this::withRescuePass).toList(),
                new ZkRecoveryCall(ZkRecoveryCall.Kind.PROGRESS, clusterId), ANSWER_TIMEOUT, () -> {});
    }

    private Member receiveReports(TypedCall<ZkRecoveryCall, MemberAnswer> call) {
        return new Member(receive(call, NodeReport.class), receive(call, MemberAnswer.Disk.class).report(), call);
    }

    private <T> T receive(TypedCall<ZkRecoveryCall, MemberAnswer> call, Class<T> expected) {
        return expected.cast(call.receive(Deadline.after(calls.ticker(), ANSWER_TIMEOUT)));
    }

    /** @throws PeerLostException a member is gone */
    void reportAgain() {
        members().forEach(member -> member.call().send(REPORT));
        onAll(members(), member -> receiveReports(member.call())).forEach(member -> members.put(member.name(), member));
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

    /** The nodes that did not answer. */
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
        open.forEach(TypedCall::close);
    }
}
