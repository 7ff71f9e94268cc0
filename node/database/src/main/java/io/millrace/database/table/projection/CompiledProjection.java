package io.millrace.database.table.projection;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.definition.Definitions;
import io.millrace.database.table.definition.ExpressionTraits;
import io.millrace.sql.aggregate.combinator.OwnStates;
import io.millrace.sql.expression.Fingerprints;
import io.millrace.sql.function.ValueSettings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.part.ProjectionRecipe;
import io.millrace.storage.part.TableColumn;
import io.millrace.storage.part.TableLayout;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** One projection of one version of a table. Immutable; any thread. */
public final class CompiledProjection implements ProjectionRecipe {

    /** Raise it by two when a function is corrected, or a state gets other bytes: that invalidates what parts have stored. The next number is in use. */
    private static final int VERSION = 1;

    private final String name;
    private final ProjectionQuery query;
    private final ProjectionModes modes;
    private final List<TableColumn> sources;
    private final String surroundings;
    private final String signature;
    private final Schema stored;
    private final Schema named;
    private final List<String> conditions;

    private CompiledProjection(DdlStatement.ProjectionDefinition written, ProjectionQuery query, ProjectionModes modes,
            TableLayout layout,
            QueryContext context) {
        this.name = written.name();
        this.query = query;
        this.modes = modes;
        this.sources = query.scan()
                .request()
                .columns()
                .stream()
                .map(column -> Objects.requireNonNull(layout.column(column)))
                .toList();
        this.surroundings = surroundingsIn(context);

        Fingerprints byName = new Fingerprints(query::columnOf);
        this.named = schemaBy(byName);
        this.conditions = query.conditions().stream().map(byName::of).toList();

        Fingerprints byId = new Fingerprints(slot -> {
            TableColumn column = Objects.requireNonNull(layout.column(query.columnOf(slot)));
            return column.id() + " " + column.sinceVersion() + " " + column.type().text();
        });
        this.stored = schemaBy(byId);
        int version = ExpressionTraits.hasLaterCorrection(written) ? VERSION + 1 : VERSION;
        this.signature = String.join("\n", version + " " + name,
                (query.isAggregating() ? "GROUP BY " : "ORDER BY ") + query.keys().stream().map(byId::of).toList(),
                "WHERE " + query.conditions().stream().map(byId::of).toList(), surroundings);
    }

    /**
     * The layout with the projections of the table.
     *
     * @throws UserException what is wrong with a projection
     */
    public static TableLayout addAll(TableEntry table, TableLayout layout, boolean combinesRows,
            Supplier<QueryContext> contexts) {
        List<ProjectionRecipe> projections = new ArrayList<>();
        for (DdlStatement.ProjectionDefinition each : table.elements().projections()) {
            try {
                QueryContext context = contexts.get().forStoredParts();
                ProjectionQuery query = ProjectionQuery.of(each,
                        Definitions.of(table, List.of()), context);
                projections.add(new CompiledProjection(each, query, new ProjectionModes(table, combinesRows),
                        layout, context));
            } catch (UserException e) {
                throw e.withDetail(": in projection " + each.name() + " of table " + table.name());
            }
        }
        return layout.withProjections(projections);
    }

    private Schema schemaBy(Fingerprints names) {
        List<Field> fields = new ArrayList<>();
        query.values().forEach(value -> fields.add(new Field(names.of(value), value.type())));
        query.calls()
                .forEach(call -> fields.add(
                        new Field(names.ofStates(call.slot().name(), call.function(), call.arguments()),
                                OwnStates.TYPE)));
        return new Schema(fields);
    }

    private String surroundingsIn(QueryContext context) {
        return query.isPlain() ? "" : ValueSettings.of(context);
    }

    /** Whether the expressions have the same values in the query as when parts are written. */
    public boolean isValidIn(QueryContext context) {
        return surroundings.equals(surroundingsIn(context));
    }

    ProjectionQuery query() {
        return query;
    }

    public boolean isAggregating() {
        return query.isAggregating();
    }

    /** The columns of the {@link #schema} as queries name them. */
    public Schema namedSchema() {
        return named;
    }

    /** The fingerprints of the conditions of its WHERE. */
    public List<String> conditions() {
        return conditions;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String signature() {
        return signature;
    }

    @Override
    public List<TableColumn> sources() {
        return sources;
    }

    @Override
    public Schema schema() {
        return stored;
    }

    @Override
    public int keyCount() {
        return query.keys().size();
    }

    @Override
    public long emptyStateBytes() {
        return query.calls().stream().map(call -> call.function().newAccumulator()).mapToLong(states -> {
            states.reserve(1);
            return states.sizeBytes(1);
        }).sum();
    }

    @Override
    public boolean isBuiltOn(Occasion occasion) {
        return modes.buildsOn(occasion);
    }

    @Override
    public Piece newPiece() {
        return query.isAggregating() ? new CollectedGroups(query) : new CollectedRows(query);
    }
}
