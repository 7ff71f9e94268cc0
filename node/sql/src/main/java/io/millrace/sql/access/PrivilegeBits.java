package io.millrace.sql.access;

import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sets of privileges as bits, which callers must not change. Each privilege that is no group has a bit, and one for its grant option. */
final class PrivilegeBits {
    /** The privileges that are no group, indexed by bit. */
    private static final List<Privilege> SINGLE = Arrays.stream(Privilege.values())
            .filter(each -> each.level() != Privilege.Level.GROUP && each.level() != Privilege.Level.SOURCE_NAME)
            .toList();
    static final int COUNT = SINGLE.size();
    static final BitSet NAMED = where(Privilege.Level::isNamed);
    static final BitSet ON_COLUMNS = where(level -> level == Privilege.Level.COLUMN);
    static final BitSet ON_DICTIONARIES = where(level -> level == Privilege.Level.DICTIONARY);
    static final BitSet ON_TABLES = where(
            level -> !level.isNamed() && level != Privilege.Level.GLOBAL && level != Privilege.Level.DATABASE);
    static final BitSet ON_DATABASES = where(level -> !level.isNamed() && level != Privilege.Level.GLOBAL);
    private static final BitSet EVERY = where(_ -> true);
    private static final Map<Privilege, BitSet> OF = Arrays.stream(Privilege.values())
            .collect(Collectors.toUnmodifiableMap(each -> each, PrivilegeBits::collect));

    private PrivilegeBits() {}

    private static BitSet where(Predicate<Privilege.Level> isChosen) {
        BitSet bits = new BitSet();
        for (int i = 0; i < COUNT; i++) {
            bits.set(i, isChosen.test(SINGLE.get(i).level()));
        }
        return bits;
    }

    private static BitSet collect(Privilege privilege) {
        BitSet bits = new BitSet();
        if (SINGLE.contains(privilege)) {
            bits.set(SINGLE.indexOf(privilege));
        }
        privilege.children().forEach(child -> bits.or(collect(child)));
        return bits;
    }

    /** The bits of the privilege and of all below it. */
    static BitSet of(Privilege privilege) {
        return Objects.requireNonNull(OF.get(privilege));
    }

    static BitSet grantableOn(GrantTarget target) {
        return target.isNamed() ? NAMED : switch (target.names().size()) {
            case 0 -> EVERY;
            case 1 -> ON_DATABASES;
            case 2 -> ON_TABLES;
            default -> ON_COLUMNS;
        };
    }

    static BitSet optionsOf(BitSet privileges) {
        BitSet options = new BitSet();
        privileges.stream().forEach(bit -> options.set(COUNT + bit));
        return options;
    }

    /** The fewest privileges and groups that make up the set, in the order of the tree. */
    static List<Privilege> named(BitSet bits) {
        return named(Privilege.ALL, bits).toList();
    }

    private static Stream<Privilege> named(Privilege group, BitSet bits) {
        if (!of(group).intersects(bits)) {
            return Stream.empty();
        }
        return contains(bits, of(group)) ? Stream.of(group)
                : group.children().stream().flatMap(child -> named(child, bits));
    }

    static boolean contains(BitSet all, BitSet some) {
        for (int bit = some.nextSetBit(0); bit >= 0; bit = some.nextSetBit(bit + 1)) {
            if (!all.get(bit)) {
                return false;
            }
        }
        return true;
    }

    static BitSet both(BitSet first, BitSet second) {
        BitSet bits = (BitSet) first.clone();
        bits.and(second);
        return bits;
    }

    static BitSet either(BitSet first, BitSet second) {
        BitSet bits = (BitSet) first.clone();
        bits.or(second);
        return bits;
    }

    static BitSet without(BitSet first, BitSet second) {
        BitSet bits = (BitSet) first.clone();
        bits.andNot(second);
        return bits;
    }
}
