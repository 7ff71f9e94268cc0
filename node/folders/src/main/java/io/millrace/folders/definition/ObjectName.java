package io.millrace.folders.definition;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;
import java.util.Optional;

/** Names something that a folder can declare. Views and dictionaries share their names with tables, and count as such. */
public record ObjectName(Kind kind, QualifiedName name) {

    /** In an order in which they can be created. */
    public enum Kind {
        COLLECTION, DATABASE, FUNCTION, TABLE
    }

    public static ObjectName table(QualifiedName name) {
        return new ObjectName(Kind.TABLE, name);
    }

    public static ObjectName of(Kind kind, String name) {
        return new ObjectName(kind, QualifiedName.of(name));
    }

    /** Returns what a statement creates, or empty if it is no CREATE of an object. */
    public static Optional<ObjectName> createdBy(Statement statement, String database) {
        return Optional.ofNullable(switch (statement) {
            case DdlStatement.CreateTableOrView s -> table(s.name().inDatabase(database));
            case DdlStatement.CreateDatabase s -> of(Kind.DATABASE, s.name());
            case DdlStatement.CreateFunction s -> of(Kind.FUNCTION, s.name());
            case DdlStatement.CreateNamedCollection s -> of(Kind.COLLECTION, s.name());
            default -> null;
        });
    }

    /** Returns the table or view of this name, also a detached one. */
    public Optional<TableEntry> entryIn(Catalog catalog) {
        return kind == Kind.TABLE ? catalog.entry(name) : Optional.empty();
    }

    @Override
    public String toString() {
        return switch (kind) {
            case COLLECTION -> "named collection " + name;
            case DATABASE -> "database " + name;
            case FUNCTION -> "function " + name;
            case TABLE -> name.toString();
        };
    }
}
