package io.millrace.catalog.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogCodec;
import io.millrace.catalog.definition.CatalogStep.Effect;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.DroppedTable;
import io.millrace.catalog.definition.StagingStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.ddl.IndexedStatement;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.memory.MultiFault;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.storage.part.GoldenFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StagingLogTest {
    private static final UUID ID = new UUID(7, 7);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Catalog SAVED = Catalogs.after("CREATE DATABASE d",
            "CREATE TABLE d.t (x UInt8) ENGINE = MergeTree ORDER BY x", "CREATE VIEW d.v AS SELECT x FROM d.t",
            "CREATE FUNCTION f AS x -> x", "CREATE NAMED COLLECTION c AS a = 1");
    private static final TableEntry TABLE = SAVED.require(QualifiedName.of("d", "t"));
    private static final TableEntry VIEW = SAVED.require(QualifiedName.of("d", "v"));
    private static final List<ZnodeOp> LEDGER = List
            .of(new ZnodeOp.Create("/ledger", "", ZnodeOp.CreateMode.PERSISTENT));

    private final Cluster cluster = new Cluster();
    private Cluster.Node a = cluster.node("a").following();
    private final Cluster.Node b = cluster.node("b").following();

    private StagingLog.Staging staged() {
        StagingLog.Staging staging = a.staging.open(ID, TIMEOUT);
        SAVED.singly().forEach(staging::stage);
        return staging;
    }

    private boolean publish(StagingLog.Staging staging, Catalog checked) {
        var _ = StagingStep.require(checked, ID);
        return staging.publish(checked.ddlIndex(), Set.of(), Optional.of(Instant.EPOCH), LEDGER);
    }

    @Test
    void nothingShowsUntilAllIsPublishedInThePlaceOfTheOld() {
        a.run("CREATE DATABASE d");
        a.run("CREATE TABLE d.t (old String) ENGINE = Log");
        Catalog before = b.catalog();
        TableEntry old = before.require(TABLE.name());
        b.tables.effects.clear();
        try (StagingLog.Staging staging = staged()) {
            assertThat(b.catalog().withoutStaged()).isEqualTo(before.at(b.catalog().ddlIndex()));
            assertThat(b.tables.effects).containsExactly(new Effect.Appeared(TABLE));

            assertThat(publish(staging, a.catalog())).isTrue();
            staging.awaitPublished();
        }
        assertThat(b.tables.effects).containsExactly(new Effect.Appeared(TABLE), new Effect.Detached(old),
                new Effect.Appeared(VIEW));
        assertThat(b.catalog().tables()).containsExactly(TABLE, VIEW);
        assertThat(b.catalog().dropped()).extracting(DroppedTable::table).containsExactly(old);
        assertThat(b.catalog().functions()).isEqualTo(SAVED.functions());
        assertThat(b.catalog().collections()).isEqualTo(SAVED.collections());
        assertThat(b.catalog().staged()).isEmpty();
        a.run("CREATE DATABASE later"); // the log goes on after an entry that was numbered by hand
        assertThat(b.catalog().database("later")).isPresent();
    }

    @Test
    void closingDropsWhatIsNotPublished() {
        staged().close();
        assertThat(b.tables.effects).contains(new Effect.Dropped(TABLE));
        assertThat(b.catalog()).isEqualTo(Catalog.EMPTY.at(b.catalog().ddlIndex()));
    }

    @Test
    void aStatementBetweenTheCheckAndTheTransactionFailsAllOfIt() {
        try (StagingLog.Staging staging = staged()) {
            AtomicBoolean isDue = new AtomicBoolean(true);
            a.znodes.injectFaults(_ -> {
                if (isDue.getAndSet(false)) {
                    b.log.append(LoggedStatement.of("token", "b", "CREATE DATABASE other", Map.of()),
                            Deadline.after(cluster, TIMEOUT));
                }
                return MultiFault.NONE;
            });
            Catalog checked = a.catalog();
            assertThat(publish(staging, checked)).isFalse();
            assertThat(publish(staging, checked)).isFalse();
            assertThat(b.znodes.exists("/ledger")).isFalse();
            assertThat(publish(staging, a.staging.current(TIMEOUT))).isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource(value = MultiFault.class, names = {"LOST_BEFORE_APPLY", "LOST_AFTER_APPLY"})
    void aLostReplyPublishesOnce(MultiFault fault) {
        try (StagingLog.Staging staging = staged()) {
            long before = a.catalog().ddlIndex();
            a.znodes.failNextMulti(fault);
            assertThat(publish(staging, a.catalog())).isTrue();
            staging.awaitPublished();
            assertThat(b.catalog().ddlIndex()).isEqualTo(before + 1);
        }
        assertThat(b.znodes.exists("/ledger")).isTrue();
        assertThat(b.catalog().tables()).containsExactly(TABLE, VIEW);
    }

    @Test
    void aRestorerThatWasTakenForDeadCannotPublish() {
        StagingLog.Staging staging = staged();
        Catalog checked = a.catalog();
        b.caughtUp().caughtUp();
        assertThat(b.catalog().staged()).hasSize(1);

        b.znodes.multi(List.of(new ZnodeOp.Delete("/nodes/a", Znodes.ANY_VERSION)));
        b.caughtUp().caughtUp();
        assertThat(b.catalog().staged()).isEmpty();
        assertThat(publish(staging, checked)).isFalse();
        assertThatThrownBy(() -> publish(staging, a.staging.current(TIMEOUT)))
                .hasMessageContaining("given this RESTORE up");
        assertThatThrownBy(() -> staging.stage(SAVED)).hasMessageContaining("given this RESTORE up");
        assertThat(b.znodes.exists("/ledger")).isFalse();
    }

    @Test
    void aRestorerThatStartsAgainDropsWhatItHadStaged() {
        staged().hold(Set.of(ID));
        cluster.meanwhile.clear();
        a = cluster.restarted(a, "a-2");
        assertThat(a.catalog().stagedTables()).containsExactly(TABLE, VIEW);
        assertThat(a.catalog().staged().getFirst().heldTables()).containsExactly(ID);
        assertThat(a.caughtUp().caughtUp().catalog().staged()).isEmpty();
        assertThat(a.tables.effects).contains(new Effect.Dropped(TABLE));
    }

    @Test
    void aNodeThatJoinsFromASnapshotPublishesWhatWasStagedBefore() {
        try (StagingLog.Staging staging = staged()) {
            Catalog joined = CatalogSnapshot.catalog(CatalogSnapshot.of(a.catalog()));
            assertThat(publish(staging, a.catalog())).isTrue();
            IndexedStatement entry = b.log.read(joined.ddlIndex(), 1).getFirst();
            assertThat(StagingEntries.decode(entry.statement()).orElseThrow().apply(joined.at(entry.index())).next())
                    .isEqualTo(b.caughtUp().catalog());
        }
    }

    @Test
    void twoRestoresCannotStageOneName() {
        try (var _ = staged(); StagingLog.Staging second = b.staging.open(new UUID(8, 8), TIMEOUT)) {
            assertThatThrownBy(() -> second.stage(SAVED)).hasMessageContaining("d.t is being restored by another");
        }
    }

    @Test
    void theEntriesAndTheStoredCatalogKeepTheirFormat() throws IOException {
        List<StagingStep> steps = List.of(new StagingStep.Begin(ID, "a", "a-1", SAVED),
                new StagingStep.Extend(ID, Catalog.NOTHING), new StagingStep.Hold(ID, Set.of(ID, TABLE.uuid())),
                new StagingStep.Publish(ID, Set.of(), 5), new StagingStep.Discard(ID));
        Catalog staged = steps.get(2).apply(steps.getFirst().apply(Catalog.EMPTY).next()).next();
        GoldenFile.check("staged-catalog-v5.json", CatalogCodec.encode(staged));
        assertThat(CatalogCodec.decode(GoldenFile.read("staged-catalog-v5.json"))).isEqualTo(staged);

        List<LoggedStatement> entries = steps.stream().map(step -> StagingEntries.encode(step, "token", "a")).toList();
        GoldenFile.check("staging-entries-v1.txt",
                entries.stream()
                        .map(entry -> entry.withFormatLevel(7).encode())
                        .collect(Collectors.joining("\n"))
                        .getBytes(StandardCharsets.UTF_8));
        assertThat(entries).map(entry -> StagingEntries.decode(entry).orElseThrow()).isEqualTo(steps);
    }
}
