package io.millrace.database.table.keyvalue;

import io.millrace.catalog.definition.KeeperMapDefinition;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.keyvalue.MapKey;
import io.millrace.coordination.keyvalue.ZnodeMap;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Encoded rows for a KeeperMap table. Immutable. */
public final class KeeperPut {
    private final String table;
    private final KeeperMapDefinition meaning;
    private final ZnodeMap map;
    private final Map<MapKey, byte[]> rows;

    KeeperPut(String table, KeeperMapDefinition meaning, ZnodeMap map, Map<MapKey, byte[]> rows) {
        this.table = table;
        this.meaning = meaning;
        this.map = map;
        this.rows = rows;
    }

    public String table() {
        return table;
    }

    public UUID mapId() {
        return meaning.mapId();
    }

    /** Both as one, since a transaction can plan only once for a map. */
    public KeeperPut followedBy(KeeperPut later) {
        Map<MapKey, byte[]> both = new LinkedHashMap<>(rows);
        both.putAll(later.rows);
        return new KeeperPut(table, meaning, map, both);
    }

    /**
     * The operations for a block commit.
     *
     * @param isStrict {@code keeper_map_strict_mode}
     */
    public List<ZnodeOp> plan(boolean isStrict) {
        return plan(rows.keySet(), isStrict);
    }

    /** Writes the rows when there is no block commit to join. */
    public void write(boolean isStrict) {
        try {
            KeeperRows.write(map, List.copyOf(rows.keySet()), keys -> plan(keys, isStrict));
        } catch (RetriableException | UnknownOutcomeException e) {
            // No second try: it could overwrite what others wrote after the first.
            throw new UserException(ErrorCode.UNKNOWN_STATUS_OF_INSERT,
                    "It is not known whether the rows were inserted into " + table + ". Cause: " + e.getMessage(), e);
        }
    }

    private List<ZnodeOp> plan(Collection<MapKey> keys, boolean isStrict) {
        Map<MapKey, byte[]> values = new LinkedHashMap<>(rows);
        values.keySet().retainAll(Set.copyOf(keys));
        return map.planPut(values, (overwritten, keyCount) -> {
            if (isStrict && !overwritten.isEmpty()) {
                throw new UserException(ErrorCode.KEEPER_EXCEPTION,
                        "Transaction failed (Node exists): table " + table + " already has "
                                + overwritten.size() + " of the inserted keys, and keeper_map_strict_mode is on");
            }
            if (keyCount > meaning.maxKeys() && overwritten.size() < values.size()) {
                throw tooManyKeys(table, meaning);
            }
        });
    }

    static UserException tooManyKeys(String table, KeeperMapDefinition meaning) {
        return new UserException(ErrorCode.LIMIT_EXCEEDED,
                "KeeperMap table " + table + " would exceed its limit of " + meaning.maxKeys() + " keys");
    }
}
