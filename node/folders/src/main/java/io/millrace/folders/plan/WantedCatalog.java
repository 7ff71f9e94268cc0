package io.millrace.folders.plan;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogMachine;
import io.millrace.catalog.definition.EngineName;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.statement.define.DraftDdl;
import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.ObjectName;
import io.millrace.folders.definition.Secrets;
import io.millrace.folders.file.Declaration;
import io.millrace.folders.file.Mistake;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.syntax.ViewSecurity;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the catalog that the files describe, by running their statements in memory. So it finds all their mistakes, and an order in which
 * the objects can be created. Objects of others are in it as the cluster has them. Used once.
 */
final class WantedCatalog {
    private final Folder folder;
    private final Catalog live;
    private final DraftDdl ddl;
    private final AuthorRights rights;
    /** The objects that a mirror maintains. They stay as the cluster has them. */
    private final Set<ObjectName> ofMirrors;
    private final Map<ObjectName, Set<ObjectName>> named = new HashMap<>();
    /** The objects that are new, gone or different, and the views that read one of them. Only these need to be checked. */
    private final Set<ObjectName> touched;
    private final Map<ObjectName, Wanted> objects = new LinkedHashMap<>();
    private final List<Mistake> mistakes = new ArrayList<>();
    private final List<Remark> waits = new ArrayList<>();
    private Catalog catalog;

    /** @param leaving the objects that the cluster has, and will not have under that name */
    WantedCatalog(Folder folder, Catalog live, Set<ObjectName> leaving, Set<ObjectName> ofMirrors, DraftDdl ddl) {
        this.folder = folder;
        this.live = live;
        this.ddl = ddl;
        this.rights = new AuthorRights(ddl.context().principal());
        this.ofMirrors = ofMirrors;
        this.touched = new HashSet<>(leaving);
        Map<ObjectName, Declaration> declared = folder.files().declarations();
        declared.forEach((object, declaration) -> named.put(object, declaration.named(folder.database())));
        Set<QualifiedName> absent = Stream
                .concat(declared.keySet().stream().filter(object -> !ofMirrors.contains(object)), leaving.stream())
                .flatMap(object -> object.entryIn(live).stream())
                .flatMap(table -> Stream.concat(Stream.of(table.name()), table.innerTable().stream()))
                .collect(Collectors.toSet());
        this.catalog = PlanDraft.withoutJobs(live).onlyTables(table -> !absent.contains(table.name()));
        for (ObjectName object : leaving) {
            if (object.kind() == ObjectName.Kind.FUNCTION) {
                catalog = CatalogMachine.apply(catalog, new DdlStatement.DropFunction(true, object.name().name(), null))
                        .next();
            }
        }
        addAll();
    }

    Catalog catalog() {
        return catalog;
    }

    /** Returns the objects without a mistake, each after those that it needs. */
    Map<ObjectName, Wanted> objects() {
        return objects;
    }

    List<Mistake> mistakes() {
        return mistakes;
    }

    /** Returns a remark for each object that cannot be planned before a mirrored database has one more table. */
    List<Remark> waits() {
        return waits;
    }

    /** The syntax does not show all that a statement needs, so those that fail are tried again while any other succeeds. */
    private void addAll() {
        Set<Declaration> open = new LinkedHashSet<>();
        Set<ObjectName> seen = new HashSet<>();
        folder.files()
                .declarations()
                .values()
                .stream()
                .sorted(Comparator.comparing((Declaration each) -> each.object().kind())
                        .thenComparing(this::readsKafka))
                .forEach(each -> sort(each, seen, open));
        Map<ObjectName, UserException> errors = new HashMap<>();
        for (int left = Integer.MAX_VALUE; open.size() < left;) {
            left = open.size();
            open.removeIf(declared -> {
                try {
                    add(declared);
                    return true;
                } catch (UserException e) {
                    if (e.isOfStatement()) {
                        throw e;
                    }
                    errors.put(declared.object(), e);
                    return false;
                }
            });
        }
        Set<ObjectName> failed = new HashSet<>();
        for (Declaration declared : open) {
            explain(declared, Objects.requireNonNull(errors.get(declared.object())), failed);
            failed.add(declared.object());
        }
    }

