package io.millrace.sql.access;

import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The privileges of a user or role, with partial revokes and grant options. Immutable.
 *
 * <p>It is a sorted map from {@linkplain TargetPaths paths} to all that holds there. A target without an entry has what the nearest entry
 * around it has, and no entry equals that one. So equal rights are equal maps, and a question costs a few lookups. A change copies the map.
 */
public final class Grants {
    public static final Grants NONE = new Grants(new TreeMap<>(Map.of("", new BitSet())));
    /** All privileges, with grant option. */
    public static final Grants ALL = NONE.grant(Privilege.ALL, GrantTarget.ALL, true);

    /** The privileges that {@link #allows} may find without a grant. */
    private static final List<Privilege> IMPLICIT = List.of(Privilege.SHOW_DATABASES, Privilege.SHOW_TABLES,
            Privilege.SHOW_COLUMNS, Privilege.SHOW_DICTIONARIES, Privilege.CREATE_VIEW, Privilege.DROP_VIEW,
            Privilege.FEED_VIEW, Privilege.ALTER_VIEW, Privilege.CREATE_ARBITRARY_TEMPORARY_TABLE);

    private final NavigableMap<String, BitSet> held;

    private Grants(NavigableMap<String, BitSet> held) {
        this.held = held;
    }

    /** What these statements give, in their order. */
    public static Grants of(List<GrantLine> lines) {
        return NONE.after(lines);
    }

    /** Whether the privilege, or something in the group, can be granted on this target. */
    public static boolean fits(Privilege privilege, GrantTarget target) {
        return privilege.level() == Privilege.Level.SOURCE_NAME ? target.equals(GrantTarget.ALL)
                : privilege == Privilege.NONE
                        || PrivilegeBits.of(privilege).intersects(PrivilegeBits.grantableOn(target));
    }

    /** Of a group only what {@link #fits} is granted. */
    public Grants grant(Privilege privilege, GrantTarget target, boolean withOption) {
        return after(List.of(new GrantLine(false, withOption, List.of(privilege), target)));
    }

    public Grants revoke(Privilege privilege, GrantTarget target, boolean onlyOption) {
        return after(List.of(new GrantLine(true, onlyOption, List.of(privilege), target)));
    }

    public Grants after(List<GrantLine> lines) {
        Grants next = new Grants(new TreeMap<>(held));
        lines.forEach(line -> line.privileges().forEach(privilege -> next.apply(line, privilege)));
        return next;
    }

    /** Changes this object, so it may be called only before the object is shared. */
    private void apply(GrantLine line, Privilege privilege) {
        if (!fits(privilege, line.target())) {
            return;
        }
        Place place = Place.of(privilege, line.target());
        BitSet options = PrivilegeBits.optionsOf(place.bits());
        BitSet changed = line.isRevoke() == line.withOption() ? line.isRevoke() ? options : place.bits()
                : PrivilegeBits.either(place.bits(), options);
        held.put(place.path(), at(place.path()));
        for (String path : within(place.path()).map(Map.Entry::getKey).toList()) {
            held.compute(path, (_, bits) -> line.isRevoke() ? PrivilegeBits.without(bits, changed)
                    : PrivilegeBits.either(bits, changed));
        }
        prune(place.path());
    }

    /** The union of both sets of grants. */
    public Grants plus(Grants other) {
        return other.equals(NONE) ? this : equals(NONE) ? other : combine(other, PrivilegeBits::either);
    }

    /** The intersection of both sets of grants. */
    public Grants intersect(Grants other) {
        return combine(other, PrivilegeBits::both);
    }

    /** These grants without the other ones. */
    public Grants minus(Grants other) {
        return combine(other, PrivilegeBits::without);
    }

    /** Only the privileges that are held with grant option. */
    public Grants grantable() {
        return combine(this, (bits, _) -> {
            BitSet options = bits.get(PrivilegeBits.COUNT, 2 * PrivilegeBits.COUNT);
            return PrivilegeBits.either(options, PrivilegeBits.optionsOf(options));
        });
    }

    private Grants combine(Grants other, BinaryOperator<BitSet> how) {
        Grants next = new Grants(new TreeMap<>());
        Stream.concat(held.keySet().stream(), other.held.keySet().stream())
                .forEach(path -> next.held.put(path, how.apply(at(path), other.at(path))));
        next.prune("");
        return next;
    }

