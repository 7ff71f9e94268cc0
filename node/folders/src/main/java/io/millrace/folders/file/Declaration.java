package io.millrace.folders.file;

import io.millrace.catalog.definition.DictionaryUses;
import io.millrace.catalog.definition.TableArguments;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.folders.definition.ObjectName;
import io.millrace.sql.analysis.binding.DictionaryCalls;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.DictionaryClauses;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.values.error.UserException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One CREATE statement of a folder.
 *
 * @param statement as it is written, with the variables filled in
 * @param settings those that it has for its own run, and that are not stored
 */
public record Declaration(ObjectName object, DdlStatement statement, List<Setting> settings, Directives directives,
        StatementPlaces places) {

    public Declaration {
        settings = List.copyOf(settings);
    }

    public Declaration with(DdlStatement other) {
        return new Declaration(object, other, settings, directives, places);
    }

    public Mistake mistake(UserException error) {
        QualifiedName name = object.name();
        return new Mistake(
                places.of(error, Set.copyOf(List.of(name.name(), Objects.requireNonNullElse(name.database(), "")))),
                error);
    }

    /**
     * Returns the objects that the statement names, as far as its syntax tells. Some need not exist: a call may be that of a built-in
     * function, and a table's name that of a WITH.
     *
     * @param database for names without one
     */
    public Set<ObjectName> named(String database) {
        Set<ObjectName> named = new LinkedHashSet<>();
        Consumer<QualifiedName> table = name -> named.add(ObjectName.table(name.inDatabase(database)));
        Optional.ofNullable(object.name().database())
                .ifPresent(own -> named.add(ObjectName.of(ObjectName.Kind.DATABASE, own)));
        SyntaxTrees.nodes(TableArguments.qualify(statement, database)).forEach(node -> {
            switch (node) {
                case QualifiedName name -> table.accept(name);
                case DdlStatement.Storage storage -> TableArguments.destination(storage).ifPresent(table);
                case DdlStatement.Engine engine ->
                    CollectionArguments.name(engine)
                            .ifPresent(name -> named.add(ObjectName.of(ObjectName.Kind.COLLECTION, name)));
                case DictionaryClauses.Clause clause -> clause.option("TABLE")
                        .ifPresent(name -> table.accept(new QualifiedName(clause.option("DB").orElse(null), name)));
                case Expression.FunctionCall call when !call.name().isEmpty() -> {
                    named.add(ObjectName.of(ObjectName.Kind.FUNCTION, call.name()));
                    if (!call.arguments().isEmpty()
                            && (DictionaryCalls.isOne(call.name()) || call.name().startsWith("joinGet"))) {
                        DictionaryUses.lookedInto(call, database).ifPresent(table);
                    }
                }
                default -> {
                    // It names no object.
                }
            }
        });
        named.remove(object);
        return named;
    }
}
