package io.millrace.database.table.distributed;

import io.millrace.database.table.definition.SmallRows;
import io.millrace.sql.access.Principal;
import io.millrace.sql.execution.SelectExecutor;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.table.BlockStream;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.Granules;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.ScanEstimate;
import io.millrace.sql.table.ScanRequest;
import io.millrace.sql.table.ScannedPaths;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableOpener;
import io.millrace.sql.table.TablePattern;
import io.millrace.sql.table.TableProjection;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.sql.table.TextIndexDefinition;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.number.NumberType;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads the destination of a Buffer or Distributed table under the columns of that table. Any thread.
 *
 * @param fillsMissing a column that the destination lacks reads as its default; otherwise that is an error
 * @param snapshotCheck see {@link TableSource#snapshotCheck}
 */
public record ForwardedSource(TableDefinition definition, QualifiedName destination, TableOpener tables,
        boolean fillsMissing,
        Optional<Consumer<UUID>> snapshotCheck) implements TableSource {
    /** The virtual column of a Distributed table. */
    public static final Field SHARD = new Field("_shard_num", NumberType.UINT32);

    private static final String INNER = "_destination";

    @Override
    public ForwardedSource openedFor(Principal principal) {
        return new ForwardedSource(definition, destination, new TableOpener(tables.resolver(), principal), fillsMissing,
                snapshotCheck);
    }

    public ForwardedSource checkedBy(Consumer<UUID> check) {
        return new ForwardedSource(definition, destination, tables, fillsMissing, Optional.of(check));
    }

    /** The same, which finds its destination there. */
    public ForwardedSource through(TableResolver resolver) {
        return new ForwardedSource(definition, destination, new TableOpener(resolver, tables.principal()), fillsMissing,
                snapshotCheck);
    }

    /** This node's rows of a later table on the way. */
    public ForwardedSource straightTo(QualifiedName later, boolean fills) {
        return new ForwardedSource(definition, later, tables, fills, Optional.empty());
    }

    @Override
    public boolean supportsFinal() {
        return storing().supportsFinal();
    }

    @Override
    public boolean isFinalByDefault() {
        return storing().isFinalByDefault();
    }

    @Override
    public boolean isAlwaysFinal() {
        return storing().isAlwaysFinal();
    }

    @Override
    public List<Expression> sortingKey() {
        return storing().sortingKey();
    }

    @Override
    public List<TextIndexDefinition> textIndexes() {
        return storing().textIndexes();
    }

    @Override
    public Optional<Expression> samplingKey() {
        return storing().samplingKey();
    }

    /** Over a Merge table it acts as one, so that filters and FINAL reach the tables and the analyzer finds cycles. */
    @Override
    public Optional<TablePattern> mergedTables() {
        return storing().mergedTables().map(_ -> TablePattern.of(destination));
    }

    @Override
    public List<QualifiedName> destinations() {
        List<TableSource> chain = chain();
        // The chain ends at a table that is spread, and that has destinations of its own.
        return Stream
                .concat(Stream.concat(Stream.of(this), chain.stream()).flatMap(table -> behind(table).stream()),
                        chain.getLast().destinations().stream())
                .toList();
    }

    /** The table that has the rows. */
    public TableSource storing() {
        return chain().getLast();
    }

    /** Only over a view, which might read this table again: the analyzer finds such cycles. */
    @Override
    public Optional<Query> viewQuery() {
        List<TableSource> chain = chain();
        return chain.getLast()
                .viewQuery()
                .map(_ -> query(
                        definition.columns()
                                .stream()
                                .filter(ColumnDefinition::isOrdinary)
                                .map(ColumnDefinition::name)
                                .toList(),
                        chain, false));
    }

    @Override
    public BlockStream scan(ScanRequest request, QueryContext context) {
        List<TableSource> chain = chain();
        return isStoredAlike(request, chain) ? chain.getLast().scan(request, context)
                : SelectExecutor.execute(query(request.columns(), chain, request.isFinal()),
                        request.isFinal() || !isFinalByDefault() ? context
                                : context.withSettings(context.settings().with(QuerySettings.FINAL, "0")),
                        tables.resolver());
    }

    @Override
    public Optional<Granules> granules(ScanRequest request, QueryContext context) {
        List<TableSource> chain = chain();
        // A name that is a path here may be a column there.
        ScanRequest stored = new ScannedPaths(this, request).stored();
        return isStoredAlike(stored, chain) && new ScannedPaths(chain.getLast(), request).stored().equals(stored)
                ? chain.getLast().granules(request, context)
                : Optional.empty();
    }

    @Override
    public boolean readsPaths() {
        return true;
    }

    @Override
    public Optional<ScanEstimate> estimate(ScanRequest request, QueryContext context) {
        List<TableSource> chain = chain();
        return isStoredAlike(request, chain) ? chain.getLast().estimate(request, context) : Optional.empty();
    }

    @Override
    public List<TableProjection> projections(QueryContext context) {
        List<TableSource> chain = chain();
        List<String> stored = definition.columns()
                .stream()
                .filter(ColumnDefinition::isStored)
                .map(ColumnDefinition::name)
                .toList();
        return !stored.isEmpty() && isStoredAlike(ScanRequest.of(stored), chain) ? chain.getLast().projections(context)
                : List.of();
    }

    private boolean isStoredAlike(ScanRequest request, List<TableSource> chain) {
        return chain.stream()
                .allMatch(table -> table.target().isPresent() || request.columns()
                        .stream()
                        .allMatch(name -> table.definition()
                                .column(name)
                                .filter(column -> column.isStored() && column.type().equals(typeOf(name)))
                                .isPresent()));
    }

    /** The destination, and the tables behind it up to the one that has the rows. */
    private List<TableSource> chain() {
        List<TableSource> chain = new ArrayList<>();
        Set<QualifiedName> seen = new HashSet<>();
        for (Optional<QualifiedName> next = behind(this); next.isPresent(); next = behind(chain.getLast())) {
            QualifiedName name = next.get();
            if (!seen.add(name)) {
                throw new UserException(ErrorCode.INFINITE_LOOP,
                        "The destinations of " + definition.fullName() + " form a cycle at " + name);
            }
            chain.add(tables.find(name)
                    .or(() -> tables.open(name)) // a denial comes before "does not exist"
                    .orElseThrow(() -> new UserException(
                            ErrorCode.UNKNOWN_TABLE,
                            "Table " + name + ", the destination of " + definition.fullName() + ", does not exist")));
        }
        return chain;
    }

    private static Optional<QualifiedName> behind(TableSource table) {
        return table instanceof ForwardedSource forwarded ? Optional.of(forwarded.destination) : table.target();
    }

    private Query query(List<String> names, List<TableSource> chain, boolean isFinal) {
        List<Expression> columns = new ArrayList<>();
        for (String name : names) {
            Optional<ColumnDefinition> own = definition.column(name);
            Expression value = Expression.Identifier.of(INNER, name);
            if (own.isEmpty() && name.equals(SHARD.name())) {
                value = new Literal.IntegerLiteral(BigInteger.ONE);
            } else if (own.isPresent() && fillsMissing && chain.stream()
                    .filter(table -> table.target().isEmpty())
                    .findFirst()
                    .flatMap(table -> table.definition().column(name))
                    .isEmpty()) {
                value = own.map(ColumnDefinition::expression)
                        .orElse(Expression.FunctionCall.of("defaultValueOfTypeName",
                                new Literal.StringLiteral(typeOf(name).text())));
            }
            columns.add(new Expression.Aliased(SmallRows.cast(value, typeOf(name)), name));
        }
        return SmallRows.select(columns, new FromItem.Table(destination, INNER, isFinal, null), null);
    }

    private DataType typeOf(String column) {
        return definition.column(column)
                .map(ColumnDefinition::type)
                .or(() -> definition.virtualColumns()
                        .stream()
                        .filter(field -> field.name().equals(column))
                        .map(Field::type)
                        .findFirst())
                .orElse(SHARD.type());
    }
}
