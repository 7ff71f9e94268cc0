package io.millrace.sql.syntax;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * REFRESH of a materialized view.
 *
 * @param isEvery     EVERY, not AFTER. A clause with neither is AFTER 0 SECOND
 * @param spread      RANDOMIZE FOR
 * @param startsEmpty the view was created with EMPTY, which is written before its query
 * @param incremental null unless the view is INCREMENTAL
 */
public record RefreshClause(boolean isEvery, RefreshInterval period, RefreshInterval offset, RefreshInterval spread,
        List<QualifiedName> dependencies, List<Setting> settings, boolean isAppend, boolean startsEmpty,
        @Nullable Incremental incremental) {

    /**
     * What follows INCREMENTAL. Such a view always keeps its result in a hidden table, which is its target.
     *
     * @param immutable the condition after IMMUTABLE WHERE: stored rows that fulfil it are kept as they are
     * @param changesTo the table after TO, which gets the changed rows
     */
    public record Incremental(@Nullable Expression immutable, @Nullable QualifiedName changesTo) {
        Incremental inDatabase(String database) {
            return new Incremental(immutable, changesTo == null ? null : changesTo.inDatabase(database));
        }
    }

    public RefreshClause {
        dependencies = List.copyOf(dependencies);
        settings = List.copyOf(settings);
    }

    public RefreshClause inDatabase(String database) {
        return new RefreshClause(isEvery, period, offset, spread,
                dependencies.stream().map(name -> name.inDatabase(database)).toList(), settings, isAppend, startsEmpty,
                incremental == null ? null : incremental.inDatabase(database));
    }

    public boolean isIncremental() {
        return incremental != null;
    }

    /** The table that gets the changed rows of an incremental view. */
    public Optional<QualifiedName> changesTo() {
        return Optional.ofNullable(incremental).map(Incremental::changesTo);
    }

    public RefreshClause with(Incremental other) {
        return new RefreshClause(isEvery, period, offset, spread, dependencies, settings, isAppend, startsEmpty, other);
    }

    public RefreshClause withEmptyStart(boolean isEmpty) {
        return new RefreshClause(isEvery, period, offset, spread, dependencies, settings, isAppend, isEmpty,
                incremental);
    }

    void write(TextWriter out, QueryText queries) {
        out.text("REFRESH");
        if (!period.isZero() || dependencies.isEmpty()) {
            out.text((isEvery ? " EVERY " : " AFTER ") + period);
        }
        out.text(offset.isZero() ? "" : " OFFSET " + offset);
        out.text(spread.isZero() ? "" : " RANDOMIZE FOR " + spread);
        if (!dependencies.isEmpty()) {
            out.text(" DEPENDS ON ").joined(dependencies, name -> out.text(SqlText.name(name)));
        }
        if (!settings.isEmpty()) {
            out.text(" SETTINGS ");
            queries.settingList(settings);
        }
        out.text(isAppend ? " APPEND" : "");
        if (incremental != null) {
            out.text(" INCREMENTAL");
            if (incremental.immutable() != null) {
                out.text(" IMMUTABLE WHERE ").text(SqlText.format(incremental.immutable()));
            }
            changesTo().ifPresent(table -> out.text(" TO ").text(SqlText.name(table)));
        }
    }
}
