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
import java.util.Map;
import java.util.Set;

/**
 * Settings that had no effect inside a stored query before format level 5. Materialized views of that time must go on making the
 * same rows. So newer queries are stored with a mark, and a materialized view applies these settings only beside that mark.
 */
public final class ViewSettings {
    public static final String MARK = "apply_settings_in_views";
    private static final Set<String> NEED_MARK = Set.of("join_use_nulls", "join_default_strictness",
            "union_default_mode", "limit", "offset");

    private ViewSettings() {}

    /** The query as it is stored. */
    public static Query marked(Query query) {
        // Renames and format levels would miss the names inside the filters' text.
        if (query instanceof Query.Select own && Settings.texts(own.settings()).containsKey(Settings.TABLE_FILTERS)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    Settings.TABLE_FILTERS + " is not supported in a view. Use WHERE");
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

    /** Removes from a SETTINGS clause what a materialized view does not apply. */
    public static void removeUnmarked(Map<String, String> clause) {
        if (!"1".equals(clause.get(MARK))) {
            clause.keySet().removeAll(NEED_MARK);
        }
    }
}