    /** The views of Kafka tables come last, so that no message is read before the rest of its pipeline is there. */
    private boolean readsKafka(Declaration declared) {
        return declared.statement() instanceof DdlStatement.CreateMaterializedView && namedBy(declared)
                .stream()
                .map(folder.files().declarations()::get)
                .anyMatch(other -> other != null && other.statement() instanceof DdlStatement.CreateTable table
                        && table.storage().engine() != null
                        && EngineName.find(table.storage().engine().name()).equals(Optional.of(EngineName.KAFKA)));

    }

    private Set<ObjectName> namedBy(Declaration declared) {
        return Objects.requireNonNull(named.get(declared.object()));
    }

    private void sort(Declaration declared, Set<ObjectName> seen, Set<Declaration> sorted) {
        if (seen.add(declared.object())) {
            namedBy(declared).stream()
                    .map(folder.files().declarations()::get)
                    .filter(Objects::nonNull)
                    .forEach(first -> sort(first, seen, sorted));
            sorted.add(declared);
        }
    }

    private void explain(Declaration declared, UserException error, Set<ObjectName> failed) {
        Optional<ObjectName> awaited = namedBy(declared).stream()
                .filter(other -> waits.stream().anyMatch(wait -> wait.object().equals(other))
                        || (other.kind() == ObjectName.Kind.TABLE
                                && error.code() == ErrorCode.UNKNOWN_TABLE && other.entryIn(catalog).isEmpty()
                                && !folder.files().declarations().containsKey(other)
                                && Definition.listingOf(Objects.requireNonNull(other.name().database()), catalog)
                                        .isPresent()
                                && SyntaxTrees.any(declared.statement(), other.name()::equals)))
                .findFirst();
        boolean followsFromOther = namedBy(declared).stream()
                .anyMatch(
                        other -> failed.contains(other) || folder.files().brokenNames().contains(other.name().name()));
        if (awaited.isPresent()) {
            waits.add(new Remark(Remark.Kind.MIRROR, declared.object(),
                    declared.object() + " needs " + awaited.get()
                            + ", which a mirror has yet to create. It is planned then."));
        } else if (!followsFromOther) {
            mistakes.add(declared.mistake(error));
        }
    }

    private void add(Declaration declared) {
        ObjectName object = declared.object();
        Stream.concat(Stream.of(object), namedBy(declared).stream().filter(other -> other.entryIn(live).isPresent()))
                .forEach(rights::require);
        DdlStatement written = Wanted.withOptions(declared.statement(), false, false);
        switch (written) {
            case DdlStatement.CreateTableOrView create -> addTable(declared, create);
            case DdlStatement.CreateDatabase create -> {
                Catalog made = PlanDraft.withDatabase(create, catalog.onlyTables(_ -> false), ddl);
                addOther(declared, create, made,
                        catalog.database(create.name()).isPresent() ? catalog : catalog.plus(made));
            }
            case DdlStatement.CreateNamedCollection create -> {
                var _ = NamedCollection.isDoneByConfiguration(create, ddl.collectionsOf(live));
                addOther(declared, create, CatalogMachine.propose(Catalog.NOTHING, create).next(),
                        catalog.plus(CatalogMachine.propose(Catalog.NOTHING, withHiddenValues(create)).next()));
            }
            default -> {
                Catalog next = CatalogMachine.propose(catalog, Wanted.withOptions(written, true, false)).next();
                addOther(declared, written, next, next);
            }
        }
    }

