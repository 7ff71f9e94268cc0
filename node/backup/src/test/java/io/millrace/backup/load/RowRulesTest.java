package io.millrace.backup.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backup.format.BackupDefinitions;
import io.millrace.backup.format.BackupFile;
import io.millrace.backup.format.BackupManifest;
import io.millrace.backup.format.BackupRows;
import io.millrace.backup.format.BackupShard;
import io.millrace.backup.format.BackupTable;
import io.millrace.backup.plan.PlanLine;
import io.millrace.backup.plan.RestorePlan;
import io.millrace.backup.plan.RestoredTable;
import io.millrace.backup.plan.RestoredTable.Action;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.shard.Placement;
import io.millrace.storage.partition.PendingHandover;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The backup has the table t in the shards a and b. */
final class RowRulesTest {
    private static final String KEYED = "CREATE TABLE t (k UInt64) ENGINE = ReplacingMergeTree ORDER BY k";
    private static final Placement SPREAD = Placement.spread("k", new TreeMap<>(Map.of("a", 1, "b", 1)));
    private static final Map<String, String> SAME = Map.of("a", "a", "b", "b");
    private static final Map<String, String> INTO_ONE = Map.of("a", "x", "b", "x");

    private String present = KEYED;
    private Map<String, String> shards = SAME;
    private Optional<Placement> savedPlacement = Optional.empty();
    private Optional<Placement> presentPlacement = Optional.empty();
    private Optional<Set<String>> replaced = Optional.empty();
    private int partitionCount = 1;
    private long partitionBytes = 1;

    private List<String> lines(Action action) {
        Catalog saved = Catalogs.after(KEYED);
        Catalog now = Catalogs.after(present);
        TableEntry table = Catalogs.table(saved, "t");
        BackupFile list = new BackupFile("0".repeat(32), "contents-" + "0".repeat(32), 0, 1, "0".repeat(32));
        BackupManifest manifest = new BackupManifest(Instant.EPOCH, false,
                new BackupDefinitions(saved, saved, Set.of(), Set.of()),
                List.of(new BackupShard("a", 1, 1), new BackupShard("b", 2, 1)),
                Map.of(table.uuid(), new BackupTable(table.uuid(), List.of(), savedPlacement,
                        List.of(new BackupRows("a", 1, 1, 1, MutationList.NONE, list),
                                new BackupRows("b", 1, 1, 1, MutationList.NONE, list)),
                        Optional.empty(), false, false)),
                List.of(), List.of());
        RestorePlan plan = new RestorePlan(new UUID(1, 1),
                List.of(new RestoredTable(table, table, action, Optional.of(Catalogs.table(now, "t")), true, replaced,
                        false)),
                shards, action == Action.ADD ? Catalog.EMPTY : saved, now, now, List.of(), List.of());
        return RowRules.check(new LoadTasks(plan, manifest, "a"),
                new RowRules.Sources(Set.copyOf(shards.values()).size(),
                        _ -> IntStream.range(0, partitionCount)
                                .mapToObj(i -> PartFact.inserted(new PartId(1, i), "p" + i, 1, partitionBytes,
                                        new ContentChecksum(0, 0), "", 0, List.of())),
                        _ -> List.of(), _ -> presentPlacement),
                replaced.isPresent()).stream().map(line -> line.severity() + ": " + line.text()).toList();
    }

    @Test
    void slotsFollowTheirShards() {
        Placement swapped = RestoredPlacements.mapped(SPREAD.withMoves(3).frozen("n"), Map.of("a", "y", "b", "x"))
                .orElseThrow();

        assertThat(swapped.slots().subList(0, 3)).containsExactly("y", "x", "y");
        assertThat(List.of(swapped.isEnforced(), swapped.isFrozen())).containsExactly(true, false);
        assertThat(RestoredPlacements.mapped(SPREAD, Map.of("a", "a"))).isEmpty();
    }

    @Test
    void aPlacementWithStraysIsEnforcedOnlyInOneShard() {
        assertThat(RestoredPlacements.mapped(SPREAD.withEnforced(false), SAME).orElseThrow().isEnforced()).isFalse();
        assertThat(RestoredPlacements.mapped(SPREAD.withEnforced(false), INTO_ONE).orElseThrow().isEnforced()).isTrue();
    }

    @Test
    void keysThatMayMeetAreTold() {
        assertThat(lines(Action.CREATE)).isEmpty();
        shards = INTO_ONE;
        assertThat(lines(Action.CREATE)).singleElement().asString().startsWith("NOTICE: Several shards");
        savedPlacement = Optional.of(SPREAD);
        assertThat(lines(Action.CREATE)).isEmpty();
    }

    @Test
    void keysThatAreWrittenElsewhereNowAreTold() {
        savedPlacement = Optional.of(SPREAD);
        presentPlacement = Optional.of(SPREAD);
        assertThat(lines(Action.ADD)).isEmpty();
        presentPlacement = Optional.of(SPREAD.withSlots(List.of(0), "b"));
        assertThat(lines(Action.ADD)).singleElement().asString().contains("NOTICE", "rebalance start");
        assertThat(lines(Action.REPLACE)).isEmpty();
    }

    @Test
    void whatOneTransactionCannotAddIsRefused() {
        partitionCount = RowRules.MAX_ENTRIES / 2;
        assertThat(lines(Action.ADD)).isEmpty();
        partitionBytes = PendingHandover.COPY_BYTES;
        assertThat(lines(Action.ADD)).singleElement().asString().contains("REFUSAL", "needs 2000", "default.t");
        assertThat(lines(Action.REPLACE)).isEmpty();
    }

    @Test
    void aReplacedPartitionCountsInEveryShard() {
        replaced = Optional.of(IntStream.range(0, 501).mapToObj(i -> "p" + i).collect(Collectors.toSet()));
        assertThat(lines(Action.ADD)).singleElement().asString().contains("REFUSAL", "needs 1002");
    }

    @Test
    void aTableThatStaysMustFitTheRows() {
        present = "CREATE TABLE t (k UInt64) ENGINE = KeeperMap('/t') PRIMARY KEY k";
        assertThat(lines(Action.ADD)).singleElement().asString().contains("REFUSAL", "engine KeeperMap");
        present = "CREATE TABLE t (k UInt64) ENGINE = MergeTree PARTITION BY k % 2 ORDER BY k";
        assertThat(lines(Action.ADD)).singleElement().asString().contains("REFUSAL", "PARTITION BY");
        present = "CREATE TABLE t (k UInt8, added String) ENGINE = MergeTree ORDER BY k";
        assertThat(lines(Action.ADD)).containsExactly("NOTICE: Column k of default.t is cast from UInt64 to UInt8");
        present = "CREATE TABLE t (renamed UInt64) ENGINE = MergeTree ORDER BY renamed";
        assertThat(lines(Action.ADD)).hasSize(2).last().asString().contains("column k", "left out");
    }

    @Test
    void theRowsOfShardsAreNotAddedToOneLogForAll() {
        present = "CREATE TABLE t (k UInt64) ENGINE = ReplicatedReplacingMergeTree('/all/t', '{replica}') ORDER BY k";
        assertThat(lines(Action.ADD)).singleElement()
                .asString()
                .startsWith(PlanLine.Severity.REFUSAL + ": Table default.t has {shard}");
    }
}
