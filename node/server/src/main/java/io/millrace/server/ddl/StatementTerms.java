package io.millrace.server.ddl;

import io.millrace.server.catalog.Catalog;
import io.millrace.server.catalog.CatalogMachine;
import io.millrace.server.catalog.CatalogStep;
import io.millrace.server.catalog.TableEntry;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Map;

/**
 * What a logged statement means beyond its text: its attributes. Only statements of format level 4 have some. Pure.
 *
 * <pre>
 * expects      ALTER: the table and schema version that it was checked against
 * </pre>
 */
record StatementTerms(Map<String, String> attributes) {
    static final StatementTerms NONE = new StatementTerms(Map.of());
    private static final String EXPECTS = "expects";

    StatementTerms {
        attributes = Map.copyOf(attributes);
    }

    /** For a statement that was checked against this catalog. */
    static StatementTerms of(Catalog catalog, DdlStatement statement) {
        return statement instanceof DdlStatement.AlterTable alter
                ? new StatementTerms(Map.of(EXPECTS, version(catalog, alter)))
                : NONE;
    }

    /** @throws UserException when the statement cannot be, on every node alike */
    CatalogStep apply(Catalog catalog, DdlStatement statement) {
        String expected = attributes.get(EXPECTS);
        if (expected != null && statement instanceof DdlStatement.AlterTable alter
                && !expected.equals(version(catalog, alter))) {
            throw new UserException(ErrorCode.CANNOT_ASSIGN_ALTER, "Table " + alter.name()
                    + " was changed by another statement at the same time. Nothing was done; send this one again");
        }
        return CatalogMachine.apply(catalog, statement);
    }

    private static String version(Catalog catalog, DdlStatement.AlterTable alter) {
        TableEntry table = catalog.require(alter.name());
        return table.uuid() + "/" + table.schemaVersion();
    }
}
