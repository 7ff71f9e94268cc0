package io.millrace.lake.feature;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.CatalogStep;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.OutboxEngine;
import io.millrace.database.table.outbox.Outbox;
import io.millrace.lake.api.LakeSources;
import io.millrace.lake.api.LakeTable;
import io.millrace.lake.table.IcebergEngine;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Guards Iceberg tables against a statement that changes which Kafka tables feed them. A new consumer group would repeat rows, and a view
 * that goes while its Kafka table reads on leaves a hole. For one statement, and its thread.
 */
final class FeedChanges {
    private final LiveTables tables;
    private final TableServices services;
    private final QueryContext context;
    private final boolean allowsRepeats;
    /** What is to be done if the statement succeeds. */
    private final List<Runnable> afterwards = new ArrayList<>();

    FeedChanges(DdlStatement statement, LiveTables tables, TableServices services, QueryContext context) {
        this.tables = tables;
        this.services = services;
        this.context = context;
        // A SETTINGS clause at the end of CREATE VIEW belongs to the view's query.
        List<Setting> written = SyntaxTrees.nodes(statement)
                .filter(Setting.class::isInstance)
                .map(Setting.class::cast)
                .filter(setting -> setting.name().equals(QuerySettings.ICEBERG_ALLOW_REPEATED_ROWS.toString()))
                .toList();
        this.allowsRepeats = context.settings().with(written).get(QuerySettings.ICEBERG_ALLOW_REPEATED_ROWS);
    }

    /** Before the statement is logged, and again whenever another one comes first. New tables must be in their lakes. */
    void check(Catalog before, CatalogStep step) {
        afterwards.clear();
        List<LakeFeed> old = LakeFeed.allIn(before, services);
        List<LakeFeed> next = LakeFeed.allIn(step.next(), services);
        for (LakeFeed feed : next) {
            List<LakeFeed> earlier = old.stream().filter(each -> each.endsIn(feed.lake())).toList();
            if (!feed.group().isEmpty()
                    && earlier.stream()
                            .noneMatch(each -> each.group().equals(feed.group())
                                    && each.topics().containsAll(feed.topics()))
                    && tables.newEngine(feed.lake(), services.under(step.next()),
                            tables) instanceof IcebergEngine lake) {
                connect(feed, earlier, lake);
            }
        }
        old.stream()
                .filter(feed -> leavesHole(feed, next, step.next()))
                .forEach(feed -> tell("The Kafka table " + shown(feed.queue())
                        + " goes on reading for other views. Its rows no longer reach the Iceberg table "
                        + shown(feed.lake())
                        + ", and a later view will not send them. To leave no hole, DETACH the Kafka table first"));
    }

    /** After the statement has succeeded. */
    void finish() {
        afterwards.forEach(Runnable::run);
    }

    /** DDL goes on while a lake is unreachable, so a failure gives only a notice. */
    private void connect(LakeFeed feed, List<LakeFeed> earlier, IcebergEngine lake) {
        LakeSources sources;
        try (LakeTable open = lake.openLake()) {
            sources = open.readSources();
        } catch (UserException e) {
            tell(away(feed, "checked for rows of the same topic", e));
            return;
        }
        if ((sources.hasRows() || hasUnsentRows(feed.lake())) && !allowsRepeats) {
            Map<String, String> groups = new TreeMap<>(sources.groups());
            earlier.forEach(each -> each.topics().forEach(topic -> groups.putIfAbsent(topic, each.group())));
            requireSameGroup(feed, groups);
        }
        afterwards.add(() -> {
            try (LakeTable open = lake.openLake()) {
                open.recordSources(
                        feed.topics().stream().distinct().collect(Collectors.toMap(topic -> topic, _ -> feed.group())));
            } catch (UserException e) {
                context.notice(away(feed, "given the name of the consumer group", e));
            }
        });
    }

    private boolean hasUnsentRows(TableEntry lake) {
        return tables.engine(lake.uuid())
                .flatMap(OutboxEngine::outboxOf)
                .flatMap(Outbox::status)
                .filter(status -> status.unsentBlocks() > 0)
                .isPresent();
    }

    private void requireSameGroup(LakeFeed feed, Map<String, String> groups) {
        groups.forEach((topic, group) -> {
            if (feed.reads(topic) && !group.equals(feed.group())) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "The Iceberg table " + shown(feed.lake())
                        + (maySee(feed.lake())
                                ? " has rows of topic " + topic + " from the consumer group '" + group + "'"
                                : " has rows of the same topic from another consumer group")
                        + ", and the Kafka table " + shown(feed.queue()) + " would append them again."
                        + " Give it that group, or write to another place. To allow repeated rows, first run SET "
                        + QuerySettings.ICEBERG_ALLOW_REPEATED_ROWS + " = 1");
            }
        });
        if (groups.keySet().stream().noneMatch(feed::reads)) {
            tell("The Iceberg table " + shown(feed.lake())
                    + " has rows already, and no record of a consumer group for the topics of "
                    + shown(feed.queue()) + ". If that reads their messages again, they will be there twice");
        }
    }

    private static boolean leavesHole(LakeFeed feed, List<LakeFeed> next, Catalog after) {
        return feed.isComplete() && after.attached(feed.lake().name()).isPresent()
                && after.attached(feed.queue().name()).isPresent()
                && after.tables()
                        .anyMatch(view -> !view.isDetached()
                                && ViewSources.of(view).equals(Optional.of(feed.queue().name())))
                && next.stream()
                        .noneMatch(each -> each.isComplete() && each.lake().name().equals(feed.lake().name())
                                && each.queue().name().equals(feed.queue().name()));
    }

    private void tell(String notice) {
        afterwards.add(() -> context.notice(notice));
    }

    private String away(LakeFeed feed, String missed, UserException cause) {
        return "The Iceberg table " + shown(feed.lake()) + " cannot be reached, and was not " + missed
                + (context.principal().isUnrestricted() ? ". Cause: " + cause.getMessage() : ". Code: " + cause.code());
    }

    private boolean maySee(TableEntry table) {
        return context.principal().maySee(table.database(), table.name().name());
    }

    private String shown(TableEntry table) {
        return maySee(table) ? table.name().toString() : "(hidden)";
    }
}
