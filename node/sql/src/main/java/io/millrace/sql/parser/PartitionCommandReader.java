package io.millrace.sql.parser;

import io.millrace.sql.grammar.SqlParserGrammar.AttachPartsContext;
import io.millrace.sql.grammar.SqlParserGrammar.CopyPartitionContext;
import io.millrace.sql.grammar.SqlParserGrammar.DetachPartsContext;
import io.millrace.sql.grammar.SqlParserGrammar.DropDetachedContext;
import io.millrace.sql.grammar.SqlParserGrammar.FreezeContext;
import io.millrace.sql.grammar.SqlParserGrammar.MovePartitionContext;
import io.millrace.sql.grammar.SqlParserGrammar.MoveToStorageContext;
import io.millrace.sql.grammar.SqlParserGrammar.PartChoiceContext;
import io.millrace.sql.grammar.SqlParserGrammar.PartitionCommandContext;
import io.millrace.sql.grammar.SqlParserGrammar.PartitionContext;
import io.millrace.sql.grammar.SqlParserGrammar.UnfreezeContext;
import io.millrace.sql.syntax.DdlStatement.PartitionChoice;
import io.millrace.sql.syntax.PartitionCommand;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads a {@link PartitionCommand}. */
record PartitionCommandReader(TreeReader tree) {
    PartitionCommand read(PartitionCommandContext command) {
        return switch (command) {
            case DetachPartsContext detach -> new PartitionCommand.Detach(parts(detach.partChoice()));
            case AttachPartsContext attach -> new PartitionCommand.Attach(parts(attach.partChoice()));
            case DropDetachedContext drop -> new PartitionCommand.DropDetached(parts(drop.partChoice()));
            case CopyPartitionContext copy when copy.ATTACH() != null ->
                new PartitionCommand.AttachFrom(partition(copy.partition()), tree.name(copy.qualifiedName()));
            case CopyPartitionContext copy ->
                new PartitionCommand.ReplaceFrom(partition(copy.partition()), tree.name(copy.qualifiedName()));
            case MovePartitionContext move ->
                new PartitionCommand.MoveTo(partition(move.partition()), tree.name(move.qualifiedName()));
            case MoveToStorageContext move -> moveToStorage(move);
            case FreezeContext freeze -> new PartitionCommand.Freeze(partition(freeze.partition()),
                    freeze.STRING() == null ? "" : DdlReader.text(freeze.STRING()));
            case UnfreezeContext unfreeze ->
                new PartitionCommand.Unfreeze(partition(unfreeze.partition()), DdlReader.text(unfreeze.STRING()));
            default -> throw LiteralReader.unknown(command);
        };
    }

    private PartitionCommand moveToStorage(MoveToStorageContext move) {
        String kind = TreeReader.identifier(move.identifier()).toUpperCase(Locale.ROOT);
        if (kind.equals("SHARD")) {
            throw SyntaxErrors.notSupported("ALTER TABLE MOVE TO SHARD");
        }
        if (!kind.equals("DISK") && !kind.equals("VOLUME")) {
            throw SyntaxErrors.because("parts move TO DISK 'name' or TO VOLUME 'name', not TO " + kind);
        }
        return new PartitionCommand.MoveToStorage(parts(move.partChoice()), kind.equals("VOLUME"),
                DdlReader.text(move.STRING()));
    }

    PartitionCommand.Parts parts(PartChoiceContext choice) {
        return choice.PART() != null ? new PartitionCommand.NamedPart(DdlReader.text(choice.STRING()))
                : new PartitionCommand.InPartition(partition(choice.partition()));
    }

    private PartitionChoice partition(@Nullable PartitionContext context) {
        return context == null ? PartitionChoice.All.ALL : tree.partition(context);
    }
}
