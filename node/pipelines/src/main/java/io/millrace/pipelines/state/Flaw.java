package io.millrace.pipelines.state;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.sql.access.Need;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * What is wrong with the definitions of a pipeline.
 *
 * @param subject the table or view to repair; empty if there is none, or the user may not see it
 * @param reason  as in {@code system.tables.reason_not_usable}, or empty
 * @param grant   the statement that gives a view's definer what it lacks, if there is a {@linkplain LostGrant safe one}
 */
record Flaw(Kind kind, Optional<QualifiedName> subject, String reason, Optional<String> grant) {
    /** The worst first. */
    enum Kind {
        TABLE_DETACHED, TABLE_UNUSABLE, NO_VIEW, ALL_VIEWS_DETACHED, TARGET_DETACHED, TARGET_MISSING, VIEW_UNUSABLE,
        VIEW_DETACHED
    }

    Flaw(Kind kind, Optional<QualifiedName> subject, String reason) {
        this(kind, subject, reason, Optional.empty());
    }

    /** The worst flaw. {@code reasons} tells why an attached table or view cannot be used. */
    static Optional<Flaw> of(Flow flow, Function<TableEntry, Optional<String>> reasons) {
        TableEntry table = flow.table();
        if (table.isDetached()) {
            return Optional.of(about(Kind.TABLE_DETACHED, table.name(), ""));
        }
        return reasons.apply(table)
                .map(reason -> about(Kind.TABLE_UNUSABLE, table.name(), reason))
                .or(() -> flow.edges().isEmpty()
                        ? Optional.of(new Flaw(Kind.NO_VIEW, Optional.empty(), ""))
                        : flow.edges()
                                .stream()
                                .flatMap(edge -> of(flow, edge, reasons).stream())
                                .min(Comparator.comparing(Flaw::kind)));
    }

    private static Optional<Flaw> of(Flow flow, Flow.Edge edge, Function<TableEntry, Optional<String>> reasons) {
        if (!edge.isAttached()) {
            return edge.view()
                    .map(view -> about(flow.isRead() ? Kind.VIEW_DETACHED : Kind.ALL_VIEWS_DETACHED, view.name(), ""));
        }
        if (edge.found().isEmpty() || edge.found().get().isDetached()) {
            return Optional
                    .of(about(edge.found().isEmpty() ? Kind.TARGET_MISSING : Kind.TARGET_DETACHED, edge.target(), ""));
        }
        return edge.view().flatMap(view -> reasons.apply(view).map(reason -> unusable(view, edge, reason)));
    }

    private static Flaw unusable(TableEntry view, Flow.Edge edge, String reason) {
        return new Flaw(Kind.VIEW_UNUSABLE, Optional.of(view.name()), reason,
                view.definer().flatMap(definer -> LostGrant.statement(reason, definer, edge.source(), edge.target())));
    }

    private static Flaw about(Kind kind, QualifiedName subject, String reason) {
        return new Flaw(kind, Optional.of(subject), reason);
    }

    /** Without the name that the viewer may not see. A reason may name any table of a view's query. */
    Flaw shownTo(Principal viewer) {
        if (subject.isEmpty()) {
            return this;
        }
        String database = Objects.requireNonNull(subject.get().database());
        if (!viewer.maySee(database, subject.get().name())) {
            return new Flaw(kind, Optional.empty(), "");
        }
        return viewer.may(new Need(Privilege.SHOW_COLUMNS, GrantTarget.table(database, subject.get().name())))
                ? this
                : new Flaw(kind, subject, "");
    }
}
