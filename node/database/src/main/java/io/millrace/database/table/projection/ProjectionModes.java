package io.millrace.database.table.projection;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableSetting;
import io.millrace.storage.part.IndexDirectory;
import io.millrace.storage.part.ProjectionRecipe;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;

/**
 * What the settings of a table say about its projections. They count only in a table that has some. Immutable.
 *
 * @param combinesRows whether its merges do
 */
public record ProjectionModes(TableEntry table, boolean combinesRows) {

    private static final TableSetting OF_MERGES = TableSetting.DEDUPLICATE_MERGE_PROJECTION_MODE;
    private static final TableSetting OF_DELETES = TableSetting.LIGHTWEIGHT_MUTATION_PROJECTION_MODE;

    /** @throws UserException if the table may not have its projections */
    public void check() {
        int count = table.elements().projections().size();
        if (count == 0) {
            return;
        }
        requireOneOf(OF_MERGES, List.of("throw", "drop", "rebuild", "ignore"));
        requireOneOf(OF_DELETES, List.of("throw", "drop", "rebuild"));
        long most = Math.min((long) TableSetting.MAX_PROJECTIONS.numberIn(table),
                (IndexDirectory.MAX_INDEXES - table.elements().indexes().size()) / IndexDirectory.IDS_OF_A_PROJECTION);
        if (count > most) {
            throw new UserException(ErrorCode.LIMIT_EXCEEDED,
                    "Table " + table.name() + " has " + count + " projections, maximum: " + most
                            + " (see max_projections)");
        }
        if (combinesRows) {
            requireAllowed(table, OF_MERGES, "The engine " + table.engineName());
        }
    }

    private void requireOneOf(TableSetting setting, List<String> values) {
        if (!values.contains(setting.textIn(table))) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Setting " + setting.settingName() + " must be one of " + values + ", not '" + setting.textIn(table)
                            + "'");
        }
    }

    /** @throws UserException SUPPORT_IS_DISABLED (344) */
    public static void checkDeduplicate(TableEntry table) {
        requireAllowed(table, OF_MERGES, "OPTIMIZE with DEDUPLICATE");
    }

    /** @throws UserException SUPPORT_IS_DISABLED (344) */
    public static void checkLightweightDelete(TableEntry table) {
        requireAllowed(table, OF_DELETES, "DELETE FROM");
    }

    private static void requireAllowed(TableEntry table, TableSetting setting, String what) {
        if (!table.elements().projections().isEmpty() && setting.textIn(table).equals("throw")) {
            throw new UserException(ErrorCode.SUPPORT_IS_DISABLED,
                    what + " is not allowed with the projections of table "
                            + table.name() + ". Set the table's " + setting.settingName() + " to 'rebuild' or 'drop'");
        }
    }

    boolean buildsOn(ProjectionRecipe.Occasion occasion) {
        return switch (occasion) {
            case INSERT -> TableSetting.MATERIALIZE_PROJECTIONS_ON_INSERT.isOnIn(table);
            case MERGE -> !combinesRows || !OF_MERGES.textIn(table).equals("drop");
            case LIGHTWEIGHT_DELETE -> !OF_DELETES.textIn(table).equals("drop");
        };
    }
}
