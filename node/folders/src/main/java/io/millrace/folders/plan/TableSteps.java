package io.millrace.folders.plan;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.CatalogMachine;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.namedcollection.CollectionArguments;
import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.ObjectName;
import io.millrace.folders.definition.Property;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.settings.ViewSettings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.JobStatement;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The steps for a table that the cluster has, or for the hidden table of a view. Each method looks at the table as the draft has it, and
 * does nothing if its part is done. So a plan after a kill goes on where the last one has stopped.
 */
record TableSteps(ObjectComparison comparison, PlanDraft draft, RowFacts rows) {
    private static final Set<TableKind> WITHOUT_ROWS = Set.of(TableKind.KAFKA, TableKind.NULL, TableKind.DISTRIBUTED,
            TableKind.BUFFER, TableKind.MERGE,
            TableKind.DICTIONARY);
    private static final String GROUP = "kafka_group_name";

    static boolean hasRows(Definition table) {
        return table.tableKind().filter(kind -> !WITHOUT_ROWS.contains(kind)).isPresent();
    }

    /** Returns the table of this name, or the hidden table of the view of this name. */
    static TableEntry storingTable(ObjectName object, Catalog catalog) {
        TableEntry named = catalog.require(object.name());
        return named.innerTable().flatMap(catalog::entry).orElse(named);
    }

    private Wanted wanted() {
        return comparison.wanted();
    }

    private Definition now() {
        return draft.definitionOf(wanted().object());
    }

    private TableEntry table() {
        return storingTable(wanted().object(), draft.catalog());
    }

    private List<String> open(Property.Kind kind) {
        return comparison.openIn(now()).stream().filter(property -> property.is(kind)).map(Property::name).toList();
    }

    private Step alter(List<AlterAction> actions, String reason) {
        return wanted().step(new DdlStatement.AlterTable(table().name(), null, actions), reason);
    }

    /** Returns the columns that the file no longer has, and that have no new name. */
    private List<String> goneColumns() {
        Collection<String> renamed = comparison.renamesIn(now()).values();
        return open(Property.Kind.COLUMN).stream()
                .filter(name -> wanted().definition().column(name).isEmpty()
                        && !(hasRows(now()) && renamed.contains(name)))
                .toList();
    }

    /** Whether it gets a column and loses one, so that a message could not be read between the two steps as either definition means it. */
    boolean exchangesColumns() {
        return !goneColumns().isEmpty()
                && open(Property.Kind.COLUMN).stream().anyMatch(name -> now().column(name).isEmpty());
    }

    /** Drops the indexes and projections that are gone or different. They would keep their columns from changing. */
    void dropElements() {
        Map<Property, String> present = now().properties();
        Map<Property, String> written = wanted().definition().properties();
        List<Property> gone = comparison.openIn(now())
                .stream()
                .filter(property -> present.containsKey(property)
                        && (property.is(Property.Kind.INDEX, Property.Kind.PROJECTION)
                                || (property.is(Property.Kind.CONSTRAINT) && !written.containsKey(property))))
                .toList();
        if (!gone.isEmpty() && !hasRows(now())) {
            replaceConstraints(constraint -> gone.contains(Property.Kind.CONSTRAINT.named(constraint.name())),
                    List.of(), "The file removes " + listed(gone) + ".");
        } else if (!gone.isEmpty()) {
            draft.take(alter(gone.stream()
                    .<AlterAction> map(property -> property.is(Property.Kind.INDEX)
                            ? new AlterAction.DropIndex(false, property.name())
                            : property.is(Property.Kind.PROJECTION)
                                    ? new AlterAction.DropProjection(false, property.name())
                                    : new AlterAction.DropConstraint(false, property.name()))
                    .toList(), "The file changes or removes " + listed(gone) + "."));
        }
    }

