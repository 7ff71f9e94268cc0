package io.millrace.folders.plan;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.Property;
import io.millrace.folders.file.Directives;
import io.millrace.sql.settings.ViewSettings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.syntax.RefreshClause;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The steps for a view or a dictionary that the cluster has. As in {@link TableSteps}, each method does nothing if its part is done. */
record ViewSteps(ObjectComparison comparison, PlanDraft draft, History history) {

    private Wanted wanted() {
        return comparison.wanted();
    }

    private Definition now() {
        return draft.definitionOf(wanted().object());
    }

    private List<Property> open() {
        return comparison.openIn(now())
                .stream()
                .filter(property -> !property.is(Property.Kind.COMMENT, Property.Kind.DEFINER))
                .toList();
    }

    /** Whether a new view with a new hidden table must take its place. Otherwise {@link TableSteps} changes the one that it has. */
    boolean needsReplacement() {
        List<Property> open = open();
        if (!(wanted().create() instanceof DdlStatement.CreateMaterializedView view)) {
            return !open.isEmpty() || !comparison.isInOrder(now());
        }
        RefreshClause refresh = view.refresh();
        RefreshClause old = ((DdlStatement.CreateMaterializedView) now().statement()).refresh();
        if (open.contains(Property.Kind.TARGET.only())) {
            return true;
        }
        boolean computesOtherwise = view.target() == null && open.stream()
                .anyMatch(property -> property.is(Property.Kind.QUERY)
                        || (property.is(Property.Kind.COLUMN)
                                && !typeOf(now(), property).equals(typeOf(wanted().definition(), property))));
        if (refresh == null || old == null) {
            return computesOtherwise && !wanted().directives().history().keepsRows();
        }
        if (refresh.isAppend() != old.isAppend() || refresh.isIncremental() != old.isIncremental()
                || !refresh.changesTo().equals(old.changesTo())) {
            return true;
        }
        return !refresh.isAppend()
                && open.stream().anyMatch(property -> !property.is(Property.Kind.QUERY, Property.Kind.REFRESH));
    }

    private static Optional<DataType> typeOf(Definition definition, Property column) {
        return definition.column(column.name()).map(CatalogColumn::declaredType);
    }

    void change() {
        List<Property> open = open();
        if (needsReplacement()) {
            replace("The file changes " + (open.isEmpty() ? "the order of the columns" : TableSteps.listed(open))
                    + ".");
        } else if (open.contains(Property.Kind.QUERY.only())) {
            DdlStatement.CreateMaterializedView view = (DdlStatement.CreateMaterializedView) wanted().create();
            if (view.refresh() != null) {
                draft.take(modifyQuery(wanted(), view.query(),
                        "The file has another query, which the next refresh runs."));
            } else if (hasAppliedQuery()) {
                draft.take(modifyQuery(wanted(), view.query(), "The view gets back the query that was last applied."));
            } else {
                history.modifyQuery();
            }
        }
    }

    private boolean hasAppliedQuery() {
        Property query = Property.Kind.QUERY.only();
        return comparison.applied()
                .filter(last -> last.wasApplied(query,
                        Objects.requireNonNull(wanted().definition().withoutSecrets().properties().get(query))))
                .isPresent() && wanted().directives().history() != Directives.History.REPROCESS;
    }

    private void replace(String why) {
        Step plain = wanted().step(wanted().replacing(true, false), why);
        if (!(wanted().create() instanceof DdlStatement.CreateMaterializedView view)) {
            draft.take(plain);
            return;
        }
        TableEntry old = draft.catalog().require(wanted().name());
        now().columns()
                .stream()
                .filter(column -> comparison.keeps(Property.Kind.COLUMN.named(column.name())))
                .findFirst()
                .ifPresent(column -> {
                    throw new UserException(ErrorCode.BAD_ARGUMENTS,
                            "A new view would take the place of this one, and lose its column "
                                    + SqlText.identifier(column.name())
                                    + ", which is not of this folder. Declare that column, or drop it");
                });
        boolean isRecomputed = old.refresh()
                .filter(refresh -> !refresh.isAppend()
                        && Optional.ofNullable(refresh.incremental())
                                .map(RefreshClause.Incremental::immutable)
                                .isEmpty())
                .isPresent();
        Step step = old.innerTable()
                .filter(_ -> !isRecomputed)
                .map(inner -> plain.dropping("The rows of its hidden table.").over(inner))
                .orElse(plain);
        if (view.refresh() != null) {
            draft.take(step.isDrop() || old.innerTable().isEmpty() ? step
                    : step.losing("Its rows, until the first refresh has ended."));
        } else if (view.target() == null && old.innerTable().isPresent()) {
            history.replace(why);
        } else {
            history.create(Optional.of(step));
        }
    }

    void modifyRefresh() {
        if (open().contains(Property.Kind.REFRESH.only()) && !needsReplacement()) {
            RefreshClause refresh = Objects
                    .requireNonNull(((DdlStatement.CreateMaterializedView) wanted().create()).refresh());
            draft.take(wanted().step(
                    new DdlStatement.AlterTable(wanted().name(), null,
                            List.of(new AlterAction.ModifyRefresh(refresh.withEmptyStart(false)))),
                    "The file has another REFRESH."));
        }
    }

    /**
     * A view must fit its target at every step, so a column that it writes could never be renamed. In between, the view therefore writes
     * the column under both names, and the target takes the one that it has.
     *
     * @param renames the former names of the columns that it writes, by their new ones
     */
    void bridge(Map<String, String> renames) {
        if (renames.isEmpty() || needsReplacement()) {
            return;
        }
        DdlStatement.CreateMaterializedView view = (DdlStatement.CreateMaterializedView) wanted().create();
        List<Expression> columns = new ArrayList<>(List.of(new Expression.Asterisk(List.of(), List.of())));
        renames.forEach((name, former) -> columns.add(new Expression.Aliased(Expression.Identifier.of(name), former)));
        if (view.refresh() == null && open().contains(Property.Kind.QUERY.only()) && !hasAppliedQuery()) {
            history.requireSaid();
        }
        boolean isPaused = ViewSources.of(view.query())
                .flatMap(draft.catalog()::entry)
                .filter(Pauses::isPaused)
                .isPresent();
        Query both = isPaused ? view.query()
                : ((Query.Select) SmallRows.select(columns, new FromItem.QuerySource(view.query(), null), null))
                        .withSettings(view.query() instanceof Query.Select select ? select.settings() : List.of());
        draft.take(modifyQuery(wanted(), ViewSettings.leavingColumnsOut(both),
                "While a column is renamed, the view must fit its target under both names."));
    }

    static Step modifyQuery(Wanted view, Query query, String reason) {
        return view.step(new DdlStatement.AlterTable(view.name(), null, List.of(new AlterAction.ModifyQuery(query))),
                reason);
    }
}
