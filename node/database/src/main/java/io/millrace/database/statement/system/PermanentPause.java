package io.millrace.database.statement.system;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.define.LoggedDdl;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.ingest.settings.ReadSettings;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.AlterAction;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SystemAction;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;

/**
 * SYSTEM PAUSE … PERMANENTLY, and the SYSTEM START that ends it. The pause is a setting of the Kafka table, so the DDL log brings it to all
 * nodes, also to those that start later.
 *
 * @param others gets all other commands, and a START after its table's setting is gone
 */
public record PermanentPause(LoggedDdl logged, StatementTask<Statement.SystemCommand> others)
        implements
            StatementTask<Statement.SystemCommand> {
    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        Optional<QualifiedName> name = Optional.ofNullable(command.target()).map(call::fullName);
        Optional<KafkaEngine> queue = name.flatMap(logged.catalog().catalog()::attached)
                .flatMap(table -> logged.tables().engine(table.uuid()))
                .filter(KafkaEngine.class::isInstance)
                .map(KafkaEngine.class::cast);
        if (command.modifiers().equals(List.of("PERMANENTLY")) && command.argument() == null) {
            TableEntry table = logged.catalog().catalog().require(name.orElseThrow());
            if (table.kind() != TableKind.KAFKA) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "Table " + table.name() + " is not a Kafka table");
            }
            alter(table, new AlterAction.ModifySetting(
                    List.of(new Setting(ReadSettings.PAUSED, (Literal) SqlParser.parseExpression("1")))), call);
            return call.done();
        }
        if (command.action() == SystemAction.START && command.modifiers().isEmpty() && command.argument() == null) {
            queue.filter(table -> table.settings().reading().isPaused())
                    .ifPresent(table -> alter(table.entry(), new AlterAction.ResetSetting(List.of(ReadSettings.PAUSED)),
                            call));
        }
        return others.run(command, call);
    }

    /** The grant for the SYSTEM command is enough. */
    private void alter(TableEntry table, AlterAction action, StatementCall call) {
        logged.storage().rescue().requireOff();
        var _ = logged.ddl()
                .execute(new DdlStatement.AlterTable(table.name(), null, List.of(action)), table.database(),
                        logged.timeout(call.context()),
                        _ -> List.of());
    }
}
