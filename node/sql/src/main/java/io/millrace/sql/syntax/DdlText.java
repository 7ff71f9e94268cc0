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
                String words = create.orReplace() ? "CREATE OR REPLACE FUNCTION " : "CREATE FUNCTION ";
                head(words + ifNotExists(create.ifNotExists()), create.name(), create);
                out.text(" AS " + SqlText.format(create.lambda()));
            }
            case DdlStatement.DropFunction drop ->
                head("DROP FUNCTION " + ifExists(drop.ifExists()), drop.name(), drop);
            case DdlStatement.CreateNamedCollection create -> {
                head("CREATE NAMED COLLECTION " + ifNotExists(create.ifNotExists()), create.name(), create);
                out.text(" AS " + collectionEntries(create.entries()));
            }
            case DdlStatement.AlterNamedCollection alter -> {
                head("ALTER NAMED COLLECTION " + ifExists(alter.ifExists()), alter.name(), alter);
                out.text(collectionChanges(alter));
            }
            case DdlStatement.DropNamedCollection drop ->
                head("DROP NAMED COLLECTION " + ifExists(drop.ifExists()), drop.name(), drop);
            case DdlStatement.Drop drop -> {
                out.text((drop.temporary() ? "DROP TEMPORARY " : "DROP ") + drop.kind() + " ");
                out.text(ifExists(drop.ifExists()) + AccessText.list(drop.names(), SqlText::name));
                out.onCluster(drop.cluster());
                out.text(drop.sync() ? " SYNC" : "");
            }
            case DdlStatement.Detach detach -> {
                head("DETACH " + detach.kind() + " " + ifExists(detach.ifExists()), detach.name(), detach);
                out.text(detach.permanently() ? " PERMANENTLY" : "").text(detach.sync() ? " SYNC" : "");
            }
            case DdlStatement.Attach attach ->
                head("ATTACH " + attach.kind() + " " + ifNotExists(attach.ifNotExists()), attach.name(), attach);
            case DdlStatement.Truncate truncate -> {
                head("TRUNCATE TABLE " + ifExists(truncate.ifExists()), truncate.name(), truncate);
                out.text(truncate.sync() ? " SYNC" : "");
            }
            case DdlStatement.Rename rename -> {
                out.text("RENAME TABLE ");
                out.joined(rename.pairs(), pair -> out.text(ifExists(pair.ifExists()))
                        .text(SqlText.name(pair.from()) + " TO " + SqlText.name(pair.to())));
                out.onCluster(rename.cluster());
            }
            case DdlStatement.Undrop undrop -> {
                out.text("UNDROP TABLE ");
                head(false, undrop.name(), undrop.uuid(), undrop.cluster());
            }
            case DdlStatement.Exchange exchange ->
                head("EXCHANGE TABLES " + SqlText.name(exchange.left()) + " AND ", exchange.right(), exchange);
            case DdlStatement.Optimize optimize -> {
                head("OPTIMIZE TABLE ", optimize.name(), optimize);
                partition(" ", optimize.partition());
                out.text(optimize.isFinal() ? " FINAL" : "");
                out.text(optimize.deduplicateBy() != null ? " DEDUPLICATE" : "");
                out.text(optimize.isCleanup() ? " CLEANUP" : "");
                if (optimize.deduplicateBy() != null && !optimize.deduplicateBy().isEmpty()) {
                    expressions.list(" BY ", optimize.deduplicateBy(), "");
                }
            }
            case DdlStatement.AlterTable alter -> {
                head("ALTER TABLE ", alter.name(), alter);
                AlterText actions = new AlterText(out, queries, this);
                out.below(alter.actions(), actions::write);
            }
            case DdlStatement.DeleteFrom delete -> {
                head("DELETE FROM ", delete.name(), delete);
                partition(" IN ", delete.partition());
                expressions.clause(" WHERE ", delete.where());
            }
        }
    }

    private void createDatabase(DdlStatement.CreateDatabase create) {
        head("CREATE DATABASE " + ifNotExists(create.ifNotExists()), create.name(), create);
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
            case CreateSource.OfTable table ->
                out.text(table.withRows() ? " CLONE AS " : " AS ").text(SqlText.name(table.name()));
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

    static String ifExists(boolean isWritten) {
        return isWritten ? "IF EXISTS " : "";
    }

    static String ifNotExists(boolean isWritten) {
        return isWritten ? "IF NOT EXISTS " : "";
    }

    private void head(String words, String name, DdlStatement statement) {
        out.text(words).text(SqlText.identifier(name)).onCluster(statement.cluster());
    }

    private void head(String words, QualifiedName name, DdlStatement statement) {
        out.text(words).text(SqlText.name(name)).onCluster(statement.cluster());
    }

    private void head(boolean ifNotExists, QualifiedName name, @Nullable UUID uuid, @Nullable String cluster) {
        out.text(ifNotExists(ifNotExists)).text(SqlText.name(name));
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
        expressions.clause(" ", column.defaultExpression());
        if (column.comment() != null) {
            out.text(" COMMENT ").text(SqlText.string(column.comment()));
        }
        if (!column.codecs().isEmpty()) {
            expressions.list(" CODEC(", column.codecs(), ")");
        }
        expressions.clause(" TTL ", column.ttl());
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
            expressions.list("(", engine.arguments(), ")");
        }
    }

    void storage(Storage storage) {
        if (storage.engine() != null) {
            engine(storage.engine());
        }
        key("PARTITION BY", storage.partitionBy());
        key("PRIMARY KEY", storage.primaryKey());
        key("ORDER BY", storage.orderBy());
        queries.clause("SAMPLE BY", storage.sampleBy());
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
                expressions.list(" RECOMPRESS CODEC(", codecs, ")");
            }
            expressions.clause(" WHERE ", element.where());
            expressions.list(element.groupBy().isEmpty() ? "" : " GROUP BY ", element.groupBy(), "");
            out.text(element.assignments().isEmpty() ? "" : " SET ");
            out.joined(element.assignments(), this::assignment);
        });
    }

    void assignment(AlterAction.Assignment assignment) {
        expressions.clause(SqlText.columnName(assignment.column()) + " = ", assignment.value());
    }

    /** Writes nothing if no partition is named. */
    void partition(String words, @Nullable PartitionChoice partition) {
        if (partition != null) {
            out.text(words).text("PARTITION ");
            partitionValue(partition);
        }
    }

    void partitionValue(PartitionChoice partition) {
        switch (partition) {
            case PartitionChoice.All all -> out.text("ALL");
            case PartitionChoice.ById byId -> out.text("ID ").text(SqlText.string(byId.id()));
            case PartitionChoice.ByValue byValue -> expressions.element(byValue.value());
        }
    }

    void parts(String words, PartitionCommand.Parts parts) {
        switch (parts) {
            case PartitionCommand.NamedPart part -> out.text(words + "PART " + SqlText.string(part.name()));
            case PartitionCommand.InPartition in -> partition(words, in.partition());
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
