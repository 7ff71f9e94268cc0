package io.millrace.database.statement.system;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Retry;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.ingest.consume.ConsumerCommand;
import io.millrace.ingest.seek.SeekCommand;
import io.millrace.ingest.seek.SeekTarget;
import io.millrace.ingest.seek.TableSeek;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SeekClause;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.calendar.GivenTime;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** SYSTEM STOP, START, PAUSE, CANCEL and REFRESH, and SEEK, which moves a table's positions for the whole cluster. */
public record ControlConsumers(Supplier<Catalog> catalog, LiveTables tables,
        Ticker ticker) implements StatementTask<Statement.SystemCommand> {
    private static final Duration HALT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration HALT_PAUSE = Duration.ofMillis(20);

    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        QueryContext context = call.context();
        boolean isForAll = command.action().words().endsWith(" ALL BACKGROUND");
        QualifiedName name = command.target();
        if (isForAll != (name == null) || command.argument() != null || !command.modifiers().isEmpty()) {
            throw new UserException(ErrorCode.SYNTAX_ERROR,
                    "Syntax error: expected either one table or ALL BACKGROUND in " + command.title());
        }
        List<TableEntry> chosen = name == null
                ? catalog.get()
                        .tables()
                        .filter(table -> kafka(table).filter(queue -> !queue.settings().reading().isPaused())
                                .isPresent())
                        .toList()
                : List.of(require(name.inDatabase(context.currentDatabase())).entry());
        if (command.seek() != null) {
            SeekCommand order = order(command.seek());
            seekWarning(chosen.getFirst(), order.target()).ifPresent(context::notice);
            return answer(call, seek(chosen.getFirst().name(), order));
        }
        give(chosen, ConsumerCommand.valueOf(command.action().words().split(" ", 2)[0]), context);
        return call.done();
    }

    /** A mirror cannot notice every seek. Pure. */
    public static Optional<String> seekWarning(TableEntry table, SeekTarget target) {
        if (!MirrorTables.isQueue(table) || target.equals(SeekTarget.Edge.EARLIEST)) {
            return Optional.empty();
        }
        return Optional.of(
                "If this passes over messages, the mirror differs from its source until a snapshot that begins later."
                        + " If one is under way, do not prune the rows that it seems to lack.");
    }

    /** Moves the table's positions for the whole cluster. */
    public List<TableSeek.Moved> seek(QualifiedName table, SeekCommand order) {
        return require(table).access().seek(order);
    }

    private Optional<KafkaEngine> kafka(TableEntry table) {
        return tables.engine(table.uuid()).filter(KafkaEngine.class::isInstance).map(KafkaEngine.class::cast);
    }

    private KafkaEngine require(QualifiedName name) {
        TableEntry table = catalog.get().require(name);
        return kafka(table).orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS, "Table " + name
                + " has no controllable background activity: "
                + tables.reason(table).orElse("it is not a Kafka table")));
    }

    private void give(List<TableEntry> chosen, ConsumerCommand command, QueryContext context) {
        chosen.forEach(table -> tables.consumption().give(table, command));
        Deadline deadline = Deadline.after(ticker, HALT_TIMEOUT);
        for (TableEntry table : chosen) {
            BooleanSupplier hasHalted = () -> !tables.consumption().isHalting(table);
            if (command.halts() && !Retry.every(HALT_PAUSE).await(deadline, hasHalted, context::checkRunning)) {
                throw new UserException(ErrorCode.TIMEOUT_EXCEEDED,
                        "Table " + table.name() + " is stopped, but after " + HALT_TIMEOUT.toSeconds()
                                + " s a block may still be committed. See state_reason in system.kafka_consumers");
            }
        }
    }

    private static SeekCommand order(SeekClause clause) {
        SeekTarget target = switch (clause.to()) {
            case EARLIEST -> SeekTarget.Edge.EARLIEST;
            case LATEST -> SeekTarget.Edge.LATEST;
            case OFFSET -> new SeekTarget.At(Long.parseLong(clause.value()));
            case TIMESTAMP -> new SeekTarget.Since(GivenTime.parse("TIMESTAMP", clause.value()));
        };
        return new SeekCommand(clause.topic(), clause.partition(), target);
    }

    private static QueryResult answer(StatementCall call, List<TableSeek.Moved> moved) {
        return call.texts(List.of("topic", "partition", "previous_offset", "next_offset"), moved.stream()
                .map(each -> List.of(each.topic(), Integer.toString(each.topicPartition()),
                        each.previousOffset().isPresent() ? Long.toString(each.previousOffset().getAsLong()) : "",
                        Long.toString(each.nextOffset())))
                .toList());
    }
}
