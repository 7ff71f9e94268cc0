package io.millrace.database.statement;

import io.millrace.sql.syntax.AccessStatement;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.ShowAccess;
import io.millrace.sql.syntax.Statement;

/** What each kind of statement asks of its principal. The tables that it reads are asked for when they are opened. Pure. */
final class NeededPrivilege {
    private NeededPrivilege() {}

    static boolean isWrite(Statement statement) {
        return switch (statement) {
            case Statement.Use _,Statement.SetSettings _ -> false;
            case Statement.SelectStatement _,Statement.Explain _ -> false;
            case Statement.ShowTables _,Statement.ShowDatabases _,Statement.ShowCreate _,Statement.ShowColumns _,Statement.ShowOther _,Statement.Describe _,Statement.Exists _ ->
                false;
            case Statement.Backup _,Statement.DropBackup _ -> true;
            case Statement.Restore _ -> true;
            case Statement.ShowBackups _ -> false;
            case Statement.CheckTable _,Statement.CheckBackup _ -> false;
            case Statement.Kill kill -> switch (kill.target()) {
                case QUERY -> false;
                case MUTATION -> true;
            };
            case Statement.SetRole _,Statement.CheckGrant _,ShowAccess _ -> false;
            case AccessStatement _ -> true;
            case Statement.Insert _ -> true;
            case DdlStatement.CreateDatabase _,DdlStatement.CreateTable _,DdlStatement.CreateView _,DdlStatement.CreateMaterializedView _,DdlStatement.CreateFunction _,DdlStatement.CreateNamedCollection _,DdlStatement.Attach _,DdlStatement.Undrop _ ->
                true;
            case DdlStatement.AlterTable _,DdlStatement.DeleteFrom _,DdlStatement.AlterNamedCollection _,DdlStatement.Rename _,DdlStatement.Exchange _ ->
                true;
            case DdlStatement.Drop _,DdlStatement.Detach _,DdlStatement.DropFunction _,DdlStatement.DropNamedCollection _ ->
                true;
            case DdlStatement.Truncate _ -> true;
            case DdlStatement.Optimize _ -> true;
            case Statement.SystemCommand _ -> true;
        };
    }
}