    /** Adds the new columns, and moves the others into the order of the file. */
    void addColumns() {
        Definition now = now();
        List<String> missing = open(Property.Kind.COLUMN);
        Map<String, String> renames = hasRows(now) ? comparison.renamesIn(now) : Map.of();
        List<String> present = new ArrayList<>(now.columns().stream().map(CatalogColumn::name).toList());
        boolean moves = !comparison.isInOrder(now) || !renames.isEmpty();
        List<AlterAction> actions = new ArrayList<>();
        int previous = -1;
        for (CatalogColumn column : wanted().definition().columns()) {
            String name = renames.getOrDefault(column.name(), column.name());
            int position = present.indexOf(name);
            AlterAction.Place place = previous < 0 ? AlterAction.Place.First.FIRST
                    : new AlterAction.Place.After(present.get(previous));
            if (position < 0 && missing.contains(name)) {
                actions.add(new AlterAction.AddColumn(false, column.written(),
                        previous == present.size() - 1 ? null : place));
                present.add(++previous, name);
            } else if (position >= 0 && position < previous && moves) {
                actions.add(new AlterAction.ModifyColumn(false, typeOf(now.column(name).orElseThrow()), place));
                present.add(previous, present.remove(position));
            } else {
                previous = Math.max(previous, position);
            }
        }
        if (!actions.isEmpty()) {
            draft.take(alter(withLongerKey(actions),
                    actions.stream().anyMatch(AlterAction.AddColumn.class::isInstance) ? "The file has new columns."
                            : "The file has the columns in another order."));
        }
    }

    /** New columns can join the sorting key without a rebuild, if the file keeps the primary key. */
    private List<AlterAction> withLongerKey(List<AlterAction> actions) {
        DdlStatement.Key key = wanted().definition().storage().orderBy();
        if (key == null || open(Property.Kind.ORDER_BY).isEmpty()) {
            return actions;
        }
        List<AlterAction> longer = Stream
                .concat(actions.stream(),
                        Stream.of(new AlterAction.ModifyOrderBy(new Expression.TupleExpression(key.expressions()))))
                .toList();
        return afterAlter(longer).filter(next -> comparison.openIn(next).stream().noneMatch(Property::isOfLayout))
                .isPresent() ? longer : actions;
    }

    /** Returns the definition after an ALTER, or empty if the rules of the catalog refuse that. Views and stored values play no part. */
    private Optional<Definition> afterAlter(List<AlterAction> actions) {
        try {
            return Definition.of(wanted().object(),
                    CatalogMachine
                            .apply(PlanDraft.withoutJobs(draft.catalog()),
                                    new DdlStatement.AlterTable(table().name(), null, actions))
                            .next());
        } catch (UserException refused) {
            return Optional.empty();
        }
    }

    /** Gives a renamed column its new name as an alias, so that the views that read it can be changed first. */
    void addAliases() {
        Definition now = now();
        List<AlterAction> aliases = new ArrayList<>();
        comparison.renamesIn(now).forEach((name, former) -> {
            if (hasRows(now) && now.column(name).isEmpty() && isReadByView(former)) {
                aliases.add(new AlterAction.AddColumn(false,
                        new DdlStatement.ColumnDefinition(name, typeOf(now.column(former).orElseThrow()).type(), null,
                                DdlStatement.DefaultKind.ALIAS, Expression.Identifier.of(former), null, List.of(),
                                null),
                        null));
            }
        });
        if (!aliases.isEmpty()) {
            draft.take(alter(aliases, "Views can use the new name before the column has it."));
        }
    }

    private boolean isReadByView(String column) {
        return draft.catalog()
                .tables()
                .anyMatch(view -> view.query()
                        .filter(query -> SyntaxTrees.any(query, wanted().name()::equals)
                                && SyntaxTrees.any(query,
                                        node -> node instanceof Expression.Identifier name
                                                && name.parts().contains(column)))
                        .isPresent());
    }

