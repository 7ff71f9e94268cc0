package io.millrace.ingest.fetch;

import io.millrace.ingest.budget.ConsumerMemory;
import io.millrace.ingest.connection.RefusedAnswers;
import io.millrace.ingest.connection.SteadyTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.NodeApiVersions;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.internals.FetchConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/**
 * Fetches topic partitions from their brokers: one request at a time to each broker, for all that it leads and that have nothing buffered.
 * The next request is sent before what the last one brought is decoded, so that the two overlap. Owned by the consumer's thread, but for
 * {@link #wakeup}.
 */
public final class BrokerFetcher implements AutoCloseable {
    /** The default of {@code max.partition.fetch.bytes}. Requests of this size grow with the lag; those of any other do not. */
    public static final int USUAL_FETCH_BYTES = 2 << 20;

    /** The retry pause for a topic partition that we are not authorized to read, so that the others are read meanwhile. */
    private static final long FORBIDDEN_MS = 1000;
    private static final long TOO_LONG_MS = 5000;

    /** From this version of Fetch on, the broker compares the epoch of the last read message: Kafka 2.7. */
    private static final short FIRST_VERSION_WITH_EPOCHS = 12;
    /** From the next version of Fetch on, a topic is named by its id. */
    private static final short LAST_VERSION_WITHOUT_IDS = 12;

    private final FetchConfig fetch;
    private final long retryMs;
    private final int requestTimeoutMs;
    private final LogContext log;
    private final Time time;
    private final TopicMetadata metadata;
    private final Function<AnswerMemory, FetchNetwork> networks;
    private volatile @Nullable FetchNetwork network;
    private final BrokerAnswers answers;
    private final AnswerMemory memory;
    private final Map<String, Object> properties;
    /** In the order in which they are taken from: one that has brought something goes to the end. */
    private final Map<TopicPartition, FetchedPartition> partitions = new LinkedHashMap<>();
    private final Map<Node, FetchSessionHandler> sessions = new HashMap<>();
    private final Set<Integer> askedNodes = new HashSet<>();
    private @Nullable KafkaException failure;
    /** The run that was taken last, whose answer is in memory until it is read. */
    private @Nullable BatchRun taken;
    /** The total time spent waiting for the broker's answers. */
    private long waitedMs;
    /** Why an answer was too long, and when. */
    private String tooLong = "";
    private long tooLongMs;

    private record Question(FetchedPartition partition, int seeks) {}

    /** Connects when the first topic partition is to be read. */
    public BrokerFetcher(ConsumerConfig config, SideChannel side) {
        this(config, new TopicMetadata(config, log(config), side), new SteadyTime());
    }

    private BrokerFetcher(ConsumerConfig config, TopicMetadata metadata, Time time) {
        this(config, metadata, memory -> FetchNetwork.open(config, metadata, memory, time, log(config)), time);
    }

    BrokerFetcher(ConsumerConfig config, TopicMetadata metadata, Function<AnswerMemory, FetchNetwork> networks,
            Time time) {
        this.fetch = new FetchConfig(config);
        this.retryMs = config.getLong(CommonClientConfigs.RETRY_BACKOFF_MS_CONFIG);
        // A broker may hold a fetch back on purpose, and the connection must not time out meanwhile.
        int timeoutMs = config.getInt(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG);
        this.requestTimeoutMs = (int) Math.min(Integer.MAX_VALUE,
                Math.max(timeoutMs, (long) fetch.maxWaitMs + timeoutMs / 2));
        this.log = log(config);
        this.time = time;
        this.metadata = metadata;
        this.networks = networks;
        this.properties = config.originals();
        this.memory = new AnswerMemory(config);
        this.answers = new BrokerAnswers(fetch, config.getLong(CommonClientConfigs.METADATA_MAX_AGE_CONFIG), time,
                memory::requireUnpacking);
    }

    private static LogContext log(ConsumerConfig config) {
        return new LogContext("[fetching for " + config.getString(CommonClientConfigs.CLIENT_ID_CONFIG) + "] ");
    }

