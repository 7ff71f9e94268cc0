package io.millrace.sql.syntax;

import io.millrace.sql.syntax.DdlStatement.ColumnDefinition;
import io.millrace.sql.syntax.DdlStatement.ConstraintDefinition;
import io.millrace.sql.syntax.DdlStatement.CreateSource;
import io.millrace.sql.syntax.DdlStatement.Engine;
import io.millrace.sql.syntax.DdlStatement.IndexDefinition;
import io.millrace.sql.syntax.DdlStatement.PartitionChoice;
import io.millrace.sql.syntax.DdlStatement.Storage;
import io.millrace.sql.syntax.DdlStatement.TableElements;
import io.millrace.sql.syntax.DdlStatement.TtlElement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes statements that change what exists, in the shape of SHOW CREATE. Owned by one call of {@link SqlText}. */
final class DdlText {

    private final TextWriter out;
    private final QueryText queries;
    private final ExpressionText expressions;

    DdlText(TextWriter out, QueryText queries) {
        this.out = out;
        this.queries = queries;
        expressions = queries.expressions();
    }

    void write(DdlStatement statement) {
        switch (statement) {
            case AccessStatement access -> new AccessText(out, queries).write(access);
            case DdlStatement.CreateDatabase create -> createDatabase(create);
            case DdlStatement.CreateTable create -> createTable(create);
            case DdlStatement.CreateView create -> createView(create);
            case DdlStatement.CreateMaterializedView create -> createMaterializedView(create);
            case DdlStatement.CreateFunction create -> {
                out.text(create.orReplace() ? "CREATE OR REPLACE FUNCTION " : "CREATE FUNCTION ");
                out.text((create.ifNotExists() ? "IF NOT EXISTS " : "") + SqlText.identifier(create.name()));
                out.onCluster(create.cluster());
                out.text(" AS " + SqlText.format(create.lambda()));
            }
            case DdlStatement.DropFunction drop -> {
                out.text("DROP FUNCTION " + (drop.ifExists() ? "IF EXISTS " : "") + SqlText.identifier(drop.name()));
                out.onCluster(drop.cluster());
            }
            case DdlStatement.CreateNamedCollection create -> createNamedCollection(create);
            case DdlStatement.AlterNamedCollection alter -> {
                out.text("ALTER NAMED COLLECTION ")
                        .text(alter.ifExists() ? "IF EXISTS " : "")
                        .text(SqlText.identifier(alter.name()));
                out.onCluster(alter.cluster());
                out.text(collectionChanges(alter));
            }
            case DdlStatement.DropNamedCollection drop -> {
                out.text("DROP NAMED COLLECTION ")
                        .text(drop.ifExists() ? "IF EXISTS " : "")
                        .text(SqlText.identifier(drop.name()));
                out.onCluster(drop.cluster());
            }
            case DdlStatement.Drop drop -> {
                out.text("DROP ")
                        .text(drop.temporary() ? "TEMPORARY " : "")
                        .text(drop.kind().name())
                        .text(drop.ifExists() ? " IF EXISTS " : " ");
                out.joined(drop.names(), name -> out.text(SqlText.name(name)));
                out.onCluster(drop.cluster());
                out.text(drop.sync() ? " SYNC" : "");
            }
            case DdlStatement.Detach detach -> {
                out.text("DETACH ")
                        .text(detach.kind().name())
                        .text(detach.ifExists() ? " IF EXISTS " : " ")
                        .text(SqlText.name(detach.name()));
                out.onCluster(detach.cluster());
                out.text(detach.permanently() ? " PERMANENTLY" : "").text(detach.sync() ? " SYNC" : "");
            }
            case DdlStatement.Attach attach -> {
                out.text("ATTACH ")
                        .text(attach.kind().name())
                        .text(attach.ifNotExists() ? " IF NOT EXISTS " : " ")
                        .text(SqlText.name(attach.name()));
                out.onCluster(attach.cluster());
            }
            case DdlStatement.Truncate truncate -> {
                out.text("TRUNCATE TABLE ")
                        .text(truncate.ifExists() ? "IF EXISTS " : "")
                        .text(SqlText.name(truncate.name()));
                out.onCluster(truncate.cluster());
                out.text(truncate.sync() ? " SYNC" : "");
            }
            case DdlStatement.Rename rename -> {
                out.text("RENAME TABLE ");
                out.joined(rename.pairs(),
                        pair -> out.text(pair.ifExists() ? "IF EXISTS " : "")
                                .text(SqlText.name(pair.from()))
                                .text(" TO ")
                                .text(SqlText.name(pair.to())));
                out.onCluster(rename.cluster());
            }
            case DdlStatement.Undrop undrop -> {
                out.text("UNDROP TABLE ");
                head(false, undrop.name(), undrop.uuid(), undrop.cluster());
            }
            case DdlStatement.Exchange exchange -> {
                out.text("EXCHANGE TABLES ")
                        .text(SqlText.name(exchange.left()))
                        .text(" AND ")
                        .text(SqlText.name(exchange.right()));
                out.onCluster(exchange.cluster());
            }
            case DdlStatement.Optimize optimize -> {
                out.text("OPTIMIZE TABLE ").text(SqlText.name(optimize.name()));
                out.onCluster(optimize.cluster());
                if (optimize.partition() != null) {
                    out.text(" ");
                    partition(optimize.partition());
                }
                out.text(optimize.isFinal() ? " FINAL" : "");
                out.text(optimize.deduplicateBy() != null ? " DEDUPLICATE" : "");
                out.text(optimize.isCleanup() ? " CLEANUP" : "");
                if (optimize.deduplicateBy() != null && !optimize.deduplicateBy().isEmpty()) {
                    out.text(" BY ");
                    expressions.list(optimize.deduplicateBy());
                }
            }
            case DdlStatement.AlterTable alter -> {
                out.text("ALTER TABLE ").text(SqlText.name(alter.name()));
                out.onCluster(alter.cluster());
                AlterText actions = new AlterText(out, queries, this);
                out.below(alter.actions(), actions::write);
            }
            case DdlStatement.DeleteFrom delete -> {
                out.text("DELETE FROM ").text(SqlText.name(delete.name()));
                out.onCluster(delete.cluster());
                if (delete.partition() != null) {
                    out.text(" IN ");
                    partition(delete.partition());
                }
                out.text(" WHERE ");
                expressions.element(delete.where());
            }
        }
    }