    /** @param isDeclared whether a view is the folder's, and so writes the column under both names by now */
    void renameColumns(Predicate<TableEntry> isDeclared) {
        Definition now = now();
        List<AlterAction> actions = new ArrayList<>();
        comparison.renamesIn(now).forEach((name, former) -> {
            now.column(name).ifPresent(_ -> actions.add(new AlterAction.DropColumn(false, name)));
            actions.add(new AlterAction.RenameColumn(false, former, name));
        });
        if (actions.isEmpty() || !hasRows(now)) {
            return;
        }
        List<TableEntry> lenient = new RowPaths(draft.catalog()).writersOf(table().name())
                .stream()
                .filter(view -> view.query().filter(ViewSettings::leavesColumnsOut).isPresent())
                .toList();
        lenient.stream().filter(isDeclared.negate()).findFirst().ifPresent(view -> {
            throw new UserException(ErrorCode.ALTER_OF_COLUMN_IS_FORBIDDEN, draft.rights().nameOf(view)
                    + " is not of this folder, and would leave the renamed column out. Change or drop that view first");
        });
        Step step = alter(actions, "The file says that a column is renamed.");
        draft.take(lenient.isEmpty() ? step : step.with(QuerySettings.ALLOW_MATERIALIZED_VIEW_WITH_BAD_SELECT, true));
    }

    private List<CatalogColumn> changedColumns() {
        Definition now = now();
        Set<String> awaitingRename = hasRows(now) ? comparison.renamesIn(now).keySet() : Set.of();
        return open(Property.Kind.COLUMN).stream()
                .filter(name -> now.column(name).isPresent() && !awaitingRename.contains(name))
                .flatMap(name -> wanted().definition().column(name).stream())
                .toList();
    }

    private boolean needsRebuild(CatalogColumn column) {
        return table().kind() == TableKind.MERGE_TREE
                && !now().column(column.name()).orElseThrow().declaredType().equals(column.declaredType())
                && afterAlter(List.of(new AlterAction.ModifyColumn(false, column.written(), null))).isEmpty();
    }

    void modifyColumns() {
        changedColumns().forEach(this::modify);
    }

    private void modify(CatalogColumn column) {
        CatalogColumn old = now().column(column.name()).orElseThrow();
        DdlStatement.ColumnDefinition was = old.written();
        DdlStatement.ColumnDefinition will = column.written();
        boolean keepsType = needsRebuild(column) || old.declaredType().equals(column.declaredType());
        List<AlterAction> actions = new ArrayList<>(List.of(new AlterAction.ModifyColumn(false, !keepsType ? will
                : new DdlStatement.ColumnDefinition(was.name(), was.type(), was.nullable(), will.defaultKind(),
                        will.defaultExpression(), will.comment(),
                        will.codecs(), will.ttl()),
                null)));
        Consumer<AlterAction.ColumnProperty> remove = property -> actions
                .add(new AlterAction.RemoveColumnProperty(false, column.name(), property));
        if (was.defaultKind() != null && was.defaultKind() != DdlStatement.DefaultKind.EPHEMERAL
                && will.defaultKind() == null) {
            remove.accept(AlterAction.ColumnProperty.valueOf(was.defaultKind().name()));
        }
        if (was.comment() != null && will.comment() == null) {
            remove.accept(AlterAction.ColumnProperty.COMMENT);
        }
        if (!was.codecs().isEmpty() && will.codecs().isEmpty()) {
            remove.accept(AlterAction.ColumnProperty.CODEC);
        }
        if (was.ttl() != null && will.ttl() == null) {
            remove.accept(AlterAction.ColumnProperty.TTL);
        }
        Step step = alter(actions, "The file changes column " + SqlText.identifier(column.name()) + ".");
        if (hasRows(now()) && old.isStored()) {
            if (!column.isStored()) {
                step = step.dropping("The stored values of the column.").over(table().name());
            } else if (!keepsType) {
                step = withChangedValues(step.over(table().name()), old, column.type());
            } else if (will.ttl() != null && !will.ttl().equals(was.ttl())) {
                step = step.losing("The values that the column's TTL lets expire.").over(table().name());
            }
        }
        draft.take(step);
    }

