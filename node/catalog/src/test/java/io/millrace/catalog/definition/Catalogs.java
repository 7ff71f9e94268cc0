package io.millrace.catalog.definition;

import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.TypeName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Catalogs made of statements, with UUIDs that count from 1. */
public final class Catalogs {
    private Catalogs() {}

    public static DdlStatement parse(String statement) {
        return (DdlStatement) SqlParser.parse(statement).statement();
    }

    /** As a session in database {@code default} completes it; AS SELECT gives one column {@code x UInt8}, an expression UInt16. */
    static DdlStatement complete(Catalog catalog, String statement) {
        AtomicLong ids = new AtomicLong(catalog.tables().count());
        Supplier<UUID> unused = () -> Stream.generate(() -> new UUID(0, ids.incrementAndGet()))
                .filter(id -> catalog.byUuid(id).isEmpty())
                .findFirst()
                .orElseThrow();
        return new Completion(catalog, "default", unused, new ColumnTypes() {
            @Override
            public List<DdlStatement.ColumnDefinition> ofQuery(Query query) {
                return List.of(DdlStatement.ColumnDefinition.of("x", TypeName.of("UInt8")));
            }

            @Override
            public TypeName ofExpression(Expression expression, List<DdlStatement.ColumnDefinition> columns) {
                if (expression instanceof Expression.Identifier i) {
                    return columns.stream()
                            .filter(c -> c.name().equals(i.joined()))
                            .findFirst()
                            .map(DdlStatement.ColumnDefinition::type)
                            .orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_IDENTIFIER, i.joined()));
                }
                return TypeName.of("UInt16");
            }
        }).complete(parse(statement));
    }

    public static CatalogStep step(Catalog catalog, String statement) {
        return CatalogMachine.propose(catalog, complete(catalog, statement));
    }

    /** The catalog after statements that all are accepted. */
    public static Catalog after(String... statements) {
        return after(Catalog.EMPTY, statements);
    }

    public static Catalog after(Catalog before, String... statements) {
        Catalog catalog = before;
        for (String statement : statements) {
            catalog = step(catalog.at(catalog.ddlIndex() + 1), statement).next();
        }
        return catalog;
    }

    /** A table of database {@code default}, detached or not. */
    public static TableEntry table(Catalog catalog, String name) {
        return catalog.entry(QualifiedName.of("default", name)).orElseThrow();
    }
}
