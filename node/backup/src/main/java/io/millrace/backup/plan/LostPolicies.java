package io.millrace.backup.plan;

import io.millrace.backup.format.GuardedTables;
import io.millrace.catalog.access.Directory;
import io.millrace.sql.access.Grants;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.values.error.ErrorCode;
import java.util.List;
import java.util.stream.Stream;

/** Policies go by the name of their table, so a RESTORE may put rows where nothing guards them. Pure. */
record LostPolicies(RestoreRequest request, RestoreSource source, Directory present, Directory after) {
    private static final String KIND = "row policy";

    List<PlanLine> of(List<RestoredTable> tables) {
        GuardedTables now = new GuardedTables(present);
        GuardedTables then = new GuardedTables(after);
        return tables.stream()
                .filter(table -> table.isStaged() && !table.saved().name().name().startsWith(".inner"))
                .filter(table -> source.hadPolicies(table.saved()) || now.contains(table.saved().name()))
                .filter(table -> !then.contains(table.name()) || !table.saved().name().equals(table.name()))
                .map(table -> line(table.saved().name(), table.name(), then.contains(table.name())))
                .toList();
    }

    private PlanLine line(QualifiedName original, QualifiedName name, boolean isGuarded) {
        String text = "Table " + name + " comes without the row policies of " + original + ": ";
        if (isGuarded) {
            return PlanLine.notice(KIND, name, text + "those of its new name hold instead");
        }
        if (request.settings().skipsUnresolvedAccess() || !hasReaders(original, name)) {
            return PlanLine.notice(KIND, name, text + "whoever may read it sees all rows");
        }
        return PlanLine.refusal(KIND, name, ErrorCode.CANNOT_RESTORE_TABLE, text
                + "other users may read it, and would see all rows. Give it policies first, "
                + (original.equals(name) ? "restore system.row_policies too" : "choose a name that they may not read")
                + ", or set skip_unresolved_access_dependencies = 1");
    }

    /** Apart from the author, and from those who could have dropped the policies. */
    private boolean hasReaders(QualifiedName original, QualifiedName name) {
        String author = request.author().user();
        Stream<Grants> stored = after.grantees()
                .filter(grantee -> !grantee.name().equals(author))
                .map(grantee -> grantee.directGrants().grants());
        Stream<Grants> configured = request.config()
                .users()
                .values()
                .stream()
                .filter(user -> !user.isUnrestricted() && !user.name().equals(author))
                .map(user -> user.grants());
        return Stream.concat(stored, configured)
                .anyMatch(grants -> grants.hasAnyIn(Privilege.SELECT, GrantTarget.table(name))
                        && !grants.has(Privilege.DROP_ROW_POLICY, GrantTarget.table(original)));
    }
}
