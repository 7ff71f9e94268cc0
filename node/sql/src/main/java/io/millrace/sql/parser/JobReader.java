package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlParserGrammar.CancelJobContext;
import io.millrace.sql.grammar.SqlParserGrammar.EndRebuildContext;
import io.millrace.sql.grammar.SqlParserGrammar.JobStatementContext;
import io.millrace.sql.grammar.SqlParserGrammar.RebuildContext;
import io.millrace.sql.grammar.SqlParserGrammar.ReprocessContext;
import io.millrace.sql.syntax.DdlStatement.ColumnDefinition;
import io.millrace.sql.syntax.DdlStatement.Storage;
import io.millrace.sql.syntax.JobStatement;
import io.millrace.sql.syntax.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Reads a {@link JobStatement}. Owned by one parse. */
final class JobReader {
    private final TreeReader tree;
    private final List<Setting> querySettings = new ArrayList<>();

    JobReader(TreeReader tree) {
        this.tree = tree;
    }

    /** SETTINGS among the clauses of REBUILD are the statement's, not the table's. */
    List<Setting> querySettings() {
        return List.copyOf(querySettings);
    }

    JobStatement read(JobStatementContext context) {
        return switch (context) {
            case RebuildContext rebuild -> rebuild(rebuild);
            case EndRebuildContext end ->
                new JobStatement.EndRebuild(tree.name(end.qualifiedName()), end.ROLLBACK() != null);
            case ReprocessContext reprocess -> new JobStatement.Reprocess(tree.name(reprocess.qualifiedName()),
                    reprocess.partition().stream().map(tree::partition).toList(), reprocess.CASCADE() != null);
            case CancelJobContext cancel -> new JobStatement.Cancel(LiteralReader.text(cancel.STRING().getText()));
            default -> throw LiteralReader.unknown(context);
        };
    }

    private JobStatement rebuild(RebuildContext context) {
        DefinitionReader definitions = new DefinitionReader(tree);
        Storage storage = definitions.storage(null, context.storageClause());
        if (!storage.ttl().isEmpty() || definitions.comment(context.storageClause(), null) != null) {
            throw SyntaxErrors.because("REBUILD keeps the TTL and the comment. Change them with ALTER TABLE");
        }
        querySettings.addAll(storage.settings());
        querySettings.addAll(definitions.querySettings());
        List<ColumnDefinition> columns = IntStream.range(0, context.columnName().size())
                .mapToObj(i -> ColumnDefinition.of(TreeReader.columnName(context.columnName(i)),
                        TypeReader.read(context.typeName(i))))
                .toList();
        return new JobStatement.Rebuild(tree.name(context.qualifiedName()), columns, storage.withSettings(List.of()));
    }
}
