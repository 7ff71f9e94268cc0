package io.millrace.database.statement.need;

import io.millrace.catalog.definition.DroppedTable;
import io.millrace.catalog.definition.EngineArguments;
import io.millrace.catalog.definition.EngineName;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.database.table.kafka.GroupSetting;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Two tables with one ZooKeeper path have the same rows, and two with one consumer group take each other's messages. So a table may share
 * the path or group of another only if its author could do as much with that one.
 */
final class SharedPlaces {
    private static final Pattern MACRO = Pattern.compile("\\{\\w+}");

    private SharedPlaces() {}

    /** @param text has those macros left that differ from node to node */
    private record Place(TableKind kind, String text) {
        boolean meets(Place other, RequestScope scope) {
            return kind == other.kind && (covers(other.here(scope)) || other.covers(here(scope)));
        }

        private String here(RequestScope scope) {
            return MACRO.matcher(text)
                    .replaceAll(macro -> Matcher.quoteReplacement(
                            scope.context()
                                    .macro(macro.group().substring(1, macro.group().length() - 1))
                                    .orElse(macro.group())));
        }

        /** Whether this place, as expanded on some node, covers the other. A table owns everything below its path. */
        private boolean covers(String expanded) {
            String pattern = Stream.of(MACRO.split(text, -1)).map(Pattern::quote).collect(Collectors.joining("[^/]+"));
            return expanded.matches(kind == TableKind.MERGE_TREE ? pattern + "(?s:/.*)?" : pattern);
        }
    }

    static void check(QualifiedName name, @Nullable UUID uuid, DdlStatement.Storage storage, RequestScope scope) {
        placeOf(name, uuid, storage, scope).ifPresent(place -> check(place, name, scope));
        // A dropped table is displaced by a new one with its UUID, and UNDROP then cannot restore it.
        if (scope.catalog()
                .dropped()
                .stream()
                .map(DroppedTable::table)
                .anyMatch(gone -> gone.uuid().equals(uuid) && !gone.name().equals(name)
                        && !scope.may(gone.name(), Privilege.DROP_TABLE))) {
            throw scope.principal().denial("DROP TABLE ON the dropped table that has the same UUID");
        }
    }

    /** A macro in the consumer group may mean another's group under the new name. */
    static void checkMove(QualifiedName before, TableEntry renamed, RequestScope scope) {
        placeOf(renamed, scope)
                .filter(place -> !placeOf(before, renamed.uuid(), renamed.storage(), scope).equals(Optional.of(place)))
                .ifPresent(place -> check(place, before, scope));
    }

    /** The tables that use a collection may get their group from it. */
    static void checkCollection(DdlStatement.AlterNamedCollection alter, RequestScope scope) {
        alter.set()
                .stream()
                .filter(entry -> entry.key().equals(GroupSetting.SETTING))
                .forEach(group -> scope.catalog()
                        .usersOf(alter.name())
                        .forEach(table -> checkGroup(table, new Setting(GroupSetting.SETTING, group.value()), scope)));
    }

    /** @param group without a value if it is reset */
    static void checkGroup(TableEntry table, Setting group, RequestScope scope) {
        check(table.name(), table.uuid(),
                new DdlStatement.Storage(table.storage().engine(), null, null, null, null, List.of(), List.of(group)),
                scope);
    }

    private static void check(Place place, QualifiedName own, RequestScope scope) {
        scope.catalog()
                .storedTables()
                .filter(other -> other.kind() == place.kind() && !other.name().equals(own))
                .filter(other -> !mayShare(other, scope))
                .filter(other -> placeOf(other, scope).filter(theirs -> theirs.meets(place, scope)).isPresent())
                .findAny()
                .ifPresent(other -> {
                    boolean isGroup = place.kind() == TableKind.KAFKA;
                    throw scope.principal()
                            .denial((isGroup ? "SYSTEM SEEK CONSUMERS" : "SELECT, INSERT, DROP TABLE") + " ON "
                                    + (scope.may(other.name(), Privilege.SHOW_TABLES)
                                            ? scope.target(other.name()).text()
                                            : "another table")
                                    + (isGroup ? ", which has the same consumer group"
                                            : ", which has the same path, and to see all its rows"));
                });
    }

    private static boolean mayShare(TableEntry other, RequestScope scope) {
        QualifiedName name = other.name();
        return other.kind() == TableKind.KAFKA
                ? scope.may(name, Privilege.SYSTEM_SEEK_CONSUMERS) || scope.may(name, Privilege.DROP_TABLE)
                : scope.may(name, Privilege.INSERT) && scope.may(name, Privilege.DROP_TABLE)
                        && scope.principal().seesWhole(other.database(), name.name());
    }

    private static Optional<Place> placeOf(TableEntry table, RequestScope scope) {
        return placeOf(table.name(), table.uuid(), table.storage(), scope);
    }

    /** Empty also where a new UUID makes it unique. */
    private static Optional<Place> placeOf(QualifiedName name, @Nullable UUID uuid, DdlStatement.Storage storage,
            RequestScope scope) {
        DdlStatement.Engine engine = storage.engine();
        if (engine == null) {
            return Optional.empty();
        }
        TableKind kind = EngineName.find(engine.name()).map(EngineName::kind).orElse(TableKind.UNREADABLE);
        Optional<String> first = engine.argumentList().stream().findFirst().map(SharedPlaces::text);
        if (kind == TableKind.KEEPER_MAP) {
            return first.map(path -> new Place(kind, path.replaceAll("^/|/$", "")));
        }
        Optional<String> written = kind == TableKind.KAFKA
                ? Optional.of(GroupSetting.written(storage,
                        CollectionArguments.name(engine).map(each -> scope.collections().get().get(each))))
                : kind != TableKind.MERGE_TREE ? Optional.empty()
                        : EngineArguments.of(engine).replication().isEmpty() ? Optional.of("/tables/{uuid}/{shard}")
                                : first;
        return written.filter(text -> !text.isEmpty() && (uuid != null || !text.contains("{uuid}")))
                .map(text -> new Place(kind,
                        MACRO.matcher(text).replaceAll(macro -> Matcher.quoteReplacement(switch (macro.group()) {
                            case "{database}" -> scope.databaseOf(name);
                            case "{table}" -> name.name();
                            case "{uuid}" -> String.valueOf(uuid);
                            default -> macro.group();
                        }))));
    }

    private static String text(Expression value) {
        return value instanceof Literal || value instanceof Expression.Identifier ? Settings.text(value)
                : SqlText.format(value);
    }
}
