package io.millrace.ingest.pin;

import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.ShardState;
import io.millrace.ingest.settings.ShardShare;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the shards mean for the consumers of one table on this node, at one moment. Pure.
 *
 * @param own        this node's shard
 * @param shards     the cluster's, in the order of their numbers; empty if they are not known
 * @param pinnedBy   the table that makes this one pinned; empty if it is not
 * @param writesOwn  whether its views store rows in this node's shard without a Distributed table
 * @param isGroupOwn whether each shard has a group of its own
 */
public record ShardRule(String own, List<Shard> shards, String pinnedBy, boolean writesOwn, ShardShare share,
        boolean isGroupOwn) {
    public static final ShardRule NONE = new ShardRule("", List.of(), "", false, ShardShare.ALL, false);

    public ShardRule {
        shards = List.copyOf(shards);
    }

    public boolean isPinned() {
        return !pinnedBy.isEmpty();
    }

    /** Whether the cluster has a shard besides this node's. */
    public boolean hasOtherShards() {
        return shards.size() > 1 || shards.size() == 1 && !shards.getFirst().name().equals(own);
    }

    /** Whether the members offer the {@link ShardAssignor}. All tables do, because a pinned one may share their group. */
    public boolean needsAssignor() {
        return hasOtherShards() || share.isSet();
    }

    public MemberTerms terms() {
        return new MemberTerms(own, keepsHomes(), isClosed(), share);
    }

    private boolean keepsHomes() {
        return isPinned() && hasOtherShards();
    }

    private boolean isClosed() {
        return writesOwn && hasOtherShards() && find(own).filter(ShardRule::isActive).isEmpty();
    }

    /** Whether the topic partition belongs to another shard's group. */
    public boolean ignores(int topicPartition) {
        return isGroupOwn && !share.covers(topicPartition);
    }

    /** Whether a ledger names a shard or a node that this rule may be too old to know. */
    boolean isStrange(LedgerState ledger) {
        return ledger.shard().isEmpty()
                ? (shards.isEmpty() || hasOtherShards()) && ledger.hasHadMessages() && ofOwner(ledger).isEmpty()
                : find(ledger.shard()).isEmpty();
    }

    Optional<String> homeOf(LedgerState ledger) {
        if (!ledger.shard().isEmpty()) {
            return find(ledger.shard()).map(Shard::name);
        }
        return !ledger.hasHadMessages() ? Optional.empty()
                : ofOwner(ledger).or(() -> shards.stream().findFirst()).map(Shard::name);
    }

    private Optional<Shard> ofOwner(LedgerState ledger) {
        return shards.stream()
                .filter(shard -> shard.nodes().stream().anyMatch(node -> ledger.owner().startsWith(node.name() + "/")))
                .findFirst();
    }

    /** @throws OtherShardException this node may not read it */
    void require(int topicPartition, Optional<String> home) {
        if (terms().allow(topicPartition, home)) {
            return;
        }
        Optional<Shard> pin = home.filter(_ -> isPinned()).flatMap(this::find);
        if (pin.isPresent() && !pin.get().name().equals(own)) {
            throw elsewhere(topicPartition, pin.get());
        }
        if (isClosed()) {
            throw new OtherShardException(pin.isPresent() ? leaving(own) : closed(), pin.isEmpty());
        }
        String bySettings = "kafka_shard_count gives it to the shard with kafka_partition_shard_num "
                + share.numberFor(topicPartition);
        throw pin.isPresent() && hasOtherShards() ? new OtherShardException(conflict(bySettings, own), false)
                : new OtherShardException(bySettings + ", and no consumer of the group has that number", true);
    }

    private OtherShardException elsewhere(int topicPartition, Shard home) {
        if (share.isSet() && share.covers(topicPartition)) {
            return new OtherShardException(conflict("kafka_partition_shard_num gives it to shard " + own, home.name()),
                    true);
        }
        if (!isActive(home)) {
            return new OtherShardException(leaving(home.name()), false);
        }
        return isLive(home)
                ? new OtherShardException(stays(home.name()) + ", and no consumer there reads it"
                        + (share.isSet() ? "; check that kafka_partition_shard_num gives it to that shard" : ""), true)
                : new OtherShardException(stays(home.name()) + ", and that shard has no live node. Start one; if it is"
                        + " gone for good, remove its nodes with SYSTEM DROP REPLICA", false);
    }

    private String stays(String home) {
        return "it stays with shard " + home + " because of table " + pinnedBy;
    }

    private String conflict(String bySettings, String home) {
        return bySettings + ", but " + stays(home) + ". Change the settings, or write through a Distributed table";
    }

    private String leaving(String home) {
        return stays(home) + ", and that shard is leaving. Let the views use Distributed tables";
    }

    private String closed() {
        return "shard " + own + " takes no new rows, and the views write to its own tables";
    }

    /** What holds for all consumers of the table, whatever they were assigned; empty for nothing. */
    public String notice() {
        if (isClosed()) {
            return closed();
        }
        List<String> away = others().filter(shard -> keepsHomes() && !isLive(shard)).map(Shard::name).toList();
        return share.fault()
                .orElse(away.isEmpty() ? ""
                        : "no node of shard " + String.join(", ", away) + " is live; the topic partitions that stay"
                                + " there because of table " + pinnedBy + " wait");
    }

    /** Whether a block that leads to this state may be committed here. This node owns the ledger, so only a recorded shard counts. */
    public boolean allowsCommit(LedgerState next) {
        return !isClosed() && (!isPinned() || next.shard().isEmpty() || next.shard().equals(own));
    }

    /** The ledger as this node writes it, once it is allowed to. */
    public LedgerState stamp(LedgerState ledger) {
        boolean isDue = isPinned()
                && (!ledger.shard().isEmpty() || ledger.hasHadMessages() && keepsHomes());
        return isDue ? ledger.withShard(own) : ledger;
    }

    /** The shards that should soon have members in the group. */
    List<String> expectedShards() {
        return shards.stream()
                .filter(shard -> !isGroupOwn && isActive(shard) && isLive(shard))
                .map(Shard::name)
                .toList();
    }

    private Stream<Shard> others() {
        return shards.stream().filter(shard -> !isGroupOwn && !shard.name().equals(own));
    }

    private Optional<Shard> find(String name) {
        return shards.stream().filter(shard -> shard.name().equals(name)).findFirst();
    }

    private static boolean isActive(Shard shard) {
        return shard.state() == ShardState.ACTIVE;
    }

    private static boolean isLive(Shard shard) {
        return !shard.liveNodes().isEmpty();
    }
}
