package io.millrace.sql.syntax;

import java.util.List;

/**
 * REFRESH of a materialized view.
 *
 * @param isEvery     EVERY, not AFTER. A clause with neither is AFTER 0 SECOND
 * @param spread      RANDOMIZE FOR
 * @param startsEmpty the view was created with EMPTY, which is written before its query
 */
public record RefreshClause(boolean isEvery, RefreshInterval period, RefreshInterval offset, RefreshInterval spread,
        List<QualifiedName> dependencies, List<Setting> settings, boolean isAppend, boolean startsEmpty) {
    public RefreshClause {
        dependencies = List.copyOf(dependencies);
        settings = List.copyOf(settings);
    }

    public RefreshClause inDatabase(String database) {
        return new RefreshClause(isEvery, period, offset, spread,
                dependencies.stream().map(name -> name.inDatabase(database)).toList(), settings, isAppend, startsEmpty);
    }

    public RefreshClause withEmptyStart(boolean isEmpty) {
        return new RefreshClause(isEvery, period, offset, spread, dependencies, settings, isAppend, isEmpty);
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
    }
}
