package io.millrace.coordination.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Placements;
import io.millrace.coordination.table.LogHead;
import io.millrace.coordination.table.TablePath;
import io.millrace.coordination.table.TableSchema;
import io.millrace.coordination.znode.Versioned;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A block that was routed by an outdated placement is refused, and one with rows in the wrong shard ends the enforcement. */
final class PlacementGuardTest extends MemoryCommitFixture {
    private static final TablePath TABLE = new TablePath("/tables/placed/01");
    private static final UUID ID = new UUID(0, 1);
    private static final Placement ON_FIRST = Placement.allOn("id", "1");

    /** The writer's view, which remembers the placement that it has read last. */
    private Placements placements;

    @BeforeEach
    void placeTable() {
        tables.create(TABLE, ID.toString(), new TableSchema(0, ""));
        placements = new Placements(znodes, ticker);
        other.multi(List.of(placements.create(ID, ON_FIRST)));
        assertThat(placements.read(ID)).isPresent();
    }

    private Versioned<Placement> stored() {
        return new Placements(other, ticker).read(ID).orElseThrow();
    }

    private void changeTo(Placement next) {
        other.multi(List.of(Placements.write(ID, next, stored().version())));
    }

    private PlacementGuard guard(Optional<Placement> assumed, boolean hasStrays) {
        PlacementGuard guard = new PlacementGuard(placements, ticker);
        guard.add(ID, assumed, hasStrays);
        return guard;
    }

    private void commit(CommitGuard guard) {
        String token = newToken();
        BlockCommit block = new BlockCommit(token, List.of(), List.of(target(token, TABLE, -1)), List::of, guard,
                Map.of());
        assertThat(committer.commit(block)).isInstanceOf(CommitOutcome.Committed.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSlotThatHasMovedSinceTheWriterLookedStopsTheBlock(boolean isFirstGuard) {
        CommitGuard guard = guard(Optional.of(ON_FIRST), false);
        changeTo(ON_FIRST.withSlots(List.of(0), "2"));

        assertThatThrownBy(() -> commit(isFirstGuard ? guard.and(CommitGuard.NONE) : CommitGuard.NONE.and(guard)))
                .isInstanceOf(StaleBlockException.class);
        assertThat(log(TABLE)).isEmpty();
    }

    /** A consumer pauses longer after each refusal, so it must not need one for each of its tables. */
    @Test
    void oneRefusalTeachesTheWriterAllPlacementsOfItsBlock() {
        UUID second = new UUID(0, 2);
        Placement moved = ON_FIRST.withSlots(List.of(0), "2");
        other.multi(List.of(placements.create(second, ON_FIRST)));
        PlacementGuard guard = guard(Optional.of(ON_FIRST), false);
        guard.add(second, placements.read(second).map(Versioned::value), false);
        changeTo(moved);
        other.multi(List.of(Placements.write(second, moved, 0)));

        assertThatThrownBy(() -> commit(guard)).isInstanceOf(StaleBlockException.class);

        assertThat(placements.known(ID).map(Versioned::value)).contains(moved);
        assertThat(placements.known(second).map(Versioned::value)).contains(moved);
    }

    @Test
    void aWriterThatKnewOfNoPlacementLearnsOfTheFirstOneFromTheLogHead() {
        placements.delete(ID);
        commit(guard(Optional.empty(), false));
        Versioned<LogHead> head = tables.head(TABLE).orElseThrow();
        other.multi(List.of(new Placements(other, ticker).create(ID, ON_FIRST),
                new ZnodeOp.SetData(TABLE.log(), LogHead.CODEC.text(head.value()), head.version())));

        assertThatThrownBy(() -> commit(guard(Optional.empty(), false))).isInstanceOf(StaleBlockException.class);
        assertThat(log(TABLE)).hasSize(1);
    }

    @Test
    void rowsThatWereRoutedByAnotherKeyOrWithoutAPlacementAreRefused() {
        for (Optional<Placement> assumed : List.of(Optional.<Placement> empty(),
                Optional.of(Placement.allOn("other", "1")))) {
            PlacementGuard guard = guard(Optional.of(ON_FIRST), false);
            guard.add(ID, assumed, false);
            assertThatThrownBy(guard::freshOps).isInstanceOf(StaleBlockException.class);
        }
    }

    @Test
    void aChangeThatMovesNoSlotOnlyCostsAnotherTry() {
        changeTo(ON_FIRST.withMoves(1));

        commit(guard(Optional.of(ON_FIRST), false));
        assertThat(log(TABLE)).hasSize(1);
        assertThat(stored().value().isEnforced()).isTrue();
    }

    @Test
    void rowsOutsideTheirShardEndTheEnforcementInTheSameCommit() {
        PlacementGuard guard = guard(Optional.of(ON_FIRST), true);
        guard.add(ID, Optional.of(ON_FIRST), false);
        commit(guard);
        assertThat(stored().value().isEnforced()).isFalse();

        int version = stored().version();
        commit(guard(placements.read(ID).map(Versioned::value), true));
        assertThat(stored().version()).isEqualTo(version);
    }

    @Test
    void rowsThatWereNotCheckedAreRefusedOnceThePlacementIsEnforcedAgain() {
        assertThatThrownBy(() -> commit(guard(Optional.of(ON_FIRST.withEnforced(false)), true)))
                .isInstanceOf(StaleBlockException.class);
        assertThat(stored().value().isEnforced()).isTrue();
    }

    @Test
    void aWriterEndsAFreezeThatLastsTooLongBeforeItCommits() {
        changeTo(ON_FIRST.frozen("n2"));

        other.multi(guard(Optional.of(ON_FIRST), false).freshOps());
        assertThat(stored().value().isFrozen()).isFalse();
    }
}
