package io.millrace.incremental.statement;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.CatalogStep.Effect;
import io.millrace.catalog.definition.EngineArguments;
import io.millrace.catalog.definition.ForwardingTables;
import io.millrace.catalog.definition.MergeVariant;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.definition.TtlClauses;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.statement.StatementSettings;
import io.millrace.database.statement.define.DdlHook;
import io.millrace.database.statement.insert.BackgroundInsert;
import io.millrace.database.table.CheckedTables;
import io.millrace.incremental.shape.LakeReceiver;
import io.millrace.incremental.shape.Planning;
import io.millrace.incremental.shape.Source;
import io.millrace.incremental.shape.ViewDefinition;
import io.millrace.sql.analysis.scope.QueryLine;
import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.RefreshClause;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Checks an incremental view that a statement creates or changes, as its first round would. It also tells the author of an ordinary view on a
 * keyed table that such a view counts versions. Thread-safe.
 */
public record ViewChecks(CheckedTables tables, Supplier<Catalog> live, QueryResources resources) implements DdlHook {

    @Override
    public DdlStatement prepareDraft(DdlStatement statement, CheckedTables draft, Catalog catalog,
            QueryContext context) {
        return statement instanceof DdlStatement.CreateMaterializedView view && view.refresh() != null
                && view.refresh().isIncremental()
                        ? CreateIncrementalView.withTable(view, new Planning(context, draft, catalog))
                        : statement;
    }

    @Override
    public void checkDraft(Catalog before, CatalogStep step, CheckedTables draft, QueryContext context) {
        new ViewChecks(draft, live, resources).guard(context).check(before, step);
    }

    @Override
    public Guard guard(DdlStatement statement, QueryContext context) {
        return guard(context);
    }

    private Guard guard(QueryContext context) {
        return new Guard() {
            private final List<String> notices = new ArrayList<>();

            @Override
            public void check(Catalog before, CatalogStep step) {
                // ATTACH and UNDROP must take a view also while it cannot run.
                List<TableEntry> defined = step.effects().stream().flatMap(effect -> switch (effect) {
                    case Effect.Appeared(TableEntry table) when before.earlier(table).isEmpty() -> Stream.of(table);
                    case Effect.Altered altered when altered.after().kind().isView() -> Stream.of(altered.after());
                    default -> Stream.<TableEntry> empty();
                }).toList();
                defined.stream()
                        .filter(TableEntry::isIncremental)
                        .forEach(view -> checkView(view, step.next()));
                defined.forEach(view -> checkSourceGetsRows(view, step.next()));
                notices.clear();
                defined.forEach(view -> versionNotice(view, step.next()).ifPresent(notices::add));
                defined.forEach(view -> replacementRisk(view, before)
                        .ifPresent(risk -> ExactlyOnce.allowWeaker(context.settings(), notices::add, risk)));
                for (Effect effect : step.effects()) {
                    if (effect instanceof Effect.Altered altered && !TtlClauses.of(altered.before()).changesRows()
                            && TtlClauses.of(altered.after()).changesRows()) {
                        notices.addAll(ttlNotices(altered.after(), step.next()));
                    }
                }
            }

            @Override
            public void finish() {
                notices.forEach(context::notice);
            }
        };
    }

    private void checkView(TableEntry view, Catalog catalog) {
        QueryContext context = BackgroundInsert.context(StatementSettings.clauseOf(view.query().orElseThrow()),
                tables.services(), view.database(), resources);
        try (Allowance allowance = context.allowance()) {
            ViewDefinition definition = allowance.during(() -> ViewDefinition.of(view, catalog,
                    new Planning(context, tables, catalog), tables.services().server().definers()));
            checkTtl(definition, catalog);
            definition.lake().ifPresent(lake -> checkLake(definition, lake, catalog));
            definition.receiver()
                    .ifPresent(receiver -> definition.shape()
                            .columns()
                            .names()
                            .stream()
                            .filter(name -> receiver.table().column(name).isEmpty())
                            .findFirst()
                            .ifPresent(name -> {
                                throw new UserException(ErrorCode.THERE_IS_NO_COLUMN,
                                        "The query of the view has a column " + name + ", which "
                                                + receiver.table().name() + " lacks");
                            }));
        }
    }