    /** Answers and unpacked batches count against this memory from now on. */
    public void useMemory(ConsumerMemory consumers) {
        memory.use(consumers);
    }

    /** Whether an answer waits in its socket for memory. */
    public boolean isAnswerWaiting() {
        return memory.isRefusing();
    }

    /** Frees all answers and buffers. What was not taken yet is fetched again. */
    public void forgetFetched() {
        if (network != null && network.receivingBytes() > AnswerMemory.SMALL_BYTES) {
            close();
        }
        partitions.values().forEach(FetchedPartition::forgetFetched);
        taken = null;
        answers.freeBuffers();
        memory.recount(0);
    }

    /** Why the answers of a broker are refused, if they are. */
    public Optional<String> refusal() {
        return !tooLong.isEmpty() && time.milliseconds() - tooLongMs < 3 * TOO_LONG_MS ? Optional.of(tooLong)
                : RefusedAnswers.about(properties, metadata.fetch().nodes());
    }

    /** Nothing is fetched of them until they have a position. */
    public void add(Collection<TopicPartition> added) {
        added.forEach(each -> partitions.put(each, new FetchedPartition(each)));
        follow();
    }

    public void remove(Collection<TopicPartition> removed) {
        removed.forEach(partitions::remove);
        follow();
    }

    private void follow() {
        metadata.follow(partitions.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet()));
    }

    /** What was fetched already is kept. Topic partitions that are not there are passed over. */
    public void pause(Collection<TopicPartition> paused) {
        paused.forEach(each -> find(each).ifPresent(partition -> partition.pause(true)));
    }

    public void resume(Collection<TopicPartition> resumed) {
        resumed.forEach(each -> find(each).ifPresent(partition -> partition.pause(false)));
    }

    /** The leader epoch, if there is one, is that of the message before: the broker says so if its log has another. */
    public void seek(TopicPartition sought, OffsetAndMetadata position) {
        find(sought).orElseThrow(() -> new IllegalStateException(sought + " is not assigned")).seek(position);
    }

    public OptionalLong lag(TopicPartition asked) {
        return find(asked).map(FetchedPartition::lag).orElse(OptionalLong.empty());
    }

    /** What the last answer said of the log; empty before the first one. */
    public Optional<LogBounds> bounds(TopicPartition asked) {
        return find(asked).flatMap(FetchedPartition::bounds);
    }

    private Optional<FetchedPartition> find(TopicPartition wanted) {
        return Optional.ofNullable(partitions.get(wanted));
    }

    /** Whether there is anything to wait for. */
    public boolean isWanted() {
        return partitions.values().stream().anyMatch(FetchedPartition::isWanted);
    }

    public boolean hasAskedAll() {
        return partitions.values().stream().allMatch(each -> each.isAsked() || !each.isWanted());
    }

    /** Empty unless every topic partition waits at the end of its log. */
    public Optional<List<LogEnd>> ends() {
        List<LogEnd> ends = new ArrayList<>();
        partitions.forEach((name, each) -> node(each, time.milliseconds())
                .flatMap(broker -> each.end(broker, metadata.leaderEpoch(name)))
                .ifPresent(ends::add));
        return ends.size() == partitions.size() ? Optional.of(ends) : Optional.empty();
    }

    /** Sends what can be asked now. Does not wait. */
    public void request() {
        if (memory.isRefusing()) {
            if (isWanted()) { // what waits of paused topic partitions would keep the others from being read
                partitions.values().stream().filter(each -> !each.isWanted()).forEach(FetchedPartition::forgetFetched);
            }
            memory.askAgain();
            await(0);
        }
        long nowMs = time.milliseconds();
        Map<Node, List<FetchedPartition>> byNode = new LinkedHashMap<>();
        Set<Integer> busy = new HashSet<>(askedNodes);
        for (FetchedPartition partition : partitions.values()) {
            if (!partition.isWanted()) {
                continue;
            }
            if (partition.isUnchecked(leaderEpoch(partition))) {
                var _ = partition.leavePreferred(); // only the leader answers the check
            }
            Optional<Node> node = node(partition, nowMs);
            if (partition.hasFetched()) {
                node.ifPresent(asked -> busy.add(asked.id())); // one request for all costs less than one each
            } else if (node.isEmpty()) {
                int _ = metadata.requestUpdate(false);
            } else if (partition.isToBeAsked(nowMs) && isOfItsTopic(partition)) {
                if (isBehind(partition, nowMs)) {
                    int _ = metadata.requestUpdate(false);
                } else {
                    byNode.computeIfAbsent(node.get(), _ -> new ArrayList<>()).add(partition);
                }
            }
        }
        Set<Integer> brokers = new HashSet<>(busy);
        byNode.keySet().forEach(node -> brokers.add(node.id()));
        byNode.forEach((node, asked) -> {
            if (memory.mayAsk() && busy.add(node.id())) {
                if (network().client().ready(node, nowMs)) {
                    if (!check(node, asked, nowMs)) {
                        ask(node, asked, Math.min(fetch.maxBytes, memory.requestBytes(brokers.size())), nowMs);
                    }
                } else if (network().client().connectionFailed(node)) {
                    failed(node, asked);
                }
            }
        });
        if (!byNode.isEmpty() || !askedNodes.isEmpty()) {
            await(0);
        } else {
            recount();
        }
    }

    private Optional<Node> node(FetchedPartition partition, long nowMs) {
        Optional<Integer> preferred = partition.preferredNode(nowMs);
        if (preferred.isPresent()) {
            Node near = metadata.fetch().nodeById(preferred.get());
            if (near != null) {
                return Optional.of(near);
            }
            var _ = partition.leavePreferred();
        }
        return metadata.leader(partition.topicPartition());
    }

    /** A topic that was created again has none of the messages that the position counts: it is as if they were gone. */
    private boolean isOfItsTopic(FetchedPartition partition) {
        if (partition.isOfTopic(metadata.topicId(partition.topicPartition().topic()))) {
            return true;
        }
        partition.failed(BrokerAnswers.outOfRange(partition));
        partition.topicGone();
        return false;
    }

    /** Whether messages were read of a later leader than the one that is known: that one may not have them. */
    private boolean isBehind(FetchedPartition partition, long nowMs) {
        return partition.isAhead(leaderEpoch(partition), nowMs, requestTimeoutMs);
    }

    /** Negative if unknown. */
    private int leaderEpoch(FetchedPartition partition) {
        return metadata.leaderEpoch(partition.topicPartition()).orElse(-1);
    }

    /** No connection; others are asked nevertheless. */
    private void failed(Node node, List<FetchedPartition> unasked) {
        AuthenticationException refused = network().client().authenticationException(node);
        if (refused != null) {
            failure = refused;
        }
        int _ = metadata.requestUpdate(false);
        for (FetchedPartition partition : unasked) {
            var _ = partition.leavePreferred();
        }
    }

    /** Sends an {@link EpochCheck} if some of them have a new leader. Returns whether it has. */
    private boolean check(Node node, List<FetchedPartition> asked, long nowMs) {
        Map<FetchedPartition, Integer> epochs = new LinkedHashMap<>();
        Map<TopicPartition, Question> questions = new HashMap<>();
        for (FetchedPartition partition : asked) {
            int leaderEpoch = leaderEpoch(partition);
            if (partition.isUnchecked(leaderEpoch)) {
                epochs.put(partition, leaderEpoch);
                questions.put(partition.topicPartition(), new Question(partition, partition.seeks()));
            }
        }
        if (!epochs.isEmpty()) {
            EpochCheck check = new EpochCheck(epochs);
            send(node, check.request(), questions, nowMs, response -> {
                for (Question question : questions.values()) {
                    if (!check.take(question.partition(), response)) {
                        askAgain(List.of(question));
                    }
                }
            });
        }
        return !epochs.isEmpty();
    }

    private void ask(Node node, List<FetchedPartition> asked, int maxBytes, long nowMs) {
        FetchSessionHandler session = sessions.computeIfAbsent(node, _ -> new FetchSessionHandler(log, node.id()));
        FetchSessionHandler.Builder builder = session.newBuilder();
        Map<TopicPartition, Question> questions = new HashMap<>();
        boolean comparesEpochs = comparesEpochs(node);
        for (FetchedPartition partition : asked) {
            TopicPartition tp = partition.topicPartition();
            Optional<Integer> lastEpoch = partition.lastEpoch() < 0 || !comparesEpochs ? Optional.empty()
                    : Optional.of(partition.lastEpoch());
            builder.add(tp,
                    new FetchRequest.PartitionData(partition.topicId(), partition.fetchOffset(),
                            FetchRequest.INVALID_LOG_START_OFFSET,
                            fetch.fetchSize * (fetch.fetchSize == USUAL_FETCH_BYTES ? partition.fetchFactor() : 1),
                            metadata.leaderEpoch(tp),
                            lastEpoch));
            questions.put(tp, new Question(partition, partition.seeks()));
        }
        FetchSessionHandler.FetchRequestData data = builder.build();
        short version = data.canUseTopicIds() ? ApiKeys.FETCH.latestVersion() : LAST_VERSION_WITHOUT_IDS;
        FetchRequest.Builder request = FetchRequest.Builder
                .forConsumer(version, fetch.maxWaitMs, Math.min(fetch.minBytes, maxBytes), data.toSend())
                .isolationLevel(fetch.isolationLevel)
                .setMaxBytes(maxBytes)
                .metadata(data.metadata())
                .removed(data.toForget())
                .replaced(data.toReplace())
                .rackId(fetch.clientRackId);
        send(node, request, questions, nowMs, response -> take(node.id(), session, questions, response));
    }

    /** @param taker runs when the parts of the request that a seek has made obsolete are removed */
    private void send(Node node, AbstractRequest.Builder<?> request, Map<TopicPartition, Question> questions,
            long nowMs,
            Consumer<ClientResponse> taker) {
        questions.values().forEach(question -> question.partition().asked());
        askedNodes.add(node.id());
        KafkaClient client = network().client();
        client.send(client.newClientRequest(node.idString(), request, nowMs, true, requestTimeoutMs,
                response -> answered(node.id(), questions, () -> taker.accept(response))), nowMs);
    }

    /** Whether the broker can compare epochs; an older one cannot. */
    private boolean comparesEpochs(Node node) {
        NodeApiVersions known = network().versions().get(node.idString());
        return known == null || known.latestUsableVersion(ApiKeys.FETCH) >= FIRST_VERSION_WITH_EPOCHS;
    }

    private void answered(int node, Map<TopicPartition, Question> questions, Runnable taking) {
        askedNodes.remove(node);
        questions.values()
                .removeIf(q -> q.partition().seeks() != q.seeks()
                        || partitions.get(q.partition().topicPartition()) != q.partition());
        questions.values().forEach(question -> question.partition().answered());
        try {
            taking.run();
        } catch (RuntimeException e) { // the network client would only log it
            failure = e instanceof KafkaException known ? known
                    : new KafkaException("the answer of broker " + node + " cannot be processed", e);
        }
    }

    private void take(int node, FetchSessionHandler session, Map<TopicPartition, Question> questions,
            ClientResponse response) {
        if (response.responseBody() instanceof FetchResponse answer) {
            take(session, questions, answer, response.requestHeader().apiVersion());
            return;
        }
        // The fetch session assumes that the broker got the request; only a new session puts both sides in step.
        session.handleError(new DisconnectException("no answer from broker " + node));
        if (response.authenticationException() != null) {
            failure = response.authenticationException();
        } else if (response.versionMismatch() != null) {
            failure = response.versionMismatch();
        }
        askAgain(questions.values());
        String why = memory.takeTooLong();
        if (why != null) {
            tooLong = "broker " + node + " " + why;
            tooLongMs = time.milliseconds();
            questions.values().forEach(question -> question.partition().rest(tooLongMs + TOO_LONG_MS));
        }
    }

    private void take(FetchSessionHandler session, Map<TopicPartition, Question> questions, FetchResponse answer,
            short version) {
        if (!session.handleResponse(answer, version)) {
            switch (answer.error()) {
                case FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH -> {} // the next request begins a new session
                default -> askAgain(questions.values());
            }
            return;
        }
        answer.responseData(session.sessionTopicNames(), version).forEach((tp, data) -> {
            Question question = questions.get(tp);
            if (question != null && !answers.take(question.partition(), data)) {
                askAgain(List.of(question));
            }
        });
    }

    /** The leader may be another by now. */
    private void askAgain(Collection<Question> questions) {
        int _ = metadata.requestUpdate(false);
        questions.forEach(question -> {
            var _ = question.partition().leavePreferred();
            question.partition().rest(time.milliseconds() + retryMs);
        });
    }

    /**
     * What has come of one topic partition, at most {@code max.poll.records} messages; null if nothing has.
     *
     * @throws KafkaException an offset is not in the log, not allowed, damaged
     */
    public @Nullable MessageRun take() {
        metadata.maybeThrowAnyException();
        KafkaException failed = failure;
        if (failed != null) {
            failure = null;
            throw failed;
        }
        FetchedPartition next = null;
        for (FetchedPartition partition : partitions.values()) {
            if (partition.isWanted()) {
                taken = null; // a consumer that is still reading it has paused everything
                // A compressed run is read to its end first, or each would have its own unpacked batch.
                if (partition.hasFetched() && (next == null || partition.isUnpacked())) {
                    next = partition;
                }
            }
        }
        if (next == null) {
            return null;
        }
        partitions.remove(next.topicPartition()); // to the end
        partitions.put(next.topicPartition(), next);
        taken = next.waiting();
        next.paceFetches(time.milliseconds(), waitedMs);
        return take(next);
    }

    private @Nullable MessageRun take(FetchedPartition partition) {
        try {
            return partition.take(fetch.maxPollRecords);
        } catch (AuthorizationException e) {
            partition.rest(time.milliseconds() + FORBIDDEN_MS);
            throw e;
        }
    }

    /** Waits for answers, at most so long. */
    public void await(long timeoutMs) {
        recount();
        long startMs = time.milliseconds();
        network().poll(timeoutMs, startMs);
        waitedMs += timeoutMs > 0 ? time.milliseconds() - startMs : 0;
        recount();
    }

    private void recount() {
        Set<byte[]> held = Collections.newSetFromMap(new IdentityHashMap<>());
        if (taken != null) {
            held.add(taken.answer());
        }
        for (FetchedPartition partition : partitions.values()) {
            BatchRun run = partition.waiting();
            if (run != null) {
                held.add(run.answer());
            }
        }
        long bytes = network == null ? 0 : network.receivingBytes();
        for (byte[] answer : held) {
            bytes += answer.length;
        }
        memory.recount(bytes);
    }

    /** Ends a waiting, or the next one. Any thread. */
    public void wakeup() {
        Optional.ofNullable(network).ifPresent(open -> open.client().wakeup());
    }

    private FetchNetwork network() {
        if (network == null) {
            network = networks.apply(memory);
        }
        return network;
    }

    /** Frees connections and buffers. The positions stay, and the next request connects again. */
    @Override
    public void close() {
        Optional.ofNullable(network).ifPresent(FetchNetwork::close);
        network = null;
        sessions.forEach((node, session) -> metadata.side().endSession(node, session.sessionId()));
        sessions.clear();
        askedNodes.clear();
        partitions.values().forEach(FetchedPartition::answered);
        answers.freeBuffers();
        memory.askAgain();
        recount();
    }
}
