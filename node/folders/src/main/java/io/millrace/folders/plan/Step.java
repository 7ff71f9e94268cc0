package io.millrace.folders.plan;

import io.millrace.folders.definition.ObjectName;
import io.millrace.folders.definition.Secrets;
import io.millrace.sql.settings.SettingKey;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.JobStatement;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.values.column.ByteText;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One statement of a plan.
 *
 * @param settings of this statement alone
 * @param loss what is lost by it; empty if nothing is
 * @param isDrop whether it needs the permission to drop
 * @param table the table whose rows it reads, rewrites or drops
 */
public record Step(ObjectName object, Statement statement, List<Setting> settings, String reason, String loss,
        boolean isDrop,
        Optional<QualifiedName> table) {

    public Step {
        settings = List.copyOf(settings);
    }

    static Step of(ObjectName object, Statement statement, String reason) {
        return new Step(object, statement, List.of(), reason, "", false, Optional.empty());
    }

    Step with(List<Setting> more) {
        return new Step(object, statement, Stream.concat(settings.stream(), more.stream()).toList(), reason, loss,
                isDrop, table);
    }

    Step with(SettingKey<Boolean> setting, boolean value) {
        return with(List.of(new Setting(setting.name(), Literal.IntegerLiteral.of(value ? 1 : 0))));
    }

    Step losing(String what) {
        return new Step(object, statement, settings, reason, what, isDrop, table);
    }

    Step dropping(String what) {
        return new Step(object, statement, settings, reason, what, true, table);
    }

    Step over(QualifiedName rows) {
        return new Step(object, statement, settings, reason, loss, isDrop, Optional.of(rows));
    }

    /** Whether it reads or rewrites a table's rows, and so may take long. */
    public boolean isLong() {
        return statement instanceof JobStatement.Rebuild || statement instanceof JobStatement.Reprocess
                || (statement instanceof DdlStatement.CreateMaterializedView view && view.populate())
                || (statement instanceof DdlStatement.AlterTable && table.isPresent());
    }

    /** Returns what a person would send, with the secrets hidden. */
    public String text() {
        return settings.stream()
                .map(SecretText::shown)
                .map(setting -> "SET " + SqlText.identifier(setting.name()) + " = "
                        + SqlText.literal(Objects.requireNonNull(setting.value())) + ";\n")
                .collect(Collectors.joining()) + SqlText.format(Secrets.hide(statement)) + ";";
    }

    /** Returns a name that the same step has in every plan. A client approves steps by it. */
    public String id() {
        return UUID.nameUUIDFromBytes(ByteText.encode(text())).toString();
    }
}
