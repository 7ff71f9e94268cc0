package io.millrace.folders.definition;

import io.millrace.sql.syntax.SqlText;
import java.util.List;
import java.util.Locale;

/**
 * Names one piece of a definition.
 *
 * @param name of the column, setting or the like; empty for what a definition has only once
 */
public record Property(Kind kind, String name) {

    /** Hashes of the constants' names are stored, so those must not change. */
    public enum Kind {
        /** Whether it is a table of some family of engines, or a view of some sort. */
        KIND,
        COLUMN, INDEX, CONSTRAINT, PROJECTION, ENGINE, PARTITION_BY, PRIMARY_KEY, ORDER_BY, SAMPLE_BY, TTL, SETTING,
        COMMENT,
        QUERY, TARGET, REFRESH, DEFINER,
        /** All of a function, or the clauses of a dictionary. */
        BODY,
        /** An entry of a named collection. */
        KEY;

        public Property only() {
            return new Property(this, "");
        }

        public Property named(String name) {
            return new Property(this, name);
        }
    }

    public boolean is(Kind... kinds) {
        return List.of(kinds).contains(kind);
    }

    /** Whether it is a column, an index, a constraint or a projection. */
    public boolean isElement() {
        return is(Kind.COLUMN, Kind.INDEX, Kind.CONSTRAINT, Kind.PROJECTION);
    }

    /** Whether only a rebuild can change it. */
    public boolean isOfLayout() {
        return is(Kind.ENGINE, Kind.PARTITION_BY, Kind.PRIMARY_KEY, Kind.ORDER_BY, Kind.SAMPLE_BY);
    }

    @Override
    public String toString() {
        String words = kind.name().replace('_', ' ');
        return name.isEmpty() && (isOfLayout() || is(Kind.TTL, Kind.REFRESH)) ? words
                : (name.isEmpty() ? "the " : "") + words.toLowerCase(Locale.ROOT)
                        + (name.isEmpty() ? "" : " " + SqlText.identifier(name));
    }
}
