package io.millrace.backup.plan;

import io.millrace.catalog.definition.EngineArguments;
import io.millrace.catalog.definition.EngineClause;
import io.millrace.catalog.definition.KeeperMapDefinition;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a definition has of its own in each cluster: its UUID, and its place in ZooKeeper. Pure. */
final class RestoredDefinitions {
    /** In front, so that the path keeps its macros, and no pattern of the old path matches it. */
    private static final String PATH_PREFIX = "/restored_";
    private static final Pattern PREFIXED = Pattern.compile("^" + PATH_PREFIX + "[0-9a-f]{8}(?=/)");
    private static final UUID NO_UUID = new UUID(0, 0);

    private RestoredDefinitions() {}

    /** Whether the two were made by the same statement, but for what {@link RestoredDefinitions this class} is about. */
    static boolean areSame(TableEntry one, TableEntry other, boolean ignoresSecrets) {
        UnaryOperator<String> compared = ignoresSecrets ? SecretText::hide : text -> text;
        return one.unread() == null && other.unread() == null
                && compared.apply(text(one)).equals(compared.apply(text(other)));
    }

    private static String text(TableEntry table) {
        TableEntry plain = withMap(withUuid(table, NO_UUID, false), Optional.empty());
        return SqlText
                .format(path(table).map(path -> withPath(plain, withoutPrefix(table, path))).orElse(plain).create());
    }

    /** @param startsEmpty a refreshable view waits for its next scheduled refresh */
    static TableEntry withUuid(TableEntry table, UUID uuid, boolean startsEmpty) {
        return with(table, switch (table.create()) {
            case DdlStatement.CreateTable s ->
                new DdlStatement.CreateTable(DdlStatement.CreateMode.CREATE, false, false,
                        s.name(), uuid, null, s.definition(), s.storage(), s.as(), s.comment());
            case DdlStatement.CreateView s ->
                new DdlStatement.CreateView(false, false, s.name(), uuid, null, s.definition(), s.query(), s.comment(),
                        s.security());
            case DdlStatement.CreateMaterializedView s ->
                new DdlStatement.CreateMaterializedView(false, false, s.name(), uuid, null, s.target(), s.definition(),
                        s.storage(), false, table.refresh().map(each -> each.withEmptyStart(startsEmpty)).orElse(null),
                        s.query(), s.comment(), s.security());
            default -> throw new IllegalStateException("not a table: " + table.name());
        });
    }

    /** As it is written; empty for a table that names none. */
    static Optional<String> path(TableEntry table) {
        return switch (table.kind()) {
            case MERGE_TREE ->
                EngineArguments.of(table.engine().orElseThrow()).replication().stream().findFirst().map(Settings::text);
            case KEEPER_MAP -> Optional.of(new EngineClause(table).text(0));
            default -> Optional.empty();
        };
    }

    /** @param mark makes the path differ from all others */
    static TableEntry withOtherPath(TableEntry table, UUID mark) {
        return withPath(table,
                PATH_PREFIX + mark.toString().substring(0, 8) + withoutPrefix(table, path(table).orElseThrow()));
    }

    private static String withoutPrefix(TableEntry table, String path) {
        boolean lacksSlash = table.kind() == TableKind.KEEPER_MAP && !path.startsWith("/");
        return lacksSlash ? "/" + path : PREFIXED.matcher(path).replaceFirst("");
    }

    private static TableEntry withPath(TableEntry table, String path) {
        DdlStatement.Engine engine = table.engine().orElseThrow();
        List<Expression> arguments = new ArrayList<>(engine.argumentList());
        arguments.set(0, new Literal.StringLiteral(path));
        return withStorage(table, new DdlStatement.Engine(engine.name(), arguments), table.storage().settings());
    }

    /** @param map of another KeeperMap table, whose rows this one shares; empty for its own */
    static TableEntry withMap(TableEntry table, Optional<UUID> map) {
        if (table.kind() != TableKind.KEEPER_MAP) {
            return table;
        }
        return withStorage(table, table.engine().orElseThrow(), Stream.concat(
                table.storage().settings().stream().filter(each -> !each.name().equals(KeeperMapDefinition.MAP_ID)),
                map.map(id -> new Setting(KeeperMapDefinition.MAP_ID, new Literal.StringLiteral(id.toString())))
                        .stream())
                .toList());
    }

    private static TableEntry withStorage(TableEntry table, DdlStatement.Engine engine, List<Setting> settings) {
        DdlStatement.CreateTable s = (DdlStatement.CreateTable) table.create();
        return with(table, s.with(s.definition(), s.storage().withEngine(engine).withSettings(settings)));
    }

    static TableEntry with(TableEntry table, DdlStatement create) {
        return new TableEntry(create, table.kind(), table.columns(), table.nextColumnId(), table.schemaVersion(),
                table.isDetached(), null);
    }
}
