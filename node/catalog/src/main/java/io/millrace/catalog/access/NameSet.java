package io.millrace.catalog.access;

import io.millrace.coordination.codec.Stored;
import io.millrace.sql.syntax.RoleSet;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The users and roles of a clause such as TO, GRANTEES or DEFAULT ROLE.
 *
 * @param isAll whether it is {@code ALL EXCEPT names}, and not just the names
 */
public record NameSet(@Stored("allExcept") boolean isAll, Set<String> names) {
    public static final NameSet NONE = new NameSet(false, Set.of());
    public static final NameSet ALL = new NameSet(true, Set.of());

    public NameSet {
        names = Collections.unmodifiableSet(new TreeSet<>(names));
    }

    public boolean contains(String name) {
        return isAll != names.contains(name);
    }

    /** Whether it means a user who has these roles. One excepted role excepts the user. */
    public boolean covers(String user, Set<String> roles) {
        return isAll != (names.contains(user) || roles.stream().anyMatch(names::contains));
    }

    /** Empty for an {@code ALL EXCEPT}. */
    public List<String> listed() {
        return isAll ? List.of() : List.copyOf(names);
    }

    public List<String> excepted() {
        return isAll ? List.copyOf(names) : List.of();
    }

    /** As a statement has it; null if the clause can be left out. */
    public @Nullable RoleSet clauseUnless(NameSet usual) {
        return equals(usual) ? null : new RoleSet(isAll, List.copyOf(names), false);
    }

    /** After a DROP. Those who had a dropped role are then covered by an {@code ALL EXCEPT} that named it. */
    public NameSet forgetting(String name) {
        Set<String> fewer = new TreeSet<>(names);
        fewer.remove(name);
        return new NameSet(isAll, fewer);
    }

    public NameSet renaming(String from, String to) {
        Set<String> next = new TreeSet<>(names);
        if (next.remove(from)) {
            next.add(to);
        }
        return new NameSet(isAll, next);
    }
}