    /**
     * Adds the values that another type would change to the loss of a step. ALTER, and a rebuild that does not compare, convert as CAST
     * does, so a number that is too large wraps around without an error.
     */
    private Step withChangedValues(Step step, CatalogColumn old, DataType type) {
        Optional<TableEntry> stored = draft.live().byUuid(table().uuid()).or(() -> draft.live().entry(table().name()));
        Optional<CatalogColumn> column = stored.flatMap(
                table -> table.uuid().equals(table().uuid()) ? table.column(old.id()) : table.column(old.name()));
        OptionalLong count = column.isPresent() ? rows.countChanged(stored.orElseThrow(), column.get(), type)
                : OptionalLong.empty();
        String earlier = step.loss().isEmpty() ? "" : step.loss() + " ";
        return count.isEmpty()
                ? step.dropping(earlier + "The values that " + type.text() + " cannot hold, if there are any.")
                : count.getAsLong() == 0 ? step
                        : step.dropping(
                                earlier + count.getAsLong() + " values, which " + type.text() + " cannot hold.");
    }

    private static DdlStatement.ColumnDefinition typeOf(CatalogColumn column) {
        return DdlStatement.ColumnDefinition.of(column.name(), SqlParser.parseType(column.declaredType().text()));
    }

    void addElements() {
        DdlStatement.TableElements written = wanted().definition().elements();
        Set<Property> open = comparison.openIn(now());
        Set<Property> present = now().properties().keySet();
        Predicate<DdlStatement.ConstraintDefinition> differs = constraint -> open
                .contains(Property.Kind.CONSTRAINT.named(constraint.name()));
        if (!hasRows(now()) && written.constraints().stream().anyMatch(differs)) {
            replaceConstraints(differs, written.constraints().stream().filter(differs).toList(),
                    "The file has other constraints.");
            return;
        }
        List<AlterAction> actions = new ArrayList<>();
        written.indexes()
                .stream()
                .filter(index -> open.contains(Property.Kind.INDEX.named(index.name())))
                .forEach(index -> actions.add(new AlterAction.AddIndex(false, index, null)));
        written.projections()
                .stream()
                .filter(projection -> open.contains(Property.Kind.PROJECTION.named(projection.name())))
                .forEach(projection -> actions.add(new AlterAction.AddProjection(false, projection, null)));
        for (DdlStatement.ConstraintDefinition constraint : written.constraints()) {
            Property property = Property.Kind.CONSTRAINT.named(constraint.name());
            if (open.contains(property)) {
                // In one statement, so that no row gets in between the old rule and the new.
                if (present.contains(property)) {
                    actions.add(new AlterAction.DropConstraint(false, constraint.name()));
                }
                actions.add(new AlterAction.AddConstraint(false, constraint));
            }
        }
        if (!actions.isEmpty()) {
            draft.take(alter(actions, "The file has this. It holds for new rows, and stored ones are not rewritten."));
        }
    }

    /** Only a MergeTree table has an ALTER for this. A Distributed table has the constraints of the one whose columns it copies. */
    private void replaceConstraints(Predicate<DdlStatement.ConstraintDefinition> isRemoved,
            List<DdlStatement.ConstraintDefinition> added, String reason) {
        DdlStatement.CreateTable old = (DdlStatement.CreateTable) now().statement();
        DdlStatement.TableElements elements = old.definition();
        draft.take(
                wanted().step(
                        Wanted.withOptions(
                                old.with(new DdlStatement.TableElements(elements.columns(), elements.indexes(),
                                        Stream.concat(elements.constraints().stream().filter(isRemoved.negate()),
                                                added.stream()).toList(),
                                        elements.projections()), old.storage()),
                                true, false),
                        reason + " The table has no rows of its own."));
    }

