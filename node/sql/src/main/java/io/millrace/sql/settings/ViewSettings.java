package io.millrace.sql.settings;

import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Settings that had no effect inside a stored query before format level 5. Materialized views of that time must go on making the
 * same rows. So newer queries are stored with a mark, and a materialized view applies these settings only beside that mark.
 */
public final class ViewSettings {
    public static final String MARK = QuerySettings.APPLY_SETTINGS_IN_VIEWS.name();
    public static final String LEAVING_OUT = QuerySettings.ALLOW_MATERIALIZED_VIEW_WITH_BAD_SELECT.name();
    private static final Set<String> NEED_MARK = Set.of(QuerySettings.JOIN_USE_NULLS.name(),
            QuerySettings.JOIN_DEFAULT_STRICTNESS.name(), QuerySettings.UNION_DEFAULT_MODE.name(),
            QuerySettings.LIMIT.name(), QuerySettings.OFFSET.name());

    private ViewSettings() {}

    /** The query as it is stored. */
    public static Query marked(Query query) {
        // Renames and format levels would miss the names inside the filters' text.
        if (query instanceof Query.Select own
                && Settings.texts(own.settings()).containsKey(QuerySettings.ADDITIONAL_TABLE_FILTERS.name())) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    QuerySettings.ADDITIONAL_TABLE_FILTERS + " is not supported in a view. Use WHERE");
        }
        Query inner = SyntaxTrees.replaceBelow(query, Query.class, ViewSettings::marked);
        if (!(inner instanceof Query.Select select)
                || select.settings().stream().noneMatch(s -> NEED_MARK.contains(s.name()))
                || select.settings().stream().anyMatch(s -> s.name().equals(MARK))) {
            return inner;
        }
        List<Setting> settings = new ArrayList<>(select.settings());
        settings.add(new Setting(MARK, new Literal.IntegerLiteral(BigInteger.ONE)));
        return select.withSettings(settings);
    }

    /** Whether a materialized view with this query leaves out the columns that its target lacks. */
    public static boolean leavesColumnsOut(Query query) {
        return switch (query) {
            case Query.Union union -> union.members().stream().anyMatch(ViewSettings::leavesColumnsOut);
            case Query.Select select -> SettingValues
                    .ofLenient(select.settings().stream().filter(each -> each.name().equals(LEAVING_OUT)).toList())
                    .get(QuerySettings.ALLOW_MATERIALIZED_VIEW_WITH_BAD_SELECT);
        };
    }

    /** The query with the setting that {@link #leavesColumnsOut} looks for. */
    public static Query leavingColumnsOut(Query query) {
        return switch (query) {
            case Query.Union union ->
                new Query.Union(Stream.concat(Stream.of(leavingColumnsOut(union.members().getFirst())),
                        union.members().stream().skip(1)).toList(), union.modes());
            case Query.Select select -> select.withSettings(Stream.concat(
                    select.settings().stream().filter(each -> !each.name().equals(LEAVING_OUT)),
                    Stream.of(new Setting(LEAVING_OUT, Literal.IntegerLiteral.of(1)))).toList());
        };
    }

    /** What a materialized view applies of a SETTINGS clause. */
    public static SettingValues applied(SettingValues clause) {
        return clause.get(QuerySettings.APPLY_SETTINGS_IN_VIEWS) ? clause : clause.without(NEED_MARK::contains);
    }
}
