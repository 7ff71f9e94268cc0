package io.millrace.sql.access;

import io.millrace.sql.syntax.QualifiedName;
import java.util.Optional;
import java.util.Set;

/** Says whose values the objects that the product makes for itself contain, and whose values an error can quote. Any thread. */
public interface Ownership {
    /** For the node's own work, and where there is no catalog. */
    Ownership NONE = new Ownership() {
        @Override
        public Owners of(QualifiedName table) {
            return Owners.NONE;
        }

        @Override
        public Set<QualifiedName> quotedBy(QualifiedName table) {
            return Set.of();
        }
    };

    /**
     * The tables that a hidden object belongs to, and those that they belong to in turn.
     *
     * @param alike      these have the object's columns, so their grants and row policies hold for it in addition to its own
     * @param whole      the object has their values in another form, so it is readable only with all of their columns and rows
     * @param exemptUser the owners do not count for this user, whose view must get every row of the object
     */
    record Owners(Set<QualifiedName> alike, Set<QualifiedName> whole, Optional<String> exemptUser) {
        public static final Owners NONE = new Owners(Set.of(), Set.of(), Optional.empty());
    }

    /** @param table has its database, and need not exist */
    Owners of(QualifiedName table);

    /**
     * The other tables whose values can be in an error of the background work of a table, view or dictionary. These are the tables that
     * it reads, those that its rows reach, and those that the views on the way read.
     */
    Set<QualifiedName> quotedBy(QualifiedName table);
}
