package io.millrace.sql.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class GrantsTest {
    private static final List<String> NAMES = List.of("a", "ab", "a\0", "\1");
    private static final List<Privilege> ASKED = List.of(Privilege.SELECT, Privilege.ALTER_UPDATE);
    private static final List<Privilege> GIVEN = List.of(Privilege.SELECT, Privilege.ALTER, Privilege.ALL);

    private static List<GrantLine> randomLines(Random random) {
        List<GrantLine> lines = new ArrayList<>();
        for (int left = random.nextInt(9); left > 0; left--) {
            List<String> names = random.ints(random.nextInt(4), 0, NAMES.size()).mapToObj(NAMES::get).toList();
            lines.add(new GrantLine(random.nextInt(3) == 0, random.nextBoolean(),
                    List.of(GIVEN.get(random.nextInt(GIVEN.size()))),
                    new GrantTarget(names, false, !names.isEmpty() && random.nextInt(3) == 0)));
        }
        return lines;
    }

    /** 0 for nothing, 1 for the privilege, 2 with its option: the statements played over one column. */
    private static int model(List<GrantLine> lines, Privilege privilege, List<String> column) {
        int held = 0;
        for (GrantLine line : lines) {
            Privilege given = line.privileges().getFirst();
            boolean applies = given == Privilege.ALL || (given == Privilege.SELECT) == (privilege == Privilege.SELECT);
            List<String> names = line.target().names();
            for (int i = 0; i < names.size(); i++) {
                applies &= line.target().isPrefix() && i == names.size() - 1 ? column.get(i).startsWith(names.get(i))
                        : column.get(i).equals(names.get(i));
            }
            if (applies) {
                held = line.isRevoke() ? Math.min(held, line.withOption() ? 1 : 0)
                        : Math.max(held, line.withOption() ? 2 : 1);
            }
        }
        return held;
    }

    private static int held(Grants grants, Privilege privilege, List<String> column) {
        GrantTarget target = new GrantTarget(column, false, false);
        return (grants.has(privilege, target) ? 1 : 0) + (grants.hasOption(privilege, target) ? 1 : 0);
    }

    @Test
    void randomStatementsGiveWhatPlayingThemOverEachColumnGives() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            List<GrantLine> first = randomLines(random);
            List<GrantLine> second = randomLines(random);
            Grants grants = Grants.of(first);
            Grants either = grants.plus(Grants.of(second));
            Grants both = grants.intersect(Grants.of(second));
            assertThat(Grants.of(grants.lines())).as("seed %d", seed).isEqualTo(grants);
            assertThat(Grants.of(either.lines())).as("seed %d", seed).isEqualTo(either);
            for (int i = 0; i < 64 * ASKED.size(); i++) {
                List<String> column = List.of(NAMES.get(i % 4), NAMES.get(i / 4 % 4), NAMES.get(i / 16 % 4));
                Privilege privilege = ASKED.get(i / 64);
                int one = model(first, privilege, column);
                int other = model(second, privilege, column);
                assertThat(List.of(held(grants, privilege, column), held(either, privilege, column),
                        held(both, privilege, column))).as("seed %d", seed)
                        .containsExactly(one, Math.max(one, other), Math.min(one, other));
            }
        }
    }

    @Test
    void aPartialRevokeTakesTheWholeAway() {
        Principal ann = Principal.of(new Identity.Stored(new UUID(0, 1), "ann"))
                .with(Rights.of(Grants.NONE.grant(Privilege.SELECT, GrantTarget.database("d"), false)
                        .revoke(Privilege.SELECT, GrantTarget.column("d", "t", "b"), false), RowFilters.NONE));
        ann.requireColumns(Privilege.SELECT, "d", "t", List.of("a"));
        assertThatThrownBy(() -> ann.requireColumns(Privilege.SELECT, "d", "t", List.of("a", "b")))
                .hasMessageEndingWith("the grant SELECT(b) ON d.t");
        assertThat(List.of(ann.seesWhole("d", "u"), ann.maySee("d"), ann.maySee("d", "t"), ann.maySee("d", "t", "a")))
                .containsOnly(true);
        assertThat(List.of(ann.seesWhole("d", "t"), ann.maySee("e"), ann.maySee("d", "t", "b"))).containsOnly(false);
    }

    @Test
    void aDatabaseIsNoCollectionOrSourceOfTheSameName() {
        Grants grants = Grants.NONE.grant(Privilege.ALL, GrantTarget.database("S3"), true);
        assertThat(grants.allows(Privilege.NAMED_COLLECTION, GrantTarget.named("S3"))).isFalse();
        assertThat(grants.allows(Privilege.S3, GrantTarget.ALL)).isFalse();
        assertThat(grants.allows(Privilege.KILL_QUERY, GrantTarget.database("S3"))).isFalse();
        Grants source = Grants.NONE.grant(Privilege.S3, GrantTarget.ALL, false);
        assertThat(source.allows(Privilege.READ, GrantTarget.named("S3"))).isTrue();
        assertThat(source.allows(Privilege.SHOW_DATABASES, GrantTarget.database("S3"))).isFalse();
    }

    @Test
    void aPrincipalTravelsWithoutItsRights() {
        for (Identity identity : List.of(Identity.Configured.unrestricted("a b", false),
                new Identity.Stored(new UUID(1, 2), "ü+%", Set.of("r")),
                new Identity.Token("", Set.of("r", "s"), Instant.ofEpochSecond(7)))) {
            Principal principal = Principal.of(identity).choosing(Optional.of(Set.of())).readOnly("by GET");
            assertThat(Principal.decode(principal.with(Rights.ALL).encode())).isEqualTo(principal);
        }
        assertThat(Principal.decode(Principal.NODE.encode())).isEqualTo(Principal.NODE);
    }
}
