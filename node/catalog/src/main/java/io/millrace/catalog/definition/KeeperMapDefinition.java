package io.millrace.catalog.definition;

import io.millrace.coordination.keyvalue.ZnodeMap;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Setting;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * What {@code KeeperMap(path[, keys_limit]) PRIMARY KEY key} means. Pure.
 *
 * @param mapId names the znodes: the UUID of the first table with this path. A path that is used again after its tables were dropped gets
 *        new znodes, so a node that applies the DROP late cannot delete newer rows
 */
public record KeeperMapDefinition(String path, UUID mapId, String key, int maxKeys, Schema schema) {
    /** A hidden setting of a table that shares the map of an older one. */
    public static final String MAP_ID = "_map_id";

    /** @throws UserException what is wrong with the engine clause */
    public static KeeperMapDefinition of(TableEntry table) {
        EngineClause clause = new EngineClause(table);
        clause.requireArguments(1, 2, "the arguments (root_path [, keys_limit])");
        clause.checkSettings(Set.of(MAP_ID), Map.of());
        if (clause.text(0).isEmpty()) {
            throw clause.error(ErrorCode.BAD_ARGUMENTS, "The path is empty");
        }
        return new KeeperMapDefinition(clause.text(0).replaceAll("^/|/$", ""),
                clause.setting(MAP_ID).map(UUID::fromString).orElse(table.uuid()),
                clause.singleKey(),
                clause.number(1) == 0 ? ZnodeMap.MAX_KEYS : Math.clamp(clause.number(1), 1, ZnodeMap.MAX_KEYS),
                new Schema(clause.storedColumns()
                        .stream()
                        .map(column -> new Field(column.name(), column.type()))
                        .toList()));
    }

    /** Of all KeeperMap tables, detached ones too. */
    public static Stream<KeeperMapDefinition> allOf(Catalog catalog) {
        return catalog.tables().filter(table -> table.kind() == TableKind.KEEPER_MAP).map(KeeperMapDefinition::of);
    }

    /** Points a new KeeperMap table to the map that its path has in the catalog. Other tables stay as they are. */
    static TableEntry linked(TableEntry created, Catalog catalog) {
        if (created.kind() != TableKind.KEEPER_MAP) {
            return created;
        }
        TableEntry table = withMapId(created, Optional.empty()); // CREATE TABLE … AS copies settings
        KeeperMapDefinition own = of(table);
        Optional<KeeperMapDefinition> shared = allOf(catalog).filter(other -> other.path.equals(own.path)).findFirst();
        if (shared.filter(other -> !other.schema.equals(own.schema) || !other.key.equals(own.key)).isPresent()) {
            throw new EngineClause(table).error(ErrorCode.BAD_ARGUMENTS,
                    "Path /" + own.path + " is used by a table with other columns or another key");
        }
        return withMapId(table, shared.map(KeeperMapDefinition::mapId));
    }

    private static TableEntry withMapId(TableEntry table, Optional<UUID> id) {
        DdlStatement.Storage s = table.storage();
        List<Setting> settings = Stream.concat(s.settings().stream().filter(setting -> !setting.name().equals(MAP_ID)),
                id.map(value -> new Setting(MAP_ID, new Literal.StringLiteral(value.toString()))).stream()).toList();
        return new EngineClause(table).replaced(s.withSettings(settings), table.kind(), table.columns());
    }
}
