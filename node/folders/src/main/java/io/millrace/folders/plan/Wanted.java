package io.millrace.folders.plan;

import io.millrace.folders.definition.Definition;
import io.millrace.folders.definition.ObjectName;
import io.millrace.folders.file.Declaration;
import io.millrace.folders.file.Directives;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Statement;

/**
 * An object as the files want it.
 *
 * @param create the statement that would create it. It means the same in every session, and has no options
 * @param leavesDefiner whether the file names no user, so that the object may keep the one that it runs as
 */
record Wanted(Declaration declared, DdlStatement create, Definition definition, boolean leavesDefiner) {

    ObjectName object() {
        return declared.object();
    }

    QualifiedName name() {
        return object().name();
    }

    Directives directives() {
        return declared.directives();
    }

    Step step(Statement statement, String reason) {
        return Step.of(object(), statement, reason).with(declared.settings());
    }

    /** Returns the statement that takes the place of an object with this name. */
    DdlStatement replacing(boolean replaces, boolean populates) {
        return withOptions(create, replaces, populates);
    }

    /** Returns a CREATE without IF NOT EXISTS, UUID and ON CLUSTER. */
    static DdlStatement withOptions(DdlStatement create, boolean replaces, boolean populates) {
        return switch (create) {
            case DdlStatement.CreateTable s -> new DdlStatement.CreateTable(
                    replaces ? DdlStatement.CreateMode.CREATE_OR_REPLACE : DdlStatement.CreateMode.CREATE,
                    s.temporary(), false, s.name(), null, null,
                    s.definition(), s.storage(), s.as(), s.comment());
            case DdlStatement.CreateView s ->
                new DdlStatement.CreateView(replaces, false, s.name(), null, null, s.definition(), s.query(),
                        s.comment(), s.security());
            case DdlStatement.CreateMaterializedView s ->
                new DdlStatement.CreateMaterializedView(replaces, false, s.name(), null, null, s.target(),
                        s.definition(), s.storage(), populates, s.refresh(), s.query(), s.comment(), s.security());
            case DdlStatement.CreateFunction s ->
                new DdlStatement.CreateFunction(replaces, false, s.name(), null, s.lambda());
            case DdlStatement.CreateDatabase s ->
                new DdlStatement.CreateDatabase(false, s.name(), null, s.engine(), s.settings(), s.comment());
            case DdlStatement.CreateNamedCollection s ->
                new DdlStatement.CreateNamedCollection(false, s.name(), null, s.entries());
            default -> throw new IllegalArgumentException("not a CREATE: " + create.getClass());
        };
    }
}
