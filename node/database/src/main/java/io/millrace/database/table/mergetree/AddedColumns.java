package io.millrace.database.table.mergetree;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.DictionaryUses;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.definition.AliasColumns;
import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.database.table.definition.StoredCast;
import io.millrace.sql.execution.CompiledExpressions;
import io.millrace.sql.function.Trait;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.BareCalls;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.part.PartManifest;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.table.DefaultValues;
import io.millrace.storage.table.GranulePruner;
import io.millrace.storage.table.ReadRequest;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.DataType;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import io.millrace.values.type.array.ArrayType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The values of columns in parts that are older than they: the DEFAULT expression, computed from the row's other columns where it
 * names some. Immutable; any thread.
 */
public final class AddedColumns {

    private final String table;
    private final TableLayout layout;
    private final Map<Integer, StoredCast> casts = new HashMap<>();
    /** One row each. */
    private final Map<String, Column> constants = new HashMap<>();
    private final Map<String, Supplier<CompiledExpressions>> computed = new HashMap<>();
    private final List<UserException> failures = new ArrayList<>();

    public AddedColumns(TableEntry entry, TableLayout layout, Supplier<QueryContext> contexts) {
        this.table = entry.name().toString();
        this.layout = layout;
        AliasColumns aliases = new AliasColumns(entry);
        for (CatalogColumn column : entry.columns()) {
            casts.put(column.id(), new StoredCast(entry, column, contexts));
            Expression written = aliases.expressionOf(column);
            Expression expression = written == null ? nestedDefault(entry, column) : written;
            if (expression == null || layout.column(column.name()) == null) {
                continue;
            }
            if (!DictionaryUses.areIn(expression)) {
                compileOrDefer(column, expression, contexts);
            } else if (!readsEphemeral(entry, expression)) {
                // Compiled lazily: the table must open even if the dictionary is not open yet, or is detached.
                computed.put(column.name(), () -> CompiledExpressions.compileWithDictionaries(List.of(expression),
                        List.of(column.type()), layout.schema(), contexts));
            }
        }
    }

    /** @throws UserException for a default that always fails */
    public void check() {
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }

    /** An earlier release may have stored what fails today. The table opens, and only reads of parts without the column fail. */
    private void compileOrDefer(CatalogColumn column, Expression expression, Supplier<QueryContext> contexts) {
        try {
            compile(column, expression, contexts);
        } catch (UserException e) {
            failures.add(e);
            computed.put(column.name(), () -> {
                throw e.withDetail(": in the default of column " + column.name() + " of " + table);
            });
        }
    }

    private static boolean readsEphemeral(TableEntry entry, Expression withoutAliases) {
        return ExpressionTraits.parts(withoutAliases)
                .anyMatch(part -> part instanceof Expression.Identifier name
                        && entry.column(name.joined())
                                .or(() -> entry.column(name.parts().getFirst()))
                                .filter(column -> column.written().defaultKind() == DdlStatement.DefaultKind.EPHEMERAL)
                                .isPresent());
    }

    /** An array that was added to a nested table is as long as the oldest plain array of that table. Null for other columns. */
    private static @Nullable Expression nestedDefault(TableEntry entry, CatalogColumn column) {
        String prefix = column.name().substring(0, column.name().indexOf('.') + 1);
        if (prefix.length() < 2 || !(column.type() instanceof ArrayType)) {
            return null;
        }
        return entry.columns()
                .stream()
                .filter(c -> c.id() < column.id() && c.name().startsWith(prefix) && c.type() instanceof ArrayType
                        && c.written().defaultKind() == null)
                .min(Comparator.comparingInt(CatalogColumn::id))
                .map(oldest -> SqlParser.parseExpression("arrayResize(CAST([], " + SqlText.string(column.type().text())
                        + "), length(" + SqlText.quotedIdentifier(oldest.name()) + "))"))
                .orElse(null);
    }

    private void compile(CatalogColumn column, Expression expression, Supplier<QueryContext> contexts) {
        // Without any columns, one that is named like current_user would be taken for that function.
        if (ExpressionTraits.parts(expression)
                .anyMatch(part -> part instanceof Expression.Identifier name && BareCalls.callOf(name).isPresent())) {
            computed(column, expression, contexts);
            return;
        }
        // Computed once in any case, so that an expression that always fails is refused with its statement.
        try {
            Column value = SmallRows.constant(expression, column.type(), contexts);
            if (ExpressionTraits.find(expression, Trait.VOLATILE).isPresent()) {
                computed(column, expression, contexts); // each row gets a value of its own
            } else {
                constants.put(column.name(), value);
            }
        } catch (UserException e) {
            if (e.code() != ErrorCode.UNKNOWN_IDENTIFIER) {
                throw e;
            }
            computed(column, expression, contexts);
        }
    }

