package io.millrace.database.statement.define;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.StandInNames;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * CREATE OR REPLACE TABLE … AS SELECT, or CLONE AS. The new table is filled under another name, so the query can read the old one, and a failure
 * leaves the old one as it is. Used by one thread.
 */
public record TableReplacement(DdlStatement.CreateTable create) {
    /** Empty if no table is replaced, or if two tables could not have this definition at once. */
    static Optional<TableReplacement> of(DdlStatement statement, Catalog catalog, String database) {
        if (!(statement instanceof DdlStatement.CreateTable create)

                || create.mode() == DdlStatement.CreateMode.CREATE || create.ifNotExists() || create.uuid() != null) {
            return Optional.empty();
        }
        return catalog.attached(create.name().inDatabase(database))
                .filter(old -> !namesPlace(create.storage()) && old.unread() == null)
                .map(_ -> new TableReplacement(create));
    }

    /** Whether the engine names a place that a second table could not have too. */
    public static boolean namesPlace(DdlStatement.Storage storage) {
        return Stream.ofNullable(storage.engine())
                .flatMap(engine -> engine.argumentList().stream().limit(1))
                .anyMatch(first -> first instanceof Literal.StringLiteral path && !path.value().contains("{uuid}"));
    }

    /**
     * @param tidy drops the new table after a failure. The author needs no right for the other name
     * @param dropOld does the same for the replaced table, and refuses if its outbox has rows
     */
    void run(String database, UnaryOperator<DdlStatement> ddl, Consumer<DdlStatement> tidy,
            Consumer<DdlStatement> dropOld, Consumer<QualifiedName> fill) {
        QualifiedName name = create.name().inDatabase(database);
        QualifiedName scratch = StandInNames.of(name, UUID.randomUUID());
        var _ = ddl.apply(new DdlStatement.CreateTable(create.mode(), create.temporary(), false, scratch, null,
                create.cluster(), create.definition(), create.storage(), create.as(), create.comment()));
        dropOnFailure(scratch, tidy, () -> {
            fill.accept(scratch);
            var _ = ddl.apply(new DdlStatement.Exchange(scratch, name, null));
        });
        try {
            dropOld.accept(dropOf(scratch));
        } catch (UserException e) {
            throw e.code() != ErrorCode.TABLE_WAS_NOT_DROPPED ? e
                    : e.withDetail(". Table " + name + " is replaced all the same, and the former one has this other"
                            + " name until you drop it");
        }
    }

    /** Runs the work on a new table, and drops that table if the work fails. */
    static void dropOnFailure(QualifiedName table, Consumer<DdlStatement> tidy, Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            try {
                tidy.accept(dropOf(table));
            } catch (UserException also) {
                e.addSuppressed(also);
            }
            throw e;
        }
    }

    private static DdlStatement dropOf(QualifiedName table) {
        return new DdlStatement.Drop(DdlStatement.EntityKind.TABLE, false, true, List.of(table), null, true);
    }
}
