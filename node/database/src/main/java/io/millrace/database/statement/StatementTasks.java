package io.millrace.database.statement;

import io.millrace.database.session.QueryResult;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SystemAction;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The task for each kind of statement. Of several that would take a statement, the one added first gets it. Filled once, then only read. */
public final class StatementTasks {
    private final List<Entry<?>> entries = new ArrayList<>();
    private final Map<SystemAction, StatementTask<Statement.SystemCommand>> commands = new EnumMap<>(
            SystemAction.class);

    private record Entry<S extends Statement>(Class<S> kind, StatementTask<S> task) {
        boolean takes(Statement statement, QueryContext context) {
            return kind.isInstance(statement) && task.takes(kind.cast(statement), context);
        }

        QueryResult run(Statement statement, StatementCall call) {
            return task.run(kind.cast(statement), call);
        }
    }

    public <S extends Statement> void add(Class<S> kind, StatementTask<S> task) {
        entries.add(new Entry<>(kind, task));
    }

    /** For a feature's special case of a statement that the node has a task for. */
    public <S extends Statement> void addFirst(Class<S> kind, StatementTask<S> task) {
        entries.addFirst(new Entry<>(kind, task));
    }

    public void add(Set<SystemAction> actions, StatementTask<Statement.SystemCommand> task) {
        actions.forEach(action -> commands.put(action, task));
    }

    /** @throws UserException NOT_IMPLEMENTED (48) for a SYSTEM command without a task, SUPPORT_IS_DISABLED (344) for others */
    public QueryResult run(Statement statement, StatementCall call) {

        return run(entries.stream(), statement, call);
    }

    /** For a task that has prepared a statement, and leaves it to those that were added later. */
    public QueryResult runAfter(StatementTask<?> task, Statement statement, StatementCall call) {
        return run(entries.stream().dropWhile(entry -> !entry.task().equals(task)).skip(1), statement, call);
    }

    private QueryResult run(Stream<Entry<?>> candidates, Statement statement, StatementCall call) {
        Optional<Entry<?>> taking = candidates
                .filter(entry -> entry.takes(statement, call.context()))
                .findFirst();
        if (taking.isEmpty() && statement instanceof Statement.SystemCommand command) {
            StatementTask<Statement.SystemCommand> task = commands.get(command.action());
            if (task == null) {
                throw new UserException(ErrorCode.NOT_IMPLEMENTED, command.title() + " is not supported");
            }
            return task.run(command, call);
        }
        return taking
                .orElseThrow(() -> new UserException(ErrorCode.SUPPORT_IS_DISABLED,
                        "This node runs without the feature for this statement"))
                .run(statement, call);
    }
}
