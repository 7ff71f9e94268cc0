package io.millrace.sql.analysis.scope;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.KnownSettings;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.ParsedStatement;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings inside a statement or a definition: those of its SELECTs, wherever they stand, and those of a dictionary. New text is
 * checked where it arrives. Stored text is never checked, because an earlier release may have accepted more.
 */
public final class InnerSettings {
    private static final String ZONE = FormatSetting.SESSION_TIMEZONE.settingName();

    private InnerSettings() {}

    /** All that have a value, in a syntax tree. */
    public static Stream<Setting> of(Object tree) {
        List<Setting> all = new ArrayList<>();
        SyntaxTrees.nodes(tree).forEach(node -> {
            if (node instanceof Query.Select select) {
                all.addAll(select.settings());
            } else if (node instanceof DictionaryClauses dictionary) {
                ofDictionary(dictionary).forEach(all::add);
            }
        });
        return all.stream().filter(setting -> setting.value() != null);
    }

    private static Stream<Setting> ofDictionary(DictionaryClauses dictionary) {
        DictionaryClauses.Clause source = dictionary.source();
        if (!source.name().equalsIgnoreCase("CLICKHOUSE")) {
            // The format of a file or a URL obeys the dictionary's time zone.
            return dictionary.settings().stream().filter(setting -> !setting.name().equals(ZONE));
        }
        return Stream.concat(dictionary.settings().stream(), queriesOf(source)
                .flatMap(parsed -> Stream.concat(of(parsed.statement()), parsed.settings().stream())));
    }

    /** The queries that the source of a dictionary has as text. */
    public static Stream<ParsedStatement> queriesOf(DictionaryClauses.Clause source) {
        return Stream
                .of(source.option("QUERY").map(text -> text.replace("{condition}", "1")),
                        source.option("INVALIDATE_QUERY"), source.option("WHERE").map("SELECT "::concat))
                .flatMap(Optional::stream)
                .flatMap(InnerSettings::parsed);
    }

    private static Stream<ParsedStatement> parsed(String query) {
        try {
            return Stream.of(SqlParser.parse(query));
        } catch (UserException _) {
            return Stream.empty(); // the check of the dictionary reports the syntax error, with the name of the option
        }
    }

    /**
     * The settings that are sure to hold whenever the queries in a statement run. A stored query has none, as it runs in other
     * statements. But a refresh is a statement of its own, with the settings of its view's outermost SELECT.
     *
     * @param own those with which the statement itself runs
     */
    public static SettingValues ofRun(Statement statement, SettingValues own) {
        return switch (statement) {
            case DdlStatement.CreateMaterializedView view when view.refresh() != null -> outermost(view.query());
            // The text does not tell whether the view is refreshable. The check of the altered view does.
            case DdlStatement.AlterTable alter -> alter.actions()
                    .stream()
                    .flatMap(action -> action instanceof AlterAction.ModifyQuery(Query query)
                            ? Stream.of(outermost(query))
                            : Stream.empty())
                    .reduce(SettingValues.DEFAULTS, SettingValues::with);
            case DdlStatement.CreateTable create when create.as() instanceof DdlStatement.CreateSource.OfQuery -> own;
            case DdlStatement _ -> SettingValues.DEFAULTS;
            case Statement.Explain(var _, var _, Statement.SelectStatement(Query query)) ->
                own.with(outermost(query instanceof Query.Union union ? union.members().getLast() : query));
            default -> own;
        };
    }

    private static SettingValues outermost(Query query) {
        return query instanceof Query.Select select ? SettingValues.ofLenient(select.settings())
                : SettingValues.DEFAULTS;
    }

    /**
     * Checks a setting of new text. An unknown name passes.
     *
     * @param ofStatement see {@link #ofRun}
     * @throws UserException NOT_IMPLEMENTED (48) if it would be ignored; the type's own codes for a malformed value
     */
    public static void check(Setting setting, SettingValues ofStatement) {
        if (setting.name().equals(QuerySettings.PROFILE.name())) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "The setting profile is not supported in a subquery or a"
                    + " view. Write the profile's settings there, or name the profile for the whole statement");
        }
        if (!KnownSettings.get().isKnown(setting.name())) {
            return;
        }
        String value = KnownSettings.get().check(setting.name(), Settings.text(setting));
        if (setting.name().equals(ZONE) && !value.equals(ofStatement.text(FormatSetting.SESSION_TIMEZONE))) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "Setting " + ZONE + " = '" + value
                    + "' is not supported in a subquery or a view. Set it for the whole statement, or give the time"
                    + " zone to the functions and types that need it");
        }
    }

    /** The names of the settings that a stored definition has and that are not obeyed, unknown names among them. */
    public static List<String> ignoredIn(DdlStatement definition) {
        SettingValues ofStatement = ofRun(definition, SettingValues.DEFAULTS);
        return of(definition).filter(setting -> !isObeyed(setting, ofStatement))
                .map(Setting::name)
                .distinct()
                .toList();
    }

    private static boolean isObeyed(Setting setting, SettingValues ofStatement) {
        try {
            check(setting, ofStatement);
            return KnownSettings.get().isKnown(setting.name());
        } catch (UserException _) {
            return false;
        }
    }
}