    /** The tables that use a collection are checked with its real values, also where the file hides them. */
    private DdlStatement withHiddenValues(DdlStatement.CreateNamedCollection create) {
        Map<String, DdlStatement.CollectionEntry> stored = Optional.ofNullable(live.collections().get(create.name()))
                .map(NamedCollection::entries)
                .orElse(Map.of());
        return new DdlStatement.CreateNamedCollection(false, create.name(), null, create.entries()
                .stream()
                .map(entry -> Settings.text(entry.value()).equals(Secrets.HIDDEN)
                        ? stored.getOrDefault(entry.key(), entry)
                        : entry)
                .toList());
    }

    private void addOther(Declaration declared, DdlStatement create, Catalog made, Catalog next) {
        objects.put(declared.object(),
                new Wanted(declared, create, Definition.of(declared.object(), made).orElseThrow(), false));
        catalog = next;
    }

    private void addTable(Declaration declared, DdlStatement.CreateTableOrView written) {
        ObjectName object = declared.object();
        boolean isOfMirror = ofMirrors.contains(object);
        Catalog before = isOfMirror ? catalog.onlyTables(table -> !table.name().equals(object.name())) : catalog;
        DraftDdl.Drafted drafted = ddl.propose(written, declared.settings(), before);
        Definition definition = Definition.of(object, drafted.step().next()).orElseThrow();
        ViewSecurity security = ViewSecurity.of(written);
        boolean leavesDefiner = security == null ? !(written instanceof DdlStatement.CreateView)
                : security.kind() == ViewSecurity.Kind.DEFINER
                        && (security.definer() == null || security.definer().isEmpty());
        Optional<Definition> actual = Definition.of(object, live);
        Wanted wanted = new Wanted(declared, toSend(drafted.statement(), written), definition, leavesDefiner);
        boolean isTouched = namedBy(declared).stream().anyMatch(touched::contains)
                || actual.filter(now -> new Differences(wanted, true).from(now).isEmpty()).isEmpty();
        if (isTouched && !isOfMirror) {
            touched.add(object);
            check(drafted, before);
        }
        objects.put(object, wanted);
        if (!isOfMirror) {
            catalog = withAddedColumns(object, actual, ddl.after(drafted));
        }
    }

    private void check(DraftDdl.Drafted drafted, Catalog before) {
        try {
            ddl.check(drafted, before);
        } catch (UserException e) {
            if (e.code() != ErrorCode.ACCESS_DENIED) {
                throw e;
            }
            // A user who may not create the object can still see a plan, and the plan names the grants that its steps lack.
            drafted.step()
                    .next()
                    .entry(((DdlStatement.CreateTableOrView) drafted.statement()).name())
                    .flatMap(TableEntry::query)
                    .filter(query -> !query.hasParameters())
                    .ifPresent(query -> ddl.describe(query, before));
        }
    }

    /** The node fills in the definer, and the hidden table of an incremental view, again when it gets the statement. */
    private static DdlStatement toSend(DdlStatement complete, DdlStatement.CreateTableOrView written) {
        DdlStatement.CreateTableOrView create = (DdlStatement.CreateTableOrView) Wanted.withOptions(complete, false,
                false);
        if (create instanceof DdlStatement.CreateMaterializedView view && view.refresh() != null
                && view.refresh().isIncremental()) {
            create = create.with(create.name(), written.definition(), written.storage(), create.comment());
        }
        return ViewSecurity.of(create) == null ? create : ViewSecurity.replaced(create, ViewSecurity.of(written));
    }

    /** The columns that Kafka tables have added will stay, so a view that takes all columns gets them. */
    private static Catalog withAddedColumns(ObjectName object, Optional<Definition> actual, Catalog next) {
        TableEntry table = TableSteps.storingTable(object, next);
        List<AlterAction> added = actual.stream()
                .flatMap(now -> now.columns().stream().filter(column -> now.hasAdded(column.name())))
                .<AlterAction> map(column -> new AlterAction.AddColumn(true, column.written(), null))
                .toList();
        return added.isEmpty() || !table.kind().has(TableKind.Feature.ADD_COLUMN) ? next
                : CatalogMachine.apply(next, new DdlStatement.AlterTable(table.name(), null, added)).next();
    }
}
