package io.millrace.folders.plan;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.folders.applied.Applied;
import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.ObjectName;
import io.millrace.folders.definition.Property;
import io.millrace.ingest.settings.DebeziumSettings;
import io.millrace.pipelines.mirror.CreateMirroredDatabase;
import io.millrace.pipelines.mirror.TopicGlob;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.ViewSecurity;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The steps that are alike for many kinds of object, and those for databases, functions and named collections. */
record ObjectSteps(PlanDraft draft) {

    void create(Wanted wanted) {
        boolean isEmptyDatabase = wanted.object().kind() == ObjectName.Kind.DATABASE
                && draft.catalog().database(wanted.name().name()).isPresent();
        if (isEmptyDatabase) {
            draft.take(Step.of(wanted.object(),
                    new DdlStatement.Drop(Statement.EntityKind.DATABASE, false, false, List.of(wanted.name()), null,
                            false),
                    "Its creation was interrupted, and it has no tables."));
        }
        draft.take(wanted.step(wanted.create(), "It is new."));
    }

    /** Whether an apply was killed between the statements that make a mirrored database. */
    static boolean isHalfMade(Wanted wanted, Optional<Applied> applied, Catalog live) {
        return wanted.create() instanceof DdlStatement.CreateDatabase create
                && CreateMirroredDatabase.isMirrored(create)
                && applied.filter(last -> last.has(Applied.Flag.CREATED)).isPresent()
                && live.database(create.name())
                        .filter(database -> Set.of(MirrorTables.TOPICS).containsAll(database.tables().keySet()))
                        .isPresent();
    }

    /** Views name their tables, and no statement changes both at once. So only a table without materialized views can be renamed. */
    void rename(Wanted wanted, QualifiedName former, RowPaths live) {
        Stream.concat(live.viewsOf(former).stream(), live.writersOf(former).stream()).findFirst().ifPresent(view -> {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    former + " cannot be renamed while " + draft.rights().nameOf(view)
                            + " reads it or writes to it. Keep its name, and declare a view with the new one");
        });
        draft.take(Step.of(wanted.object(),
                new DdlStatement.Rename(List.of(new DdlStatement.RenamePair(false, former, wanted.name())), null),
                "The file says that it is renamed."));
    }

    void modifyCommentAndDefiner(ObjectComparison comparison) {
        Wanted wanted = comparison.wanted();
        Set<Property> open = comparison.openIn(draft.definitionOf(wanted.object()));
        DdlStatement.CreateTableOrView create = (DdlStatement.CreateTableOrView) wanted.definition().statement();
        if (open.contains(Property.Kind.DEFINER.only())) {
            draft.take(alter(wanted, wanted.name(), List.of(new AlterAction.ModifySecurity(
                    Objects.requireNonNullElse(ViewSecurity.of(create),
                            new ViewSecurity(ViewSecurity.Kind.INVOKER, null)))),
                    "The file has another definer."));
        }
        if (open.contains(Property.Kind.COMMENT.only())) {
            draft.take(alter(wanted, wanted.name(),
                    List.of(new AlterAction.ModifyComment(Objects.requireNonNullElse(create.comment(), ""))),
                    "The file has another comment."));
        }
    }

    private static Step alter(Wanted wanted, QualifiedName table, List<AlterAction> actions, String reason) {
        return wanted.step(new DdlStatement.AlterTable(table, null, actions), reason);
    }

    /** Changes a function, a named collection or a mirrored database. */
    void change(ObjectComparison comparison) {
        Wanted wanted = comparison.wanted();
        Set<Property> open = comparison.openIn(draft.definitionOf(wanted.object()));
        if (open.isEmpty()) {
            return;
        }
        List<String> names = open.stream().map(Property::name).filter(name -> !name.isEmpty()).toList();
        switch (wanted.create()) {
            case DdlStatement.CreateNamedCollection create -> {
                List<DdlStatement.CollectionEntry> set = create.entries()
                        .stream()
                        .filter(entry -> names.contains(entry.key()))
                        .toList();
                draft.take(wanted.step(new DdlStatement.AlterNamedCollection(false, create.name(), null, set,
                        names.stream()
                                .filter(name -> set.stream().noneMatch(entry -> entry.key().equals(name)))
                                .toList()),
                        "The file has other values."));
            }
            case DdlStatement.CreateDatabase create -> changeMirrors(wanted, create, names);
            default -> draft.take(wanted.step(wanted.replacing(true, false), "The file has another body."));
        }
    }

    /** Each table of a mirrored database has a copy of the settings. The list of topics changes last, so a plan after a kill finds the rest. */
    private void changeMirrors(Wanted wanted, DdlStatement.CreateDatabase create, List<String> names) {
        TableEntry listing = Definition.listingOf(create.name(), draft.catalog()).orElseThrow();
        List<Expression> arguments = Objects.requireNonNull(create.engine()).argumentList();
        if (names.contains("kafka_group_name")
                || !listing.engine().orElseThrow().argumentList().getFirst().equals(arguments.getFirst())) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "The brokers and the group of a mirrored database cannot change."
                            + " Declare a database with another name. If brokers may move, name them in a named collection");
        }
        List<String> copied = names.stream().filter(name -> !DebeziumSettings.OF_DATABASE.contains(name)).toList();
        for (TableEntry queue : draft.catalog().requireDatabase(create.name()).tables().values()) {
            List<String> own = copied.stream()
                    .filter(name -> wanted.definition().settings().containsKey(name)
                            || MirrorTables.setting(queue, name).isPresent())
                    .toList();
            if (MirrorTables.isQueue(queue) && !own.isEmpty()) {
                draft.take(alter(wanted, queue.name(), TableSteps.settingChanges(own, wanted.definition()),
                        "The file has other settings for the database."));
            }
        }
        List<AlterAction> actions = new ArrayList<>(TableSteps.settingChanges(names, wanted.definition()));
        actions.addFirst(new AlterAction.ModifySetting(List.of(new Setting("kafka_topic_list",
                new Literal.StringLiteral(new TopicGlob(Settings.text(arguments.getLast())).pattern())))));
        draft.take(alter(wanted, listing.name(), actions, "The file has other topics or settings for the database."));
    }
}
