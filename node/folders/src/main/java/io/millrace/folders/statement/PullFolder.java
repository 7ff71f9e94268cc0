package io.millrace.folders.statement;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.KafkaKeyTables;
import io.millrace.catalog.definition.StandInNames;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.system.SystemTables;
import io.millrace.folders.applied.Applied;
import io.millrace.folders.applied.AppliedTable;
import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.ObjectName;
import io.millrace.folders.plan.AuthorRights;
import io.millrace.folders.plan.MirrorObjects;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs SYSTEM PULL FOLDER, which answers the statements that would make a folder of one database, or of all that the user may see. Thread-safe. */
public record PullFolder(FolderNode node) implements StatementTask<Statement.SystemCommand> {

    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        Catalog catalog = node.newestCatalog(call.context());
        AuthorRights rights = new AuthorRights(call.context().principal());
        Optional<String> only = Optional.ofNullable(command.target()).map(QualifiedName::name);
        only.ifPresent(name -> {
            rights.require(ObjectName.of(ObjectName.Kind.DATABASE, name));
            catalog.requireDatabase(name);
        });
        Predicate<String> isChosen = name -> only.map(name::equals)
                .orElse(!name.equals(SystemTables.DATABASE) && !name.equals(AppliedTable.NAME.database()));
        Set<ObjectName> ofMirrors = MirrorObjects.in(catalog);
        Stream<ObjectName> databases = catalog.databases()
                .keySet()
                .stream()
                .filter(name -> isChosen.test(name) && !name.equals(Catalog.DEFAULT_DATABASE))
                .map(name -> ObjectName.of(ObjectName.Kind.DATABASE, name));
        // A view has the bodies of the functions that it calls, so one database needs none of them.
        Stream<ObjectName> functions = catalog.functions()
                .byName()
                .keySet()
                .stream()
                .filter(_ -> only.isEmpty())
                .map(name -> ObjectName.of(ObjectName.Kind.FUNCTION, name));
        Stream<ObjectName> tables = catalog.outerTables()
                .filter(table -> isChosen.test(table.database()) && !KafkaKeyTables.isKeyTable(table.name())
                        && StandInNames.replacedBy(table.name()).isEmpty())
                .filter(table -> !(ofMirrors.contains(ObjectName.table(table.name()))
                        && Definition.listingOf(table.database(), catalog).isPresent()))
                .map(table -> ObjectName.table(table.name()));
        Set<ObjectName> objects = Stream.of(databases, functions, tables)
                .flatMap(each -> each)
                .filter(rights::sees)
                .collect(Collectors.toCollection(LinkedHashSet::new));
        Map<ObjectName, Applied> stored = node.applied().read();
        String folder = nameFor(objects, stored, only.orElse("all"));
        // A plan would drop the other objects of that folder if the files lacked them.
        stored.keySet()
                .stream()
                .filter(object -> Objects.requireNonNull(stored.get(object)).folder().equals(folder)
                        && rights.sees(object)
                        && Definition.of(object, catalog).isPresent())
                .sorted(Comparator.comparing(ObjectName::toString))
                .forEach(objects::add);
        return call.texts(List.of("folder", "kind", "database", "name", "statement"), objects.stream()
                .map(object -> List.of(folder, object.kind().name().toLowerCase(Locale.ROOT),
                        Objects.requireNonNullElse(object.name().database(), ""),
                        object.name().name(), textOf(Definition.of(object, catalog).orElseThrow())))
                .toList());
    }

    /** Returns the name of the one folder that has made these objects, or else a name that no folder has. */
    private static String nameFor(Set<ObjectName> objects, Map<ObjectName, Applied> stored, String usual) {
        List<String> owners = objects.stream()
                .map(stored::get)
                .filter(Objects::nonNull)
                .map(Applied::folder)
                .distinct()
                .toList();
        Set<String> taken = stored.values().stream().map(Applied::folder).collect(Collectors.toSet());
        return owners.size() == 1 ? owners.getFirst()
                : IntStream.iterate(1, n -> n + 1)
                        .mapToObj(n -> n == 1 ? usual : usual + "-" + n)
                        .filter(name -> !taken.contains(name))
                        .findFirst()
                        .orElseThrow();
    }

    /** In a file, a column that a Kafka table has added is an ordinary one. And an incremental view needs no columns and no engine. */
    private static String textOf(Definition definition) {
        DdlStatement statement = definition.withoutSecrets().statement();
        if (statement instanceof DdlStatement.CreateTableOrView create) {
            boolean isIncremental = create instanceof DdlStatement.CreateMaterializedView view && view.refresh() != null
                    && view.refresh().isIncremental();
            List<DdlStatement.ColumnDefinition> columns = create.definition()
                    .columns()
                    .stream()
                    .filter(column -> !isIncremental || column.comment() != null || !column.codecs().isEmpty())
                    .map(c -> !definition.hasAdded(c.name()) ? c
                            : new DdlStatement.ColumnDefinition(c.name(), c.type(), c.nullable(), c.defaultKind(),
                                    c.defaultExpression(), null, c.codecs(), c.ttl()))
                    .toList();
            statement = create.with(create.name(), create.definition().withColumns(columns),
                    isIncremental ? create.storage().withEngine(null) : create.storage(),
                    create.comment());
        }
        return SqlText.format(statement).replaceAll("\\$(?=\\{\\w+})", "\\$\\$") + ";\n";
    }
}