    private void prune(String from) {
        within(from).map(Map.Entry::getKey)
                .filter(path -> !path.isEmpty() && at(path).equals(around(path)))
                .toList()
                .forEach(held::remove);
    }

    /** Whether it was granted on all of the target. See also {@link #allows}. */
    public boolean has(Privilege privilege, GrantTarget target) {
        Place place = Place.of(privilege, target);
        return everywhereIn(place.path(), bits -> PrivilegeBits.contains(bits, place.bits()));
    }

    public boolean hasOption(Privilege privilege, GrantTarget target) {
        Place place = Place.of(privilege, target);
        BitSet options = PrivilegeBits.optionsOf(place.bits());
        return everywhereIn(place.path(), bits -> PrivilegeBits.contains(bits, options));
    }

    /** Whether it, or something in the group, was granted on anything in the target. */
    public boolean hasAnyIn(Privilege privilege, GrantTarget target) {
        Place place = Place.of(privilege, target);
        return somewhereIn(place.path(), place.bits());
    }

    /** Whether it was granted on all of the target, or is implied: any privilege on a table implies seeing the table, and so on. */
    public boolean allows(Privilege privilege, GrantTarget target) {
        return has(privilege, target) || switch (privilege) {
            case SHOW_DATABASES -> !target.names().isEmpty()
                    && somewhereIn(TargetPaths.of(target), PrivilegeBits.ON_DATABASES);
            case SHOW_TABLES -> target.names().size() > 1 ? somewhereIn(TargetPaths.of(target), PrivilegeBits.ON_TABLES)
                    : everywhereIn(TargetPaths.of(target), PrivilegeBits.ON_TABLES::intersects);
            case SHOW_COLUMNS -> everywhereIn(TargetPaths.of(target), PrivilegeBits.ON_COLUMNS::intersects);
            case SHOW_DICTIONARIES -> everywhereIn(TargetPaths.of(target), PrivilegeBits.ON_DICTIONARIES::intersects);
            case CREATE_VIEW -> has(Privilege.CREATE_TABLE, target);
            case DROP_VIEW, FEED_VIEW -> has(Privilege.DROP_TABLE, target);
            case ALTER_VIEW, ALTER_VIEW_MODIFY_QUERY, ALTER_VIEW_MODIFY_REFRESH, ALTER_VIEW_MODIFY_SQL_SECURITY ->
                has(Privilege.ALTER_TABLE, target);
            case CREATE_TEMPORARY_TABLE, CREATE_ARBITRARY_TEMPORARY_TABLE ->
                hasAnyIn(Privilege.CREATE_TABLE, GrantTarget.ALL);
            default -> false;
        };
    }

    /** With all that it {@link #allows} as if that had been granted, without grant option. */
    public Grants withImplicit() {
        NavigableSet<String> paths = new TreeSet<>(held.keySet());
        for (String path : held.keySet()) {
            List<String> names = TargetPaths.target(path, false).names();
            IntStream.range(1, names.size())
                    .forEach(
                            count -> paths.add(TargetPaths.of(new GrantTarget(names.subList(0, count), false, false))));
        }
        return plus(of(paths.stream().flatMap(this::implicitAt).toList()));
    }

    private Stream<GrantLine> implicitAt(String path) {
        GrantTarget target = TargetPaths.target(path, false);
        Grants here = new Grants(new TreeMap<>(Map.of("", at(path))));
        return IMPLICIT.stream().map(privilege -> {
            // These privileges are implied by a grant on anything within the target; the others only by grants on the target itself.
            boolean looksWithin = !target.isPrefix() && target.names().size() == switch (privilege) {
                case CREATE_ARBITRARY_TEMPORARY_TABLE -> 0;
                case SHOW_DATABASES -> 1;
                case SHOW_TABLES -> 2;
                default -> -1;
            };
            boolean follows = looksWithin ? allows(privilege, target)
                    : here.allows(privilege, GrantTarget.database(""));
            return new GrantLine(!follows, false, List.of(privilege), target);
        });
    }

