package io.millrace.sql.syntax;

import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * What a privilege is granted on.
 *
 * @param names    none for everything; a database, its table, its column; or one bare name
 * @param isNamed  whether it is a bare name: of a named collection, a user, an engine or a source
 * @param isPrefix whether the last name stands for all that begin with it, as in {@code db.events*}
 */
public record GrantTarget(List<String> names, boolean isNamed, boolean isPrefix) {
    /** {@code *.*}, and {@code *} for bare names. */
    public static final GrantTarget ALL = new GrantTarget(List.of(), false, false);

    public GrantTarget {
        names = List.copyOf(names);
        if (names.size() > (isNamed ? 1 : 3) || (names.isEmpty() && (isNamed || isPrefix))) {
            throw new IllegalArgumentException("no target: " + names);
        }
    }

    public static GrantTarget database(String database) {
        return new GrantTarget(List.of(database), false, false);
    }

    public static GrantTarget table(String database, String table) {
        return new GrantTarget(List.of(database, table), false, false);
    }

    /** @param name has its database */
    public static GrantTarget table(QualifiedName name) {
        return table(Objects.requireNonNull(name.database()), name.name());
    }

    public static GrantTarget column(String database, String table, String column) {
        return new GrantTarget(List.of(database, table, column), false, false);
    }

    public static GrantTarget named(String name) {
        return new GrantTarget(List.of(name), true, false);
    }

    public GrantTarget asPrefix() {
        return new GrantTarget(names, isNamed, true);
    }

    public Optional<String> column() {
        return names.size() == 3 ? Optional.of(names.getLast()) : Optional.empty();
    }

    /** What stands after ON. A column is not in it: it stands beside the privilege. */
    public String text() {
        if (names.isEmpty()) {
            return "*.*";
        }
        if (names.size() == 1) {
            return written(0) + (isNamed ? "" : ".*");
        }
        return written(0) + "." + written(1);
    }

    private String written(int index) {
        return SqlText.identifier(names.get(index)) + (isPrefix && index == names.size() - 1 ? "*" : "");
    }
}