    private void computed(CatalogColumn column, Expression expression, Supplier<QueryContext> contexts) {
        try {
            CompiledExpressions compiled = CompiledExpressions.compile(List.of(expression), List.of(column.type()),
                    layout.schema(), contexts);
            computed.put(column.name(), () -> compiled);
        } catch (UserException e) {
            // An EPHEMERAL column is stored in no part, so only the type's default is left.
            if (e.code() != ErrorCode.UNKNOWN_IDENTIFIER) {
                throw e;
            }
        }
    }

    /** What needs no other column: constant defaults, and casts after MODIFY COLUMN. */
    public DefaultValues constants() {
        return new DefaultValues() {
            @Override
            public Column valuesOf(TableColumn column, int rowCount) {
                Column value = constants.get(column.name());
                return value == null ? DefaultValues.OF_TYPE.valuesOf(column, rowCount)
                        : value.gather(new int[rowCount], rowCount);
            }

            @Override
            public Column missing(TableColumn column, PartManifest part, int rowCount) {
                if (part.schemaVersion() > layout.schemaVersion()) {
                    throw StoredCast.outdated(table, "column " + column.name());
                }
                return valuesOf(column, rowCount);
            }

            @Override
            public Column cast(TableColumn column, PartManifest part, DataType storedType, Column values) {
                return Objects.requireNonNull(casts.get(column.id())).apply(values, storedType, part.schemaVersion());
            }
        };
    }

    /** Whether some part lacks one of the columns, and its default is no constant. */
    boolean computesAny(List<String> wanted, List<VisiblePart> parts) {
        return wanted.stream()
                .filter(computed::containsKey)
                .anyMatch(name -> !parts.stream().allMatch(part -> isIn(part.manifest(), name)));
    }

    /** For the wanted columns, and behind them those that parts without some of them need to compute these. */
    public ReadRequest readRequest(List<String> wanted, List<VisiblePart> parts, GranulePruner pruner) {
        Set<String> all = new LinkedHashSet<>(wanted);
        List<String> waiting = new ArrayList<>(wanted);
        while (!waiting.isEmpty()) {
            String name = waiting.removeLast();
            Supplier<CompiledExpressions> expression = computed.get(name);
            if (expression != null && !parts.stream().allMatch(part -> isIn(part.manifest(), name))) {
                expression.get().requiredColumns().stream().filter(all::add).forEach(waiting::add);
            }
        }
        List<TableColumn> columns = all.stream()
                .map(name -> Objects.requireNonNull(layout.column(name), name))
                .toList();
        return new ReadRequest(columns, pruner, constants());
    }

    /** The wanted columns of a block that has those of {@link #readRequest}. */
    public Block complete(Block block, PartManifest part, List<String> wanted) {
        if (computed.isEmpty()) {
            return block;
        }
        Map<String, Column> columns = new HashMap<>();
        for (Field field : block.schema().fields()) {
            if (!computed.containsKey(field.name()) || isIn(part, field.name())) {
                columns.put(field.name(), block.column(field.name()));
            }
        }
        wanted.forEach(name -> compute(name, columns, block.rowCount()));
        Schema schema = SmallRows.schema(block.schema(), wanted);
        return new Block(schema, wanted.stream().map(columns::get).toList(), block.rowCount());
    }

    private void compute(String name, Map<String, Column> columns, int rowCount) {
        if (columns.containsKey(name)) {
            return;
        }
        CompiledExpressions expression = Objects.requireNonNull(computed.get(name), name).get();
        List<Field> fields = new ArrayList<>();
        List<Column> values = new ArrayList<>();
        for (String required : expression.requiredColumns()) {
            compute(required, columns, rowCount);
            fields.add(layout.schema().field(required));
            values.add(Objects.requireNonNull(columns.get(required)));
        }
        columns.put(name, expression.apply(new Block(new Schema(fields), values, rowCount)).getFirst());
    }

    private boolean isIn(PartManifest part, String name) {
        return part.column(Objects.requireNonNull(layout.column(name)).id()) != null;
    }
}