    private boolean everywhereIn(String path, Predicate<BitSet> holds) {
        if (!holds.test(at(path))) {
            return false;
        }
        for (Map.Entry<String, BitSet> entry = held.higherEntry(path); entry != null
                && entry.getKey().startsWith(path); entry = held.higherEntry(entry.getKey())) {
            if (!holds.test(entry.getValue())) {
                return false;
            }
        }
        return true;
    }

    private boolean somewhereIn(String path, BitSet any) {
        return !everywhereIn(path, bits -> !bits.intersects(any));
    }

    /** The entries of this path and of all that begin with it. */
    private Stream<Map.Entry<String, BitSet>> within(String path) {
        return Stream.iterate(held.ceilingEntry(path), entry -> entry != null && entry.getKey().startsWith(path),
                entry -> held.higherEntry(entry.getKey()));
    }

    /** The privileges of the longest entry that is a prefix of the path. The empty path always has an entry. */
    private BitSet at(String path) {
        Map.Entry<String, BitSet> entry = held.floorEntry(path);
        while (!path.startsWith(entry.getKey())) {
            int common = 0;
            while (path.charAt(common) == entry.getKey().charAt(common)) {
                common++;
            }
            entry = held.floorEntry(path.substring(0, common));
        }
        return entry.getValue();
    }

    private BitSet around(String path) {
        return path.isEmpty() ? new BitSet() : at(path.substring(0, path.length() - 1));
    }

    /** Statements that give these grants, wide targets before those within them. Sources are READ and WRITE on a name. */
    public List<GrantLine> lines() {
        List<GrantLine> lines = new ArrayList<>();
        held.forEach((path, bits) -> {
            BitSet lost = PrivilegeBits.without(around(path), bits);
            BitSet gained = PrivilegeBits.without(bits, around(path));
            BitSet revoked = lost.get(0, PrivilegeBits.COUNT);
            BitSet withOption = gained.get(PrivilegeBits.COUNT, 2 * PrivilegeBits.COUNT);
            addLines(lines, path, true, false, revoked);
            addLines(lines, path, true, true,
                    PrivilegeBits.without(lost.get(PrivilegeBits.COUNT, 2 * PrivilegeBits.COUNT), revoked));
            addLines(lines, path, false, false, PrivilegeBits.without(gained.get(0, PrivilegeBits.COUNT), withOption));
            addLines(lines, path, false, true, withOption);
        });
        return lines;
    }

    private static void addLines(List<GrantLine> lines, String path, boolean isRevoke, boolean withOption,
            BitSet bits) {
        boolean isAll = bits.equals(PrivilegeBits.of(Privilege.ALL));
        BitSet named = isAll ? new BitSet() : PrivilegeBits.both(bits, PrivilegeBits.NAMED);
        BitSet others = PrivilegeBits.without(bits, named);
        if (!others.isEmpty()) {
            lines.add(
                    new GrantLine(isRevoke, withOption, PrivilegeBits.named(others), TargetPaths.target(path, false)));
        }
        if (!named.isEmpty()) {
            lines.add(new GrantLine(isRevoke, withOption, PrivilegeBits.named(named), TargetPaths.target(path, true)));
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Grants grants && held.equals(grants.held);
    }

    @Override
    public int hashCode() {
        return held.hashCode();
    }

    @Override
    public String toString() {
        return lines().toString();
    }

    /** Where a privilege on a target is kept, and as which bits. */
    private record Place(String path, BitSet bits) {
        private static final BitSet READ_AND_WRITE = PrivilegeBits.either(PrivilegeBits.of(Privilege.READ),
                PrivilegeBits.of(Privilege.WRITE));

        static Place of(Privilege privilege, GrantTarget target) {
            if (privilege.level() == Privilege.Level.SOURCE_NAME) {
                return new Place(privilege == Privilege.SOURCES ? ""
                        : TargetPaths.of(GrantTarget.named(privilege.text())), READ_AND_WRITE);
            }
            BitSet all = PrivilegeBits.of(privilege);
            BitSet fitting = PrivilegeBits.both(all, PrivilegeBits.grantableOn(target));
            // An empty set of bits would count as granted to everybody.
            return new Place(TargetPaths.of(target), fitting.isEmpty() ? all : fitting);
        }
    }
}