    private void createDatabase(DdlStatement.CreateDatabase create) {
        out.text("CREATE DATABASE ")
                .text(create.ifNotExists() ? "IF NOT EXISTS " : "")
                .text(SqlText.identifier(create.name()));
        out.onCluster(create.cluster());
        if (create.engine() != null) {
            engine(create.engine());
        }
        queries.settings(create.settings());
        comment(create.comment());
    }

    private void createTable(DdlStatement.CreateTable create) {
        out.text(switch (create.mode()) {
            case CREATE -> "CREATE ";
            case CREATE_OR_REPLACE -> "CREATE OR REPLACE ";
            case REPLACE -> "REPLACE ";
        }).text(create.temporary() ? "TEMPORARY " : "");
        boolean isDictionary = create.as() instanceof CreateSource.OfDictionary;
        out.text(isDictionary ? "DICTIONARY " : "TABLE ");
        head(create.ifNotExists(), create.name(), create.uuid(), create.cluster());
        if (!isDictionary) {
            elements(create.definition());
        }
        switch (create.as()) {
            case CreateSource.OfDictionary dictionary -> {
                dictionary.clauses().write(create, out);
                comment(create.comment());
                return;
            }
            case CreateSource.OfTable table -> out.text(" AS ").text(SqlText.name(table.name()));
            case CreateSource.OfFunction function -> {
                out.text(" AS ");
                expressions.write(function.call());
            }
            case CreateSource.OfQuery query -> {
                // After the storage.
            }
            case null -> {
                // Nothing follows AS.
            }
        }
        storage(create.storage());
        comment(create.comment());
        if (create.as() instanceof CreateSource.OfQuery query) {
            out.text(query.withRows() ? "" : " EMPTY");
            as(query.query());
        }
    }

    private void createView(DdlStatement.CreateView create) {
        out.text(create.orReplace() ? "CREATE OR REPLACE VIEW " : "CREATE VIEW ");
        head(create.ifNotExists(), create.name(), create.uuid(), create.cluster());
        elements(create.definition());
        security(create.security());
        comment(create.comment());
        as(create.query());
    }

