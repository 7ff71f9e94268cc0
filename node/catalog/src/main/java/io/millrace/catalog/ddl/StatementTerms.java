package io.millrace.catalog.ddl;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogMachine;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.DroppedTables;
import io.millrace.catalog.definition.FillingViews;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableNames;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Statement.EntityKind;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * What a logged statement means beyond its text: its attributes. Pure.
 *
 * <pre>
 * expects      ALTER: the table and schema version that it was checked against
 * keepUntilMs  DROP: the tables are kept for UNDROP
 * frees        DROP: deletes the kept tables with these UUIDs, and never a table that has one of the names now
 * fixesPaths   RENAME: {database} and {table} in ZooKeeper paths are replaced with the old names
 * fills        RENAME: the view with this UUID has its history, and takes the place of a view with the new name. Format level 8
 * </pre>
 */
record StatementTerms(Map<String, String> attributes) {
    static final StatementTerms NONE = new StatementTerms(Map.of());
    private static final String EXPECTS = "expects";
    private static final String KEEP_UNTIL = "keepUntilMs";
    private static final String FREES = "frees";
    private static final String FIXES_PATHS = "fixesPaths";
    private static final String FILLS = "fills";
    static final Duration KEEP_DROPPED = Duration.ofMinutes(8);

    StatementTerms {
        attributes = Map.copyOf(attributes);
    }

    /** For a statement that was checked against this catalog, and made that step. */
    static StatementTerms of(Catalog catalog, DdlStatement statement, CatalogStep step, Instant now) {
        return switch (statement) {
            case DdlStatement.AlterTable alter when !alter.actions().stream().allMatch(StatementTerms::fitsAnyOrder) ->
                new StatementTerms(Map.of(EXPECTS, version(catalog, alter)));
            case DdlStatement.Drop drop when !drop.sync() && !step.effects().isEmpty()
                    && drop.kind() != EntityKind.DATABASE && drop.kind() != EntityKind.DICTIONARY ->
                keepingUntil(now.plus(KEEP_DROPPED).toEpochMilli());
            case DdlStatement.Rename rename when !TableNames.withFixedPaths(catalog, rename).equals(catalog) ->
                new StatementTerms(Map.of(FIXES_PATHS, "1"));
            default -> NONE;
        };
    }

    /** Many clients may send these at once, and none has to try again. */
    private static boolean fitsAnyOrder(AlterAction action) {
        return action instanceof AlterAction.AddColumn || action instanceof AlterAction.CommentColumn;
    }

    /** @throws UserException when the statement is invalid, on every node alike */
    CatalogStep apply(Catalog catalog, DdlStatement statement) {
        String expected = attributes.get(EXPECTS);
        if (expected != null && statement instanceof DdlStatement.AlterTable alter
                && !expected.equals(version(catalog, alter))) {
            throw new UserException(ErrorCode.CANNOT_ASSIGN_ALTER, "Table " + alter.name()
                    + " was changed by another statement at the same time. Nothing was done; send this one again");
        }
        String freed = attributes.get(FREES);
        if (freed != null) {
            return DroppedTables.free(catalog, table -> freed.contains(table.uuid().toString()));
        }
        String filled = attributes.get(FILLS);
        if (filled != null && statement instanceof DdlStatement.Rename rename) {
            return FillingViews.finish(catalog, UUID.fromString(filled), rename.pairs().getFirst().to());
        }
        CatalogStep step = CatalogMachine
                .apply(attributes.containsKey(FIXES_PATHS) && statement instanceof DdlStatement.Rename rename
                        ? TableNames.withFixedPaths(catalog, rename)
                        : catalog, statement);
        String until = attributes.get(KEEP_UNTIL);
        return until == null ? step : DroppedTables.keep(step, Long.parseLong(until));
    }

    private static String version(Catalog catalog, DdlStatement.AlterTable alter) {
        TableEntry table = catalog.require(alter.name());
        return table.uuid() + "/" + table.schemaVersion();
    }

    static StatementTerms keepingUntil(long timeMs) {
        return new StatementTerms(Map.of(KEEP_UNTIL, Long.toString(timeMs)));
    }

    static StatementTerms filling(TableEntry view) {
        return new StatementTerms(Map.of(FILLS, view.uuid().toString()));
    }

    static StatementTerms freeing(List<TableEntry> dropped) {
        return new StatementTerms(
                Map.of(FREES, dropped.stream().map(table -> table.uuid().toString()).collect(Collectors.joining(","))));
    }
}
