package io.millrace.folders.feature;

import io.millrace.database.feature.Feature;
import io.millrace.database.feature.FeatureContext;
import io.millrace.database.feature.FeatureRegistry;
import io.millrace.database.session.QueryService;
import io.millrace.folders.statement.ApplyFolder;
import io.millrace.folders.statement.FolderNode;
import io.millrace.folders.statement.PlanFolder;
import io.millrace.folders.statement.PullFolder;
import io.millrace.sql.syntax.SystemAction;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Adds what {@code millrace pull}, {@code plan} and {@code apply} need of a node. */
public final class FoldersFeature implements Feature {

    @Override
    public void register(FeatureContext node, FeatureRegistry registry) {
        AtomicReference<@Nullable QueryService> statements = new AtomicReference<>();
        registry.whenServing(statements::set);
        registry.whenOpen(open -> {
            FolderNode folders = new FolderNode(open.ddl(), node.currentCatalog(),
                    () -> Optional.ofNullable(statements.get())
                            .orElseThrow(() -> new UserException(ErrorCode.ABORTED,
                                    "This node is starting. Send the statement again")));
            open.statements().add(Set.of(SystemAction.PLAN_FOLDER), new PlanFolder(folders));
            open.statements().add(Set.of(SystemAction.APPLY_FOLDER), new ApplyFolder(folders));
            open.statements().add(Set.of(SystemAction.PULL_FOLDER), new PullFolder(folders));
        });
    }
}