    void modifyTtl() {
        List<DdlStatement.TtlElement> ttl = wanted().definition().storage().ttl();
        if (!open(Property.Kind.TTL).isEmpty()) {
            boolean expiresRows = ttl.stream().anyMatch(rule -> rule.destination() == null);
            draft.take(ttl.isEmpty() ? alter(List.of(new AlterAction.RemoveTtl()), "The file has no TTL.")
                    : alter(List.of(new AlterAction.ModifyTtl(ttl)), "The file has another TTL.").over(table().name())
                            .losing(expiresRows ? "The rows that it lets expire." : ""));
        }
    }

    /** Changes the settings, and for a table without rows also the engine. */
    void modifySettings() {
        List<String> names = open(Property.Kind.SETTING);
        Definition now = now();
        boolean hasOtherEngine = !open(Property.Kind.ENGINE).isEmpty() && table().kind() != TableKind.MERGE_TREE;
        if (now.isKafka() && (hasOtherEngine || !names.isEmpty())) {
            requireSameGroup(now);
        }
        boolean isFixed = now.arguments().stream().anyMatch(argument -> names.contains(argument.name()))
                || (!names.isEmpty() && !hasRows(now) && !now.isKafka());
        if (hasOtherEngine || isFixed) {
            replace(now);
        } else if (!names.isEmpty()) {
            draft.take(alter(settingChanges(names, wanted().definition()), "The file has other settings."));
        }
    }

    static List<AlterAction> settingChanges(List<String> names, Definition wanted) {
        Map<String, Setting> written = wanted.settings();
        List<Setting> set = names.stream().map(written::get).filter(Objects::nonNull).toList();
        List<String> reset = names.stream().filter(name -> !written.containsKey(name)).toList();
        return Stream.<AlterAction> concat(Stream.of(new AlterAction.ModifySetting(set)).filter(_ -> !set.isEmpty()),
                Stream.of(new AlterAction.ResetSetting(reset)).filter(_ -> !reset.isEmpty())).toList();
    }

    private void requireSameGroup(Definition now) {
        if (!groupOf(now, draft).equals(groupOf(wanted().definition(), draft))) {
            throw otherGroup(wanted().object());
        }
    }

    static UserException otherGroup(ObjectName object) {
        return new UserException(ErrorCode.BAD_ARGUMENTS, "Another '" + GROUP + "' would make " + object
                + " read all messages again, and double their rows. Keep the group; docs/kafka/positions.md says how to move its position");
    }

    static Optional<String> groupOf(Definition queue, PlanDraft draft) {
        return settingOf(queue, GROUP, draft);
    }

    /** Returns a setting of a Kafka table, which may come from its named collection. */
    static Optional<String> settingOf(Definition queue, String name, PlanDraft draft) {
        return Optional.ofNullable(queue.settings().get(name))
                .map(Settings::text)
                .or(() -> CollectionArguments.setting(name, queue.storage(),
                        draft.ddl().collectionsOf(draft.catalog())));
    }