    private void createMaterializedView(DdlStatement.CreateMaterializedView create) {
        out.text(create.orReplace() ? "CREATE OR REPLACE MATERIALIZED VIEW " : "CREATE MATERIALIZED VIEW ");
        head(create.ifNotExists(), create.name(), create.uuid(), create.cluster());
        if (create.refresh() != null) {
            create.refresh().write(out.line(), queries);
        }
        if (create.target() != null) {
            out.text(" TO ").text(SqlText.name(create.target()));
        }
        elements(create.definition());
        storage(create.storage());
        out.text(create.populate() ? " POPULATE" : "");
        out.text(create.refresh() != null && create.refresh().startsEmpty() ? " EMPTY" : "");
        security(create.security());
        comment(create.comment());
        as(create.query());
    }

    private void createNamedCollection(DdlStatement.CreateNamedCollection create) {
        out.text("CREATE NAMED COLLECTION ")
                .text(create.ifNotExists() ? "IF NOT EXISTS " : "")
                .text(SqlText.identifier(create.name()));
        out.onCluster(create.cluster());
        out.text(" AS ");
        out.text(collectionEntries(create.entries()));
    }

    private void head(boolean ifNotExists, QualifiedName name, @Nullable UUID uuid, @Nullable String cluster) {
        out.text(ifNotExists ? "IF NOT EXISTS " : "").text(SqlText.name(name));
        if (uuid != null) {
            out.text(" UUID ").text(SqlText.string(uuid.toString()));
        }
        out.onCluster(cluster);
    }

    private void as(Query query) {
        out.line().text("AS ");
        queries.write(query);
    }

    private void security(@Nullable ViewSecurity security) {
        if (security != null) {
            out.line().text(security.text());
        }
    }

    private void comment(@Nullable String comment) {
        if (comment != null) {
            out.line().text("COMMENT ").text(SqlText.string(comment));
        }
    }

    // ------------------------------------------------------------------------------------------------ their pieces

    private void elements(TableElements elements) {
        if (elements.isEmpty()) {
            return;
        }
        List<Runnable> lines = new ArrayList<>();
        elements.columns().forEach(column -> lines.add(() -> column(column)));
        elements.indexes().forEach(index -> lines.add(() -> index("INDEX ", index)));
        elements.constraints().forEach(constraint -> lines.add(() -> constraint("CONSTRAINT ", constraint)));
        elements.projections().forEach(projection -> lines.add(() -> projection("PROJECTION ", projection)));
        out.line().text("(");
        out.below(lines, Runnable::run);
        out.line().text(")");
    }

    void column(ColumnDefinition column) {
        out.text(SqlText.quotedIdentifier(column.name()));
        if (column.type() != null) {
            out.text(" ").text(SqlText.columnType(column.type()));
        }
        if (column.nullable() != null) {
            out.text(column.nullable() ? " NULL" : " NOT NULL");
        }
        if (column.defaultKind() != null) {
            out.text(" ").text(column.defaultKind().name());
        }
        if (column.defaultExpression() != null) {
            out.text(" ");
            expressions.element(column.defaultExpression());
        }
        if (column.comment() != null) {
            out.text(" COMMENT ").text(SqlText.string(column.comment()));
        }
        if (!column.codecs().isEmpty()) {
            out.text(" CODEC(");
            expressions.list(column.codecs());
            out.text(")");
        }
        if (column.ttl() != null) {
            out.text(" TTL ");
            expressions.element(column.ttl());
        }
    }

    void index(String keywords, IndexDefinition index) {
        out.text(keywords).text(SqlText.identifier(index.name())).text(" ");
        expressions.element(index.expression());
        out.text(" TYPE ");
        expressions.write(index.type());
        out.text(" GRANULARITY ").text(Long.toString(index.granularity()));
    }

    void projection(String keywords, DdlStatement.ProjectionDefinition projection) {
        out.text(keywords).text(SqlText.identifier(projection.name())).line().text("(");
        out.indented(() -> {
            out.line();
            queries.write(projection.select());
            if (!projection.orderBy().isEmpty()) {
                out.line().lines("ORDER BY", projection.orderBy(), expressions::element);
            }
        });
        out.line().text(")");
    }

