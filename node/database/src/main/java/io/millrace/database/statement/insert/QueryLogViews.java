package io.millrace.database.statement.insert;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.ViewSources;
import io.millrace.coordination.loop.Loop;
import io.millrace.coordination.loop.LoopSpec;
import io.millrace.coordination.loop.Loops;
import io.millrace.coordination.loop.OnFailure;
import io.millrace.database.activity.Activity;
import io.millrace.database.activity.QueryEvent;
import io.millrace.database.resource.QueryResources;
import io.millrace.database.statement.StatementSettings;
import io.millrace.database.system.ActivityTables;
import io.millrace.database.system.NodeFacts;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.definition.ForwardingResolver;
import io.millrace.database.table.insert.TableWriter;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.Query;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds the materialized views of {@code system.query_log} with this node's new rows. The log is a list in memory that no INSERT fills, so
 * each view has a position in it, and a round inserts what the view's query makes of the rows since then. A failed round is repeated with the
 * same rows and the same deduplication token. Thread-safe: rounds run one at a time.
 */
public final class QueryLogViews implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QueryLogViews.class);
    /** ClickHouse's default for its logs. */
    private static final Duration INTERVAL = Duration.ofMillis(7500);

    private final LiveTables tables;
    private final NodeFacts node;
    private final Activity activity;
    private final QueryResources resources;
    private final Loop loop;
    private final Map<UUID, Feed> feeds = new HashMap<>();
    /** Where the last round began. As in ClickHouse, a new view also gets the rows that were waiting when it was created. */
    private long flushed;

    /** @param unsent rows that the view has failed on, or that it may have stored */
    private record Feed(long position, Optional<Batch> unsent) {}

    private record Batch(Activity.Logged rows, String token) {}

    public QueryLogViews(LiveTables tables, NodeFacts node, Activity activity, QueryResources resources, Loops loops) {
        this.tables = tables;
        this.node = node;
        this.activity = activity;
        this.resources = resources;
        this.loop = loops.create(
                LoopSpec.of("query-log-views", "feeding the views of system.query_log", OnFailure.RETRY, INTERVAL),
                new Rounds());
    }

    public void start() {
        loop.start();
    }

    private final class Rounds implements Loop.Step {
        @Override
        public void run(Loop running) {
            // An error may quote any user's statement, so only the node's log gets its text.
            flush().ifPresent(e -> running.report(
                    "A view of system.query_log fails with code " + e.code().number()
                            + ". The node's log has the error"));
        }

        /** The log does not outlast the node. This round runs on the loop's thread, so a stop waits for it only for a limited time. */
        @Override
        public void end() {
            try {
                flush().ifPresent(QueryLogViews::reportLoss);
            } catch (RuntimeException e) {
                reportLoss(e);
            }
        }
    }

    private static void reportLoss(RuntimeException cause) {
        LOG.error("The node stops before the views of system.query_log have all its rows: {}", cause.toString());
    }

    /** For SYSTEM FLUSH LOGS. @throws UserException with the code of a view that has failed, after the others have got their rows */
    public void flushOrFail() {
        flush().ifPresent(e -> {
            throw new UserException(e.code(),
                    "A materialized view of system.query_log has failed, and keeps its rows for another try. The node's log has the error");
        });
    }

    /** One round. Returns the error of a view, if one has failed. */
    private synchronized Optional<UserException> flush() {
        long begin = activity.logPosition();
        List<TableEntry> views = node.catalog().viewsOf(ViewSources.QUERY_LOG).toList();
        feeds.keySet().retainAll(views.stream().map(TableEntry::uuid).collect(Collectors.toSet()));
        views.forEach(view -> feeds.putIfAbsent(view.uuid(), new Feed(flushed, Optional.empty())));
        flushed = begin;
        Optional<UserException> failure = Optional.empty();
        for (TableEntry view : views) {
            try {
                while (feedOf(view).position() < begin) {
                    sendNext(view);
                }
            } catch (UserException e) {
                LOG.warn("The view {} of system.query_log has failed, and will get the same rows again: {}",
                        view.name(),
                        e.getMessage());
                failure = Optional.of(e);
            }
        }
        return failure;
    }

    private Feed feedOf(TableEntry view) {
        return Objects.requireNonNull(feeds.get(view.uuid()));
    }

    private void sendNext(TableEntry view) {
        Feed feed = feedOf(view);
        Batch batch = feed.unsent()
                .orElseGet(() -> new Batch(activity.loggedSince(feed.position()), UUID.randomUUID().toString()));
        feeds.put(view.uuid(), new Feed(feed.position(), Optional.of(batch)));
        insert(view, batch);
        feeds.put(view.uuid(), new Feed(batch.rows().end(), Optional.empty()));
        if (batch.rows().lostCount() > 0) {
            LOG.error(
                    "The view {} has missed {} rows of system.query_log, because the log was full before they were read",
                    view.name(), batch.rows().lostCount());
        }
    }

    private void insert(TableEntry view, Batch batch) {
        tables.services().storage().awaitDefinitions(); // a missed view of the target would never get the rows
        tables.inserts().planner().checkColumns(view); // also the definer's rights
        Query query = view.query().orElseThrow();
        Principal definer = tables.services().server().definers().of(view);
        QueryContext context = BackgroundInsert.context(StatementSettings.clauseOf(query), tables.services(),
                view.database(),
                resources);
        try (Allowance allowance = context.allowance()) {
            allowance.during(() -> {
                TableWriter writer = tables.inserts()
                        .writer(view, BackgroundInsert.options(query, context).withDeduplication(true, batch.token()));
                BackgroundInsert.read(query, context.as(definer), showing(batch.rows().events()),
                        block -> writer.write(block, null));
                return writer;
            });
        }
    }

    /** The tables, with only these events in the log. A definer gets those that it would find there. */
    private TableResolver showing(List<QueryEvent> events) {
        TableSource log = ActivityTables.queryLog(node,
                viewer -> viewer.isNode() ? events : activity.shownTo(viewer, events));
        return new ForwardingResolver() {
            @Override
            public Optional<TableSource> table(String database, String name) {
                return ViewSources.QUERY_LOG.equals(QualifiedName.of(database, name)) ? Optional.of(log)
                        : tables.table(database, name);
            }

            @Override
            public TableResolver tables() {
                return tables;
            }
        };
    }

    @Override
    public void close() {
        loop.close();
    }
}
