package io.millrace.catalog.definition;

import io.millrace.catalog.definition.CatalogStep.Effect;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/** Gives tables other names without moving their logs. Pure. */
public final class TableNames {
    private TableNames() {}

    /** The name of the hidden table of a materialized view. */
    public static QualifiedName inner(QualifiedName view, UUID viewUuid) {
        return TableEntries.innerName(Objects.requireNonNull(view.database()), viewUuid);
    }

    static CatalogStep exchange(Catalog catalog, DdlStatement.Exchange s) {
        TableEntry left = TableEntries.renamed(withFixedPath(catalog.require(s.left())), s.right());
        TableEntry right = TableEntries.renamed(withFixedPath(catalog.require(s.right())), s.left());
        return s.left().equals(s.right()) ? new CatalogStep(catalog, List.of())
                : new CatalogStep(catalog.with(left).with(right),
                        List.of(new Effect.Renamed(s.left(), left), new Effect.Renamed(s.right(), right)));
    }

    /** The catalog in which no table of the statement has a ZooKeeper path that depends on its name. */
    public static Catalog withFixedPaths(Catalog catalog, DdlStatement.Rename s) {
        Catalog next = catalog;
        for (DdlStatement.RenamePair pair : s.pairs()) {
            next = catalog.attached(pair.from()).map(TableNames::withFixedPath).map(next::with).orElse(next);
        }
        return next;
    }

    private static TableEntry withFixedPath(TableEntry table) {
        DdlStatement.Storage old = table.storage();
        DdlStatement.Engine engine = old.engine();
        if (engine == null || table.kind() != TableKind.MERGE_TREE) {
            return table;
        }
        List<Expression> fixed = engine.argumentList()
                .stream()
                .map(argument -> argument instanceof Literal.StringLiteral text
                        ? SqlParser.parseExpression(SqlText.string(text.value()
                                .replace("{database}", table.database())
                                .replace("{table}", table.name().name())))
                        : argument)
                .toList();
        return fixed.equals(engine.argumentList()) ? table
                : TableEdits.withStorage(table, old.withEngine(new DdlStatement.Engine(engine.name(), fixed)));
    }
}
