package io.millrace.database.table;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.database.system.ShardWarning;
import io.millrace.database.table.insert.InsertPlan;
import io.millrace.sql.settings.ExactlyOnce;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Setting;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the materialized views whose targets take no part in the commit of a block, and so cannot get each row exactly once. All methods
 * are pure functions.
 */
public final class WeakOutputs {
    /** The risk, for a user who may not be allowed to see the view or its target. */
    public static final String UNNAMED = "A view writes the rows to a table without transactions, which can lose them or get"
            + " them twice. system.warnings names it.";

    private static final String DELIVERY = "kafka_view_delivery";

    private WeakOutputs() {}

    /**
     * What one view risks.
     *
     * @param text whole sentences, which name both tables
     */
    public record Risk(QualifiedName view, QualifiedName target, String text) {}

    public static List<Risk> risksIn(Catalog catalog) {
        return catalog.tables()
                .filter(view -> view.kind() == TableKind.MATERIALIZED_VIEW && !view.isDetached())
                .flatMap(view -> riskOf(view, catalog).stream())
                .toList();
    }

    private static Optional<Risk> riskOf(TableEntry view, Catalog catalog) {
        return targetOf(view, catalog)
                // Each node refreshes a Memory table from the same rows, and again after a restart.
                .filter(target -> view.refresh().isEmpty() || target.kind() != TableKind.MEMORY)
                .flatMap(target -> riskOf(target)
                        .map(risk -> new Risk(view.name(), target.name(),
                                "View " + view.name() + " writes to " + risk)));
    }

    /** Returns the same as rows of {@code system.warnings}. */
    public static Stream<ShardWarning> warningsIn(Catalog catalog) {
        return risksIn(catalog).stream().map(risk -> new ShardWarning(risk.text(), "View {} writes to {}"));
    }

    /** @throws UserException SUPPORT_IS_DISABLED (344) if the settings are strict, and a view of the plan has such a target */
    public static void requireNone(InsertPlan plan, SettingValues settings) {
        if (ExactlyOnce.isStrict(settings)
                && plan.tables().skip(1).anyMatch(table -> riskOf(table.entry()).isPresent())) {
            throw ExactlyOnce.refusal(UNNAMED);
        }
    }

    /** Does the same for the target of a refreshable view. */
    public static void requireNone(TableEntry view, Catalog catalog, SettingValues settings) {
        if (ExactlyOnce.isStrict(settings) && riskOf(view, catalog).isPresent()) {
            throw ExactlyOnce.refusal(UNNAMED);
        }
    }

    private static Optional<TableEntry> targetOf(TableEntry view, Catalog catalog) {
        Set<QualifiedName> seen = new HashSet<>();
        Optional<TableEntry> table = Optional.of(view);
        while (table.flatMap(TableEntry::passesTo).filter(seen::add).isPresent()) {
            table = table.flatMap(TableEntry::passesTo).flatMap(catalog::attached);
        }
        return table;
    }

    private static Optional<String> riskOf(TableEntry target) {
        if (target.kind() == TableKind.MEMORY) {
            return Optional
                    .of("the Memory table " + target.name() + ". Each node has only the rows that it has inserted,"
                            + " and a restart loses them. A MergeTree table keeps each row once.");
        }
        if (target.kind() == TableKind.FILE || target.kind() == TableKind.REDIS) {
            return Optional.of("the " + target.engineName() + " table " + target.name()
                    + ", which has no transactions. After a failure it can get rows twice.");
        }
        boolean isAtLeastOnce = target.kind() == TableKind.KAFKA
                && target.storage()
                        .settings()
                        .contains(new Setting(DELIVERY, new Literal.StringLiteral("at_least_once")));
        return isAtLeastOnce ? Optional.of("the Kafka table " + target.name() + ", whose " + DELIVERY
                + " is 'at_least_once'. After a failure its topic can get messages twice.") : Optional.empty();
    }
}
