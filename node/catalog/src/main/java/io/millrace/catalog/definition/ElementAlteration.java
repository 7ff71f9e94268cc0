package io.millrace.catalog.definition;

import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DdlStatement.ConstraintDefinition;
import io.millrace.sql.syntax.DdlStatement.IndexDefinition;
import io.millrace.sql.syntax.DdlStatement.ProjectionDefinition;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Adds and drops indexes, constraints and projections, with the checks that need no types. Pure. */
final class ElementAlteration {

    private ElementAlteration() {}

    static void check(DdlStatement.CreateTable table, DdlStatement.Engine engine, TableKind kind) {
        Set<String> names = new HashSet<>();
        for (IndexDefinition index : table.definition().indexes()) {
            if (!kind.has(TableKind.Feature.PARTS)) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Table " + table.name() + " cannot have an INDEX: "
                        + engine.name() + " is not of the MergeTree family");
            }
            if (!names.add(index.name())) {
                throw new UserException(ErrorCode.ILLEGAL_INDEX,
                        "Table " + table.name() + " has two indexes named " + index.name());
            }
        }
        names.clear();
        for (ProjectionDefinition projection : table.definition().projections()) {
            if (!kind.has(TableKind.Feature.PARTS)) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Table " + table.name() + " cannot have a PROJECTION: "
                        + engine.name() + " is not of the MergeTree family");
            }
            if (!names.add(projection.name())) {
                throw new UserException(ErrorCode.ILLEGAL_PROJECTION,
                        "Table " + table.name() + " has two projections named " + projection.name());
            }
        }
        if (kind.has(TableKind.Feature.STREAM) && !table.definition().constraints().isEmpty()) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "CONSTRAINT is not supported in Kafka table "
                    + table.name() + ": filter messages with WHERE in its view");
        }
    }

    static TableEntry apply(TableEntry table, AlterAction.OfElement action) {
        if (!table.kind().has(TableKind.Feature.PARTS)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "Indexes, constraints and projections can be altered only in the MergeTree family; " + table.name()
                            + " is "
                            + table.engineName());
        }
        DdlStatement.TableElements old = table.elements();
        Named<IndexDefinition> indexes = new Named<>(table.name(), "index", new ArrayList<>(old.indexes()),
                IndexDefinition::name);
        Named<ConstraintDefinition> constraints = new Named<>(table.name(), "constraint",
                new ArrayList<>(old.constraints()), ConstraintDefinition::name);
        Named<ProjectionDefinition> projections = new Named<>(table.name(), "projection",
                new ArrayList<>(old.projections()), ProjectionDefinition::name, ErrorCode.ILLEGAL_PROJECTION,
                ErrorCode.NO_SUCH_PROJECTION_IN_TABLE);
        switch (action) {
            case AlterAction.AddIndex add -> indexes.add(add.index(), add.ifNotExists(), add.place());
            case AlterAction.DropIndex drop -> indexes.drop(drop.name(), drop.ifExists());
            case AlterAction.AddConstraint add -> constraints.add(add.constraint(), add.ifNotExists(), null);
            case AlterAction.DropConstraint drop -> constraints.drop(drop.name(), drop.ifExists());
            case AlterAction.AddProjection add -> projections.add(add.projection(), add.ifNotExists(), add.place());
            case AlterAction.DropProjection drop -> projections.drop(drop.name(), drop.ifExists());
            case AlterAction.Rewrite _ ->
                throw new UserException(ErrorCode.NOT_IMPLEMENTED, "A change of parts cannot be run from the DDL log");
        }
        DdlStatement.TableElements changed = new DdlStatement.TableElements(old.columns(), indexes.elements(),
                constraints.elements(), projections.elements());
        return changed.equals(old) ? table : TableEdits.withElements(table, changed);
    }

    /** A list that is being edited. */
    private record Named<T>(QualifiedName table, String kind, List<T> elements, Function<T, String> nameOf,
            ErrorCode ifPresent, ErrorCode ifAbsent) {

        Named(QualifiedName table, String kind, List<T> elements, Function<T, String> nameOf) {
            this(table, kind, elements, nameOf, ErrorCode.ILLEGAL_COLUMN, ErrorCode.BAD_ARGUMENTS);
        }

        void add(T element, boolean ifNotExists, AlterAction.@Nullable Place place) {
            if (find(nameOf.apply(element)) < 0) {
                int position = switch (place) {
                    case null -> elements.size();
                    case AlterAction.Place.First _ -> 0;
                    case AlterAction.Place.After(String other) -> require(other) + 1;
                };
                elements.add(position, element);
            } else if (!ifNotExists) {
                throw new UserException(ifPresent,
                        "Table " + table + " already has " + kind + " " + nameOf.apply(element));
            }
        }

        void drop(String name, boolean ifExists) {
            if (!ifExists || find(name) >= 0) {
                elements.remove(require(name));
            }
        }

        private int find(String name) {
            return elements.stream().map(nameOf).toList().indexOf(name);
        }

        private int require(String name) {
            int position = find(name);
            if (position < 0) {
                throw new UserException(ifAbsent, "Table " + table + " has no " + kind + " " + name);
            }
            return position;
        }
    }
}
