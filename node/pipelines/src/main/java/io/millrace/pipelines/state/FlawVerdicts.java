package io.millrace.pipelines.state;

import io.millrace.pipelines.state.PipelineVerdict.Action;
import io.millrace.pipelines.state.PipelineVerdict.Severity;
import io.millrace.pipelines.state.PipelineVerdict.State;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;

/** The part of the {@link Diagnosis} that is about definitions. Pure. */
final class FlawVerdicts {
    private FlawVerdicts() {}

    static PipelineVerdict of(Flaw flaw, QualifiedName table) {
        String named = flaw.subject().map(name -> " " + SqlText.name(name)).orElse("");
        return switch (flaw.kind()) {
            case TABLE_DETACHED -> attaching(flaw, PipelineVerdict.of(State.DETACHED, Severity.NOTICE,
                    "The table is detached, so nothing is read.", "Attach it to read on where it stopped."));
            case TABLE_UNUSABLE -> PipelineVerdict.of(State.UNUSABLE, Severity.ERROR,
                    "The table cannot be opened, so nothing is read.", "Mend the cause that the error names.")
                    .because(flaw.reason());
            case NO_VIEW -> PipelineVerdict.of(State.NO_VIEW, Severity.NOTICE,
                    "No materialized view reads from the table, so nothing is read.", "Create a view to start reading.")
                    .offering(Action.CREATE_VIEW, "CREATE MATERIALIZED VIEW "
                            + SqlText.name(new QualifiedName(table.database(), table.name() + "_rows"))
                            + " ENGINE = MergeTree ORDER BY tuple() AS SELECT * FROM " + SqlText.name(table));
            case ALL_VIEWS_DETACHED -> attaching(flaw, PipelineVerdict.of(State.NO_VIEW, Severity.WARNING,
                    "The view" + named + " is detached and no other reads the table, so nothing is read.",
                    "Attach the view to read on where it stopped."));
            case TARGET_DETACHED -> attaching(flaw, PipelineVerdict.of(State.UNUSABLE, Severity.ERROR,
                    "The target table" + named + " is detached, so nothing can be committed.", "Attach it."));
            case TARGET_MISSING -> PipelineVerdict.of(State.UNUSABLE, Severity.ERROR,
                    "The target table" + named + " does not exist, so nothing can be committed.",
                    "Create that table, or drop the view that writes to it.");
            case VIEW_UNUSABLE -> ofUnusableView(flaw, named).because(flaw.reason());
            case VIEW_DETACHED -> attaching(flaw, PipelineVerdict.of(State.RUNNING, Severity.WARNING,
                    "The view" + named + " is detached, and misses the messages that the others get.",
                    "Attach it, or drop it."));
        };
    }

    private static PipelineVerdict attaching(Flaw flaw, PipelineVerdict verdict) {
        return flaw.subject()
                .map(name -> verdict.offering(Action.ATTACH, "ATTACH TABLE " + SqlText.name(name)))
                .orElse(verdict);
    }

    private static PipelineVerdict ofUnusableView(Flaw flaw, String named) {
        return flaw.grant()
                .map(grant -> PipelineVerdict.of(State.UNUSABLE, Severity.ERROR,
                        "The definer of the view" + named + " lacks a grant, so nothing can be committed.",
                        "Give the grant back, or give the view another definer.").offering(Action.GRANT, grant))
                .orElseGet(() -> PipelineVerdict.of(State.UNUSABLE, Severity.ERROR,
                        "The view" + named + " cannot run, so nothing can be committed.",
                        "Mend the cause that reason_not_usable of system.tables names, or drop the view."));
    }
}