    /** Later rounds change the lake's columns by themselves. At the start, a difference is more likely a mistake. */
    private void checkLake(ViewDefinition definition, LakeReceiver lake, Catalog catalog) {
        QualifiedName name = lake.table().name();
        if (catalog.tables()
                .anyMatch(other -> !other.uuid().equals(definition.view().uuid())
                        && other.refresh().flatMap(RefreshClause::changesTo).equals(Optional.of(name)))) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Another view writes to the Iceberg table " + name
                    + ", which can have the rows of only one. Drop that view, or use another table");
        }
        boolean isNew = !live.get()
                .entry(definition.view().name())
                .flatMap(TableEntry::refresh)
                .flatMap(RefreshClause::changesTo)
                .equals(Optional.of(name));
        lake.alteration(definition.shape().columns()).filter(_ -> isNew).ifPresent(alter -> {
            throw new UserException(ErrorCode.INCOMPATIBLE_COLUMNS, "The Iceberg table " + name
                    + " must have the columns of the query, in types that hold all their values. Use CAST in the query, or run "
                    + alter);
        });
    }

    /** An ordinary view runs for the rows that are inserted into its source, and nothing is ever inserted into an incremental view. */
    private static void checkSourceGetsRows(TableEntry view, Catalog catalog) {
        ViewSources.of(view).flatMap(catalog::entry).filter(TableEntry::isIncremental).ifPresent(source -> {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "View " + view.name() + " would get no rows, because " + source.name()
                            + " is an INCREMENTAL view. Make it INCREMENTAL too, or let it read a table to which "
                            + source.name() + " sends its changes with TO");
        });
    }

    /** Most people keep a roll-up for longer than its rows, and would not expect it to shrink. */
    private static void checkTtl(ViewDefinition definition, Catalog catalog) {
        for (Source source : definition.shape().sources()) {
            if (definition.immutable().isEmpty()
                    && catalog.byUuid(source.uuid()).map(TtlClauses::of).filter(TtlClauses::changesRows).isPresent()) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Table " + source.name()
                        + " has a TTL, so the view would lose what expires there. Say after INCREMENTAL which of its rows"
                        + " are kept as they are, such as IMMUTABLE WHERE day < today() - 30. With IMMUTABLE WHERE 0 it keeps none");
            }
        }
    }

    private static List<String> ttlNotices(TableEntry table, Catalog catalog) {
        return catalog.tables()
                .filter(view -> view.refresh()
                        .map(RefreshClause::incremental)
                        .filter(clause -> clause.immutable() == null)
                        .isPresent())
                .filter(view -> ViewSources.allOf(view, catalog)
                        .stream()
                        .anyMatch(source -> ForwardingTables.of(source, catalog).contains(table.name())))
                .map(view -> "View " + view.name() + " will lose what expires in " + table.name()
                        + ". To keep its old rows, give it IMMUTABLE WHERE with ALTER TABLE … MODIFY REFRESH")
                .toList();
    }

    /** A new view starts without stored rows, so it cannot send the deletes for those of the view that it replaces. A lake is written anew. */
    private static Optional<String> replacementRisk(TableEntry view, Catalog before) {
        return view.refresh()
                .flatMap(RefreshClause::changesTo)
                .filter(table -> before.entry(table).filter(TableEntry::isKeyedLake).isEmpty())
                .filter(table -> before.entry(view.name())
                        .filter(old -> !old.uuid().equals(view.uuid()))
                        .flatMap(TableEntry::refresh)
                        .flatMap(RefreshClause::changesTo)
                        .equals(Optional.of(table)))
                .map(table -> "The new view sends all of its rows to " + table
                        + ", and takes none of those back that the old one has sent. ALTER TABLE "
                        + SqlText.name(view.name()) + " MODIFY QUERY sends just the difference");
    }

    private static Optional<String> versionNotice(TableEntry view, Catalog catalog) {
        return ViewSources.of(view)
                .filter(source -> catalog.entry(ForwardingTables.of(source, catalog).getLast())
                        .filter(table -> table.kind() == TableKind.MERGE_TREE
                                && EngineArguments.of(table.engine().orElseThrow()).variant() == MergeVariant.REPLACING)
                        .isPresent())
                .map(source -> "View " + view.name() + " gets every version of each row of " + source
                        + ", deletes too, so a count or a sum in it counts a row again whenever it changes."
                        + " This view would stay equal to its query: CREATE MATERIALIZED VIEW "
                        + SqlText.name(view.name()) + " REFRESH EVERY 1 SECOND INCREMENTAL AS "
                        + QueryLine.of(view.query().orElseThrow()));
    }
}
