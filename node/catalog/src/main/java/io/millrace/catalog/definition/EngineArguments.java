package io.millrace.catalog.definition;

import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.Literal;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;

/**
 * The three groups of arguments of an engine of the MergeTree family. Each may be empty.
 *
 * @param replication ZooKeeper path and replica name
 * @param oldSyntax date column, [sampling,] key, granularity
 * @param ofVariant version, sign, columns to sum and so on
 */
public record EngineArguments(MergeVariant variant, List<Expression> replication, List<Expression> oldSyntax,
        List<Expression> ofVariant) {
    public EngineArguments {
        replication = List.copyOf(replication);
        oldSyntax = List.copyOf(oldSyntax);
        ofVariant = List.copyOf(ofVariant);
    }

    /** Only splits them; whoever reads a group checks it. */
    public static EngineArguments of(DdlStatement.Engine engine) {
        MergeVariant variant = EngineName.require(engine.name()).variant();
        List<Expression> all = engine.argumentList();
        boolean isPlain = variant == MergeVariant.PLAIN;
        boolean hasPath = EngineName.isReplicated(engine) && !all.isEmpty()
                && (isPlain || all.getFirst() instanceof Literal);
        int oldStart = hasPath ? Math.min(2, all.size()) : 0;
        int oldEnd = isPlain ? all.size() : oldStart;
        for (int i = oldEnd + 2; i < all.size(); i++) {
            if (all.get(i) instanceof Literal) { // the granularity
                oldEnd = i + 1;
            }
        }
        return new EngineArguments(variant, all.subList(0, oldStart), all.subList(oldStart, oldEnd),
                all.subList(oldEnd, all.size()));
    }

    /** @throws UserException NUMBER_OF_ARGUMENTS_DOESNT_MATCH (42) when a variant's arguments and its key clauses do not fit together */
    void checkSyntax(String engine, boolean hasKeyClauses) {
        if (variant != MergeVariant.PLAIN && hasKeyClauses && !oldSyntax.isEmpty()) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    engine + " takes its keys either as arguments or from ORDER BY, PRIMARY KEY and PARTITION BY, not both");
        }
        if (!hasKeyClauses && oldSyntax.isEmpty() && !ofVariant.isEmpty()) {
            throw new UserException(ErrorCode.NUMBER_OF_ARGUMENTS_DOESNT_MATCH,
                    engine + " needs ORDER BY or PRIMARY KEY");
        }
    }
}
