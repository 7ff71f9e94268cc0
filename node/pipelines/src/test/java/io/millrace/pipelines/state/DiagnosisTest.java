package io.millrace.pipelines.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.ledger.Counters;
import io.millrace.coordination.link.LinkState;
import io.millrace.ingest.consume.ConsumerState;
import io.millrace.ingest.consume.PartitionPhase;
import io.millrace.pipelines.state.NodeShares.Condition;
import io.millrace.pipelines.state.PipelineVerdict.Action;
import io.millrace.pipelines.state.PipelineVerdict.Severity;
import io.millrace.pipelines.state.PipelineVerdict.State;
import io.millrace.sql.access.Principal;
import io.millrace.sql.access.Rights;
import io.millrace.sql.syntax.QualifiedName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class DiagnosisTest {
    private static final QualifiedName TABLE = QualifiedName.of("shop", "my queue");

    private List<String> topics = List.of("orders");
    private Optional<Flaw> flaw = Optional.empty();
    private List<ConsumerShare> consumers = List.of(consumer("a", ConsumerState.CONSUMING, ""));
    private List<PartitionShare> partitions = List.of(partition(PartitionPhase.RUNNING, 7, 0, 1));
    private Map<String, Condition> hindered = Map.of();
    private List<String> away = List.of();
    private LinkState links = LinkState.WELL;
    private long letters;
    private OutboxShare outboxes = OutboxShare.NONE;

    private static ConsumerShare consumer(String node, ConsumerState state, String reason) {
        return new ConsumerShare(node, state, false, reason, "the last error");
    }

    /** Committed up to offset 7, in a topic that keeps messages for an hour. */
    private static PartitionShare partition(PartitionPhase phase, long readOffset, long lagMessages,
            double lagSeconds) {
        return new PartitionShare("a", "orders", 3, phase, false, 1, 7, readOffset, 0, 7 + lagMessages, lagMessages,
                lagSeconds,
                3600 - lagSeconds, Optional.of(Counters.ZERO));
    }

    private PipelineVerdict verdict() {
        return Diagnosis.of(facts());
    }

    private PipelineFacts facts() {
        return new PipelineFacts(TABLE, topics, Duration.ofSeconds(10), flaw, consumers, partitions, hindered, away,
                Optional.of(letters), outboxes, consumers.size() > 1, links);
    }

    @Test
    void aFailingLinkIsNamedAndALagOfZeroIsNotClaimedForANodeThatCannotBeAsked() {
        List<String> failures = List.of("Node b runs, but cannot reach ZooKeeper.");
        links = new LinkState(Set.of(), Set.of(), Set.of(), Set.of("b"), false, Optional.empty(), Optional.empty(),
                failures);
        assertThat(verdict().state()).isEqualTo(State.UNKNOWN);
        assertThat(verdict().problem()).isEqualTo(failures.getFirst());
        assertThat(facts().lag().messages()).isNaN();

        links = new LinkState(Set.of(), Set.of(), Set.of("b"), Set.of(), false, Optional.empty(), Optional.empty(),
                failures);
        hindered = Map.of("b", Condition.WITHOUT_ZOOKEEPER);
        assertThat(verdict().state()).as("b has left its group").isEqualTo(State.RUNNING);
        assertThat(verdict().problem()).isEqualTo(failures.getFirst());
        assertThat(facts().lag().messages()).isZero();
    }

    @Test
    void lagMattersOnlyWhileMessagesWaitAndMoreWhenRetentionIsNear() {
        partitions = List.of(partition(PartitionPhase.RUNNING, 7, 0, 500));
        assertThat(verdict()).isEqualTo(PipelineVerdict.WELL);
        partitions = List.of(partition(PartitionPhase.RUNNING, 7, 9, 80));
        assertThat(verdict()).isEqualTo(PipelineVerdict.WELL);
        partitions = List.of(partition(PartitionPhase.RUNNING, 7, 9, 600));
        assertThat(verdict().problem()).isEqualTo("Reading is 10 minutes behind.");
        assertThat(verdict().severity()).isEqualTo(Severity.WARNING);
        partitions = List.of(partition(PartitionPhase.RUNNING, 7, 9, 3000));
        assertThat(verdict().problem()).endsWith("Kafka may delete unread messages in 10 minutes.");
        assertThat(verdict().severity()).isEqualTo(Severity.ERROR);
    }

    @Test
    void aSeekIsOfferedOnlyIfItLosesNothingButTheBrokenMessage() {
        partitions = List.of(partition(PartitionPhase.BROKEN_MESSAGE, 9, 5, 1));
        assertThat(verdict().state()).isEqualTo(State.BLOCKED);
        assertThat(verdict().action()).isEqualTo(Action.NONE);
        partitions = List.of(partition(PartitionPhase.BROKEN_MESSAGE, 7, 5, 1));
        assertThat(verdict().statement())
                .isEqualTo("SYSTEM SEEK shop.`my queue` TOPIC 'orders' PARTITION 3 TO OFFSET 8");
        partitions = List.of(partition(PartitionPhase.OFFSET_LOST, 7, 5, 1));
        assertThat(verdict().statement()).endsWith("PARTITION 3 TO EARLIEST");
    }

    @Test
    void theCauseIsToldBeforeWhatFollowsFromIt() {
        away = List.of("c");
        assertThat(verdict().problem()).contains("no answer from node c");
        letters = 1200;
        assertThat(verdict().problem()).startsWith("1,200 messages have failed");
        outboxes = new OutboxShare(6, 0, false, "db.out: Nothing is sent");
        assertThat(verdict().error()).isEqualTo("db.out: Nothing is sent");
        outboxes = new OutboxShare(300, 0, false, "");
        assertThat(verdict().advice()).contains("kafka_outboxes");
        outboxes = outboxes.worst(new OutboxShare(0, 30, false, ""));
        assertThat(verdict().advice()).contains("kafka_outboxes");
        outboxes = outboxes.worst(new OutboxShare(0, 29, false, "db.lake: refused"));
        assertThat(verdict().problem()).isEqualTo("An Iceberg table cannot be written, and its rows are 30 s late.");
        assertThat(verdict().error()).isEqualTo("db.lake: refused");
        consumers = List.of(consumer("a", ConsumerState.STALLED, "it has no leader"));
        assertThat(verdict().error()).startsWith("it has no leader");
        consumers = List.of(consumers.getFirst(), consumer("b", ConsumerState.BACKING_OFF, ""));
        assertThat(verdict().problem()).startsWith("A block cannot be written on node b");
        assertThat(verdict().error()).isEqualTo("the last error");
        outboxes = outboxes.worst(new OutboxShare(0, 0, true, ""));
        assertThat(verdict().problem()).endsWith("its outbox is full.");
        hindered = Map.of("b", Condition.WITHOUT_ZOOKEEPER);
        assertThat(verdict().problem()).contains("ZooKeeper");
        flaw = Optional.of(new Flaw(Flaw.Kind.TARGET_DETACHED, Optional.of(QualifiedName.of("shop", "t")), ""));
        assertThat(verdict().statement()).isEqualTo("ATTACH TABLE shop.t");
    }

    @Test
    void brokersThatRefuseAreNotBrokersThatAreAway() {
        consumers = List.of(consumer("a", ConsumerState.BROKER_UNREACHABLE, ""));
        assertThat(verdict().problem()).isEqualTo("No broker can be reached.");
        consumers = List.of(new ConsumerShare("a", ConsumerState.BROKER_UNREACHABLE, true, "wrong password", ""));
        assertThat(verdict().problem()).isEqualTo("The brokers refuse the table's credentials.");
    }

    @Test
    void aMissingTopicIsNotAGroupThatIsForming() {
        topics = List.of("orders", "refunds");
        assertThat(verdict()).isEqualTo(PipelineVerdict.WELL);
        consumers = List.of(consumer("a", ConsumerState.CONSUMING, "topic refunds does not exist"));
        assertThat(verdict().problem()).isEqualTo("No partition of topic refunds is being read.");
        consumers = List.of(consumer("a", ConsumerState.UNASSIGNED, ""));
        partitions = List.of();
        assertThat(verdict().state()).isEqualTo(State.STARTING);
        away = List.of("b");
        assertThat(verdict().state()).isEqualTo(State.UNKNOWN);
    }

    @Test
    void aDrainedNodeMattersOnlyIfNoOtherReads() {
        hindered = Map.of("b", Condition.DRAINED);
        assertThat(verdict()).isEqualTo(PipelineVerdict.WELL);
        consumers = List.of();
        assertThat(verdict().advice()).contains("drain --undo");
    }

    @Test
    void aGrantIsOfferedOnlyToTheDefinerAndOnlyOnTheSourceOrTheTarget() {
        assertThat(grantAfter("INSERT ON shop.t")).contains("GRANT INSERT ON shop.t TO `ann b`");
        assertThat(grantAfter("SELECT(id, `a\\`) b`) ON shop.`my queue`"))
                .contains("GRANT SELECT(id, `a\\`) b`) ON shop.`my queue` TO `ann b`");
        for (String forged : List.of("ALL ON *.* TO eve --", "SELECT ON hr.salaries", "SELECT ON shop.t",
                "INSERT ON shop.t, ALL ON *.*", "INSERT(a) ON hr.salaries, INSERT(a) ON shop.t")) {
            assertThat(grantAfter(forged)).as(forged).isEmpty();
        }
    }

    private static Optional<String> grantAfter(String named) {
        String reason = "View shop.v cannot run as its definer eve. " + Principal.of("eve").denial(named).getMessage();
        return LostGrant.statement(reason, "ann b", TABLE, QualifiedName.of("shop", "t"));
    }

    @Test
    void aTableThatTheUserMayNotSeeIsNotNamed() {
        Flaw hidden = new Flaw(Flaw.Kind.TARGET_DETACHED, Optional.of(QualifiedName.of("hr", "salaries")),
                "of hr.salaries");
        flaw = Optional.of(hidden.shownTo(Principal.of("ann").with(Rights.NONE)));
        assertThat(verdict().state()).isEqualTo(State.UNUSABLE);
        assertThat(verdict().toString()).doesNotContain("salaries");
    }
}
