package io.millrace.catalog.ddl;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.sql.syntax.DdlStatement;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What the author of a statement may not do.
 *
 * @param check        may refuse the step that the statement makes of a catalog, before any table is looked at
 * @param needsInPlace whether a completed statement must be logged directly after a catalog that it was checked against
 * @param alongside    gives more operations for the transaction, if it is logged in place. It is asked again for each try, and may throw to
 *                     refuse the statement
 */
public record DdlGuard(BiConsumer<Catalog, CatalogStep> check, Predicate<DdlStatement> needsInPlace,
        Supplier<List<ZnodeOp>> alongside) {
    public static final DdlGuard NONE = new DdlGuard((_, _) -> {}, _ -> false);

    public DdlGuard(BiConsumer<Catalog, CatalogStep> check, Predicate<DdlStatement> needsInPlace,
            List<ZnodeOp> alongside) {
        this(check, needsInPlace, () -> alongside);
    }

    public DdlGuard(BiConsumer<Catalog, CatalogStep> check, Predicate<DdlStatement> needsInPlace) {
        this(check, needsInPlace, List.of());
    }

    public DdlGuard and(DdlGuard further) {
        return new DdlGuard(check.andThen(further.check), needsInPlace.or(further.needsInPlace),
                () -> Stream.concat(alongside.get().stream(), further.alongside.get().stream()).toList());
    }
}