    /** It keeps its columns, because those change in steps with the views. */
    private void replace(Definition now) {
        DdlStatement.Storage written = wanted().definition().storage();
        if (hasRows(now) || !(now.statement() instanceof DdlStatement.CreateTable old)) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "The engine of " + wanted().object()
                    + " cannot change while it keeps its rows. Declare a table with another name");
        }
        if (table().kind() == TableKind.DISTRIBUTED
                && !shardingKeyOf(now).equals(shardingKeyOf(wanted().definition()))) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "With another sharding key, the stored rows of "
                    + wanted().object()
                    + " would be in the wrong shards. See docs/sql/distributed.md and docs/operate/rebalance.md");
        }
        List<Setting> settings = Stream.concat(written.settings().stream(),
                old.storage()
                        .settings()
                        .stream()
                        .filter(setting -> comparison.keeps(Property.Kind.SETTING.named(setting.name()))))
                .toList();
        draft.take(wanted().step(
                Wanted.withOptions(old.with(old.definition(), written.withSettings(settings)), true, false),
                "No ALTER changes the arguments of an engine. The table has no rows of its own"
                        + (now.isKafka() ? ", and its group keeps the position." : ".")));
    }

    private static List<String> shardingKeyOf(Definition distributed) {
        return Objects.requireNonNull(distributed.storage().engine())
                .argumentList()
                .stream()
                .skip(3)
                .limit(1)
                .map(SqlText::expression)
                .toList();
    }

    void rebuild() {
        List<Property> changed = comparison.openIn(now()).stream().filter(Property::isOfLayout).toList();
        List<CatalogColumn> retyped = changedColumns().stream().filter(this::needsRebuild).toList();
        if (table().kind() != TableKind.MERGE_TREE || (changed.isEmpty() && retyped.isEmpty())) {
            return;
        }
        DdlStatement.Storage written = wanted().definition().storage();
        Predicate<Property.Kind> changes = kind -> changed.contains(kind.only());
        boolean changesKey = changes.test(Property.Kind.ORDER_BY) || changes.test(Property.Kind.PRIMARY_KEY);
        JobStatement.Rebuild statement = new JobStatement.Rebuild(wanted().name(),
                retyped.stream().map(TableSteps::typeOf).toList(),
                new DdlStatement.Storage(changes.test(Property.Kind.ENGINE) ? written.engine() : null,
                        changes.test(Property.Kind.PARTITION_BY)
                                ? Objects.requireNonNullElse(written.partitionBy(), DdlStatement.Key.NONE)
                                : null,
                        changesKey ? written.primaryKey() : null, changesKey ? written.orderBy() : null,
                        changes.test(Property.Kind.SAMPLE_BY) ? written.sampleBy() : null, List.of(), List.of()));
        if (changes.test(Property.Kind.SAMPLE_BY) && written.sampleBy() == null) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED,
                    "No statement removes SAMPLE BY from " + wanted().object() + ". Keep it in the file");
        }
        Step step = wanted().step(statement, "The file changes "
                + listed(Stream.concat(changed.stream(),
                        retyped.stream().map(column -> Property.Kind.COLUMN.named(column.name()))).toList())
                + ", so all rows are copied. The former table stays for an hour.").over(table().name());
        if (!wanted().directives().compares()) {
            step = step.with(QuerySettings.COMPARE_BEFORE_SWAP, false)
                    .losing("The rows that the new key or engine combines.");
            // A job that compares fails at the first value that a new type would change. This one does not, so the plan counts them.
            for (CatalogColumn column : retyped) {
                CatalogColumn old = now().column(column.name()).orElseThrow();
                if (old.isStored()) {
                    step = withChangedValues(step, old, column.type());
                }
            }
        }
        draft.rebuild(step, statement);
    }

    void dropColumns() {
        Definition now = now();
        Collection<String> renamed = comparison.renamesIn(now).values();
        List<String> gone = goneColumns();
        if (gone.isEmpty()) {
            return;
        }
        Step step = alter(gone.stream().<AlterAction> map(name -> new AlterAction.DropColumn(false, name)).toList(),
                "The file no longer has this.");
        List<String> lost = gone.stream().filter(name -> !renamed.contains(name)).toList();
        Optional<String> added = wanted().definition()
                .columns()
                .stream()
                .map(CatalogColumn::name)
                .filter(name -> Definition.of(wanted().object(), draft.live())
                        .filter(old -> old.column(name).isEmpty())
                        .isPresent()
                        && !wanted().directives().formerColumns().containsKey(name))
                .findFirst();
        String what = (hasRows(now) ? "The values of " : "No rows, but the field ")
                + lost.stream().map(SqlText::identifier).collect(Collectors.joining(", ")) + ".";
        draft.take(lost.isEmpty() ? step
                : (hasRows(now) ? step.over(table().name()) : step).dropping(what + added
                        .map(name -> " If " + SqlText.identifier(name) + " is a new name, write '-- renamed from "
                                + SqlText.identifier(lost.getFirst()) + "' on its line.")
                        .orElse("")));
    }

    static String listed(List<Property> properties) {
        return properties.stream().map(Property::toString).collect(Collectors.joining(", "));
    }
}