    void constraint(String keywords, ConstraintDefinition constraint) {
        out.text(keywords)
                .text(SqlText.identifier(constraint.name()))
                .text(constraint.assume() ? " ASSUME " : " CHECK ");
        expressions.element(constraint.condition());
    }

    private void engine(Engine engine) {
        out.line()
                .text("ENGINE = ")
                .text(engine.name().equals("Join") ? engine.name() : SqlText.identifier(engine.name()));
        if (engine.arguments() != null) {
            out.text("(");
            expressions.list(engine.arguments());
            out.text(")");
        }
    }

    private void storage(Storage storage) {
        if (storage.engine() != null) {
            engine(storage.engine());
        }
        key("PARTITION BY", storage.partitionBy());
        key("PRIMARY KEY", storage.primaryKey());
        key("ORDER BY", storage.orderBy());
        if (storage.sampleBy() != null) {
            out.line().text("SAMPLE BY ");
            expressions.element(storage.sampleBy());
        }
        if (!storage.ttl().isEmpty()) {
            out.line();
            ttl(storage.ttl());
        }
        queries.settings(storage.settings());
    }

    private void key(String keyword, DdlStatement.@Nullable Key key) {
        if (key == null) {
            return;
        }
        out.line().text(keyword).text(" ");
        out.text(switch (key.form()) {
            case BARE -> "";
            case PARENTHESES -> "(";
            case TUPLE -> "tuple(";
        });
        out.joined(key.elements(), element -> {
            expressions.element(element.expression());
            out.text(element.descending() ? " DESC" : "");
        });
        out.text(key.form() == DdlStatement.KeyForm.BARE ? "" : ")");
    }

    void ttl(List<TtlElement> elements) {
        out.text("TTL ");
        out.joined(elements, element -> {
            expressions.element(element.expression());
            if (element.destination() instanceof DdlStatement.TtlDestination.Move move) {
                out.text(" TO ")
                        .text(move.kind())
                        .text(move.ifExists() ? " IF EXISTS " : " ")
                        .text(SqlText.string(move.name()));
            } else if (element
                    .destination() instanceof DdlStatement.TtlDestination.Recompress(List<Expression> codecs)) {
                out.text(" RECOMPRESS CODEC(");
                expressions.list(codecs);
                out.text(")");
            }
            if (element.where() != null) {
                out.text(" WHERE ");
                expressions.element(element.where());
            }
            out.text(element.groupBy().isEmpty() ? "" : " GROUP BY ");
            out.joined(element.groupBy(), expressions::element);
            out.text(element.assignments().isEmpty() ? "" : " SET ");
            out.joined(element.assignments(), assignment -> {
                out.text(SqlText.columnName(assignment.column())).text(" = ");
                expressions.element(assignment.value());
            });
        });
    }

    void partition(PartitionChoice partition) {
        out.text("PARTITION ");
        partitionValue(partition);
    }

    void partitionValue(PartitionChoice partition) {
        switch (partition) {
            case PartitionChoice.All all -> out.text("ALL");
            case PartitionChoice.ById byId -> out.text("ID ").text(SqlText.string(byId.id()));
            case PartitionChoice.ByValue byValue -> expressions.element(byValue.value());
        }
    }

    private static String collectionEntries(List<DdlStatement.CollectionEntry> entries) {
        return entries.stream()
                .map(entry -> collectionKey(entry.key()) + " = " + SqlText.literal(entry.value())
                        + (entry.overridable() == null ? ""
                                : entry.overridable() ? " OVERRIDABLE" : " NOT OVERRIDABLE"))
                .collect(Collectors.joining(", "));
    }

    private static String collectionChanges(DdlStatement.AlterNamedCollection alter) {
        return (alter.set().isEmpty() ? "" : " SET " + collectionEntries(alter.set())) + (alter.deleted().isEmpty() ? ""
                : alter.deleted()
                        .stream()
                        .map(DdlText::collectionKey)
                        .collect(Collectors.joining(", ", " DELETE ", "")));
    }

    private static String collectionKey(String key) {
        return Stream.of(key.split("\\.", -1))
                .allMatch(part -> !part.isEmpty() && SqlText.identifier(part).equals(part)) ? key
                        : SqlText.identifier(key);
    }
}
