package io.millrace.folders.plan;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.KafkaKeyTables;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.folders.applied.Applied;
import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.ObjectName;
import io.millrace.folders.definition.Property;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The steps that drop what a folder has made, and no longer declares. */
record Removals(PlanDraft draft, Set<ObjectName> objects) {
    private static final String REASON = "The folder has made it, and no longer declares it.";

    /** Returns a property of an object that somebody else has given it, and that would go with it. */
    static Optional<Property> driftOf(Definition actual, Applied applied, boolean isOfMirror) {
        return actual.withoutSecrets()
                .properties()
                .entrySet()
                .stream()
                .filter(each -> !applied.isOwn(each.getKey(), each.getValue()))
                .map(Map.Entry::getKey)
                .filter(property -> !Differences.isOfNode(property, actual) && !property.equals(Differences.PAUSE)
                        && !property.is(Property.Kind.DEFINER)
                        && !(isOfMirror && ObjectComparison.isMaintainedByMirror(property)))
                .findFirst();
    }

    /** Returns the objects of which the test holds, those that use others first. */
    List<ObjectName> ordered(Predicate<ObjectName> test) {
        return objects.stream()
                .filter(test)
                .sorted(Comparator.comparing(ObjectName::kind)
                        .reversed()
                        .thenComparing(object -> object.name().toString()))
                .toList();
    }

    void drop(ObjectName object) {
        String name = object.name().name();
        switch (object.kind()) {
            case TABLE -> dropTable(object);
            case DATABASE -> dropDatabase(object);
            case FUNCTION -> draft.take(
                    Step.of(object, new DdlStatement.DropFunction(false, name, null), REASON).dropping("No rows."));
            case COLLECTION ->
                draft.take(Step.of(object, new DdlStatement.DropNamedCollection(false, name, null), REASON)
                        .dropping("Its values."));
        }
    }

    private void dropTable(ObjectName object) {
        TableEntry table = object.entryIn(draft.catalog()).orElseThrow();
        requireUnused(table.name()::equals, object);
        Step step = Step.of(object, new DdlStatement.Drop(table.kind().isView() ? Statement.EntityKind.VIEW
                : table.kind() == TableKind.DICTIONARY ? Statement.EntityKind.DICTIONARY : Statement.EntityKind.TABLE,
                false, false, List.of(table.name()), null, false), REASON);
        boolean hasRows = TableSteps.hasRows(draft.definitionOf(object)) && table.kind() != TableKind.ICEBERG
                && table.kind() != TableKind.REDIS;
        draft.take(hasRows ? step.dropping("All its rows.").over(table.innerTable().orElse(table.name()))
                : step.dropping("No rows."));
    }

    /** A database goes only with the tables that its mirrors have made. */
    private void dropDatabase(ObjectName object) {
        Catalog catalog = draft.catalog();
        String database = object.name().name();
        boolean isMirrored = Definition.listingOf(database, catalog).isPresent();
        Set<QualifiedName> ofMirrors = MirrorObjects.in(catalog)
                .stream()
                .map(ObjectName::name)
                .collect(Collectors.toSet());
        catalog.requireDatabase(database)
                .tables()
                .values()
                .stream()
                .filter(table -> !KafkaKeyTables.isKeyTable(table.name()) && !table.name().isInnerTable()
                        && !(isMirrored && ofMirrors.contains(table.name())))
                .findFirst()
                .ifPresent(table -> {
                    throw new UserException(ErrorCode.DATABASE_NOT_EMPTY,
                            "The files no longer declare " + object + ", but it still has "
                                    + draft.rights().nameOf(table)
                                    + ". Declare the database again, or drop that first");
                });
        Predicate<QualifiedName> isInside = name -> database.equals(name.database());
        requireUnused(isInside, object);
        draft.take(Step
                .of(object,
                        new DdlStatement.Drop(Statement.EntityKind.DATABASE, false, false, List.of(object.name()), null,
                                false),
                        REASON)
                .dropping(isMirrored ? "All its mirrors, with their rows." : "No rows."));
    }

    /** The cluster would allow the drop, and the other's inserts or queries would fail from then on. */
    private void requireUnused(Predicate<QualifiedName> isDropped, ObjectName object) {
        draft.catalog()
                .tables()
                .filter(user -> !isDropped.test(user.name()) && (user.passesTo().filter(isDropped).isPresent()
                        || (user.kind().isView() && SyntaxTrees.any(user.create(),
                                node -> node instanceof QualifiedName name && isDropped.test(name)))))
                .findFirst()
                .ifPresent(user -> {
                    throw new UserException(ErrorCode.HAVE_DEPENDENT_OBJECTS,
                            "The files no longer declare " + object + ", but "
                                    + draft.rights().nameOf(user)
                                    + " uses it. Declare it again, or drop that first");
                });
    }
}
