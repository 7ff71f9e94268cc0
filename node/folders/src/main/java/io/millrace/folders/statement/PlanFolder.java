package io.millrace.folders.statement;

import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.folders.file.StandIns;
import io.millrace.sql.syntax.Statement;

/** Runs SYSTEM PLAN FOLDER. Thread-safe. */
public record PlanFolder(FolderNode node) implements StatementTask<Statement.SystemCommand> {

    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        FolderRequest request = FolderRequest.of(call.context());
        FolderNode.Made made = node.plan(request.folder(), call.context());
        PlanRows answer = new PlanRows();
        answer.addRemarks(made.plan());
        made.plan()
                .steps()
                .forEach(planned -> answer.add("step", planned.step(),
                        planned.step().table().flatMap(made.rows()::shownSizeOf)));
        long newCount = made.plan()
                .after()
                .keySet()
                .stream()
                .filter(object -> !made.stored().containsKey(object) && !made.plan().during().containsKey(object))
                .count();
        if (newCount > 0) {
            answer.add("note", "",
                    newCount + (newCount == 1 ? " object is" : " objects are")
                            + " in the cluster already. With apply, the folder takes "
                            + (newCount == 1 ? "it" : "them") + " over.");
        }
        request.standIns()
                .ifPresent(_ -> StandIns.topicsOf(request.folder().files())
                        .forEach(topic -> answer.add("topic", topic, "")));
        return call.rows(answer.block());
    }
}
