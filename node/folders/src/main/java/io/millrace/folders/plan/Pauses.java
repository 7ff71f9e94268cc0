package io.millrace.folders.plan;

import io.millrace.catalog.definition.FillingViews;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.folders.applied.Applied;
import io.millrace.folders.definition.ObjectName;
import io.millrace.ingest.settings.ReadSettings;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Setting;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Pauses a Kafka table for those few steps during which its messages would go wrong. They wait in their topic meanwhile. A table that
 * somebody else has paused is left alone.
 */
record Pauses(PlanDraft draft, History.Flows flows) {
    private static final Setting PAUSED = new Setting(ReadSettings.PAUSED, Literal.IntegerLiteral.of(1));

    static boolean isPaused(TableEntry table) {
        return MirrorTables.setting(table, ReadSettings.PAUSED)
                .filter(value -> !Set.of("0", "false").contains(value))
                .isPresent();
    }

    /** Whether a Kafka table without views gets several that have no other way to its first messages. The first would start it. */
    boolean startsWithSeveralViews(QualifiedName queue) {
        return flows.live().viewsOf(queue).isEmpty() && flows.wanted()
                .reachedFrom(queue)
                .stream()
                .filter(view -> ViewSources.of(view)
                        .filter(source -> (source.equals(queue)
                                || FillingViews.storedSource(source, flows.wantedCatalog()).isEmpty())
                                && !draft.live()
                                        .entry(view.name())
                                        .flatMap(ViewSources::of)
                                        .equals(Optional.of(source)))
                        .isPresent())
                .count() > 1;
    }

    /** Whether its views go to another Kafka table one by one. That may share its position, which must not move for only some of them. */
    boolean handsOverSeveralViews(QualifiedName queue) {
        List<TableEntry> views = flows.live().viewsOf(queue);
        return views.size() > 1 && (flows.leaving().contains(ObjectName.table(queue)) || views.stream()
                .anyMatch(view -> flows.wantedCatalog()
                        .entry(view.name())
                        .flatMap(ViewSources::of)
                        .filter(source -> !source.equals(queue))
                        .isPresent()));
    }

    /** Creates a Kafka table that waits for its views. */
    void createPaused(Wanted queue) {
        DdlStatement.CreateTable create = (DdlStatement.CreateTable) queue.create();
        draft.take(queue.step(create.with(create.definition(), create.storage().plus(PAUSED)),
                "The table is new. It is paused until all its views are there."));
        draft.flag(queue.object(), Applied.Flag.PAUSED);
        draft.flag(queue.object(), Applied.Flag.STARTING);
    }

    void pause(QualifiedName queue, String reason) {
        ObjectName object = ObjectName.table(queue);
        if (!isPaused(draft.catalog().require(queue))) {
            draft.take(Step.of(object,
                    new DdlStatement.AlterTable(queue, null, List.of(new AlterAction.ModifySetting(List.of(PAUSED)))),
                    reason));
            draft.flag(object, Applied.Flag.PAUSED);
        }
        if (flows.live().viewsOf(queue).isEmpty()) {
            draft.flag(object, Applied.Flag.STARTING);
        }
    }

    void resume(Wanted queue) {
        if (draft.flagsOf(queue.object()).contains(Applied.Flag.PAUSED)
                && isPaused(draft.catalog().require(queue.name()))
                && !queue.definition().properties().containsKey(Differences.PAUSE)) {
            draft.take(Step.of(queue.object(),
                    new DdlStatement.AlterTable(queue.name(), null,
                            List.of(new AlterAction.ResetSetting(List.of(ReadSettings.PAUSED)))),
                    "The pause ends."), Applied.Flag.PAUSED, Applied.Flag.STARTING);
        }
    }
}
