package io.millrace.database.ddl;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.member.ClusterLevel;
import io.millrace.coordination.member.NodeBehind;
import io.millrace.database.catalog.CatalogStep;
import io.millrace.database.catalog.ColumnTypes;
import io.millrace.database.catalog.TableEntry;
import io.millrace.database.catalog.TableKind;
import io.millrace.sql.analysis.scope.CompositeSyntax;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.TypeName;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps statements out of the log that nodes of an older release cannot apply. Any thread. */
final class LevelCheck {
    private final ClusterLevel cluster;

    LevelCheck(ClusterLevel cluster) {
        this.cluster = cluster;
    }

    /**
     * The format level that a statement needs; all nodes have it.
     *
     * @param syntax what the analysis of its queries and expressions has found
     * @throws UserException SUPPORT_IS_DISABLED (344) naming the nodes that are behind
     */
    int require(DdlStatement statement, ColumnTypes types, Set<CompositeSyntax> syntax) {
        return require(LaterFeatures.highest(statement, types, syntax));
    }

    /** The same for the expressions and types of a mutation. */
    void require(List<Expression> expressions, List<TypeName> types, Set<CompositeSyntax> syntax) {
        require(LaterFeatures.highest(expressions, types, syntax));
    }

    /** The same for what depends on the table and not on the text. */
    int require(CatalogStep step) {
        return require(step.effects().stream().flatMap(LevelCheck::featureOf).findFirst());
    }

    private static Stream<LaterFeature> featureOf(CatalogStep.Effect effect) {
        if (effect instanceof CatalogStep.Effect.Altered(TableEntry before, TableEntry after)
                && after.kind() != TableKind.MERGE_TREE && after.kind() != TableKind.NULL) {
            boolean isNew = after.kind().isView() ? !after.columns().equals(before.columns())
                    : after.nextColumnId() != before.nextColumnId();
            return LaterFeature.fourth(isNew, "Changing the columns of a " + after.engineName() + " table");
        }
        return Stream.empty();
    }

    private int require(Optional<LaterFeature> feature) {
        if (feature.isEmpty()) {
            return FormatLevel.FIRST;
        }
        List<NodeBehind> behind = behind(feature.get().formatLevel());
        if (!behind.isEmpty()) {
            throw new UserException(ErrorCode.SUPPORT_IS_DISABLED, feature.get().name()
                    + " can be used as soon as all nodes of the cluster understand it. These have to be upgraded first: "
                    + behind.stream().map(NodeBehind::toString).collect(Collectors.joining(", ")));
        }
        return feature.get().formatLevel();
    }

    /** @throws UserException KEEPER_EXCEPTION (999) */
    List<NodeBehind> behind(int formatLevel) {
        try {
            return cluster.behind(formatLevel);
        } catch (RetriableException e) {
            throw new UserException(ErrorCode.KEEPER_EXCEPTION,
                    "ZooKeeper cannot be reached, so the statement was not run on any node. It may be sent again. Cause: "
                            + e.getMessage(),
                    e);
        }
    }
}
