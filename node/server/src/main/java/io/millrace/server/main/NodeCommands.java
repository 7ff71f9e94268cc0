package io.millrace.server.main;

import io.millrace.api.configfile.ConfigException;
import io.millrace.coordination.failure.ConflictException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.catalog.TableEntry;
import io.millrace.database.ddl.CatalogHolder;
import io.millrace.database.refresh.RefreshCommands;
import io.millrace.database.statement.KafkaCommands;
import io.millrace.database.statement.MergeStatements;
import io.millrace.database.statement.ReplicaDrops;
import io.millrace.database.statement.RetentionStatements;
import io.millrace.database.statement.SystemCommands;
import io.millrace.database.table.LiveTables;
import io.millrace.database.table.insert.LetterReplay;
import io.millrace.server.config.ConfigInForce;
import io.millrace.server.formatschema.NodeSchemas;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.replica.Replicas;
import io.millrace.storage.replica.TableReplica;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** SYSTEM statements of this node. Any thread. */
final class NodeCommands implements SystemCommands {
    private static final Duration SYNC_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration SYNC_PAUSE = Duration.ofMillis(20);

    private final ConfigInForce config;
    private final NodeSchemas schemas;
    private final CatalogHolder catalog;
    private final Replicas replicas;
    private final MergeStatements merges;
    private final RetentionStatements retention;
    private final ReplicaDrops replicaDrops;
    private final LiveTables tables;
    private final KafkaCommands kafka;
    private final RefreshCommands refreshes;
    private final Ticker ticker;

    NodeCommands(ConfigInForce config, NodeSchemas schemas, CatalogHolder catalog, Replicas replicas,
            MergeStatements merges,
            RetentionStatements retention,
            ReplicaDrops replicaDrops, LiveTables tables, RefreshCommands refreshes, Ticker ticker) {
        this.kafka = new KafkaCommands(catalog::catalog, tables, ticker);
        this.tables = tables;
        this.refreshes = refreshes;
        this.replicaDrops = replicaDrops;
        this.config = config;
        this.schemas = schemas;
        this.catalog = catalog;
        this.replicas = replicas;
        this.merges = merges;
        this.retention = retention;
        this.ticker = ticker;
    }

    @Override
    public Answer run(Statement.SystemCommand command, QueryContext context) {
        if (refreshes.run(command, context)) {
            return Answer.NONE;
        }
        return switch (command.command()) {
            case "SYNC REPLICA" -> {
                sync(command, context);
                yield Answer.NONE;
            }
            case "STOP MERGES", "START MERGES" -> {
                merges.setStopped(command, command.command().startsWith("STOP"), context);
                yield Answer.NONE;
            }
            case "STOP TTL MERGES", "START TTL MERGES" -> {
                retention.setStopped(command, command.command().startsWith("STOP"), context);
                yield Answer.NONE;
            }
            case "STOP", "START", "PAUSE", "CANCEL", "REFRESH", "SEEK", "STOP ALL BACKGROUND", "START ALL BACKGROUND",
                    "PAUSE ALL BACKGROUND", "CANCEL ALL BACKGROUND", "REFRESH ALL BACKGROUND" ->
                kafka.run(command, context);
            case "DROP REPLICA" -> { replicaDrops.run(command, context.currentDatabase()); yield Answer.NONE; }
            case "REPLAY DEAD LETTERS" -> replayLetters(command, context);
            case "DROP FORMAT SCHEMA CACHE", "DROP FORMAT SCHEMA CACHE FOR PROTOBUF", "CLEAR FORMAT SCHEMA CACHE" -> {
                schemas.dropCache();
                yield Answer.NONE;
            }
            case "RELOAD CONFIG", "RELOAD USERS" -> reload();
            // System tables are made when they are read, so nothing is ever waiting to be flushed.
            case "FLUSH LOGS" -> Answer.NONE;
            // Distributed tables write through.
            case "FLUSH DISTRIBUTED" -> {
                Optional.ofNullable(command.target())
                        .ifPresent(name -> catalog.catalog().require(name.inDatabase(context.currentDatabase())));
                yield Answer.NONE;
            }
            default ->
                throw new UserException(ErrorCode.NOT_IMPLEMENTED, "SYSTEM " + command.command() + " is not supported");
        };
    }

    private Answer replayLetters(Statement.SystemCommand command, QueryContext context) {
        if (command.target() == null || command.argument() != null || command.cluster() != null
                || !command.modifiers().isEmpty()) {
            throw new UserException(ErrorCode.SYNTAX_ERROR,
                    "Syntax error: SYSTEM REPLAY DEAD LETTERS takes the name of a Kafka table and nothing else");
        }
        LetterReplay.Report report = tables.consumption()
                .replayLetters(command.target().inDatabase(context.currentDatabase()), tables, context.allowance());
        return new Answer(List.of("replayed", "remaining", "first_error"), List
                .of(List.of(Long.toString(report.replayed()), Long.toString(report.remaining()), report.firstError())));
    }

    /** One row for each key that has changed, and when it holds. */
    private Answer reload() {
        try {
            ConfigInForce.Reloaded reloaded = config.reload();
            return new Answer(List.of("key", "in_force"), Stream.concat(
                    reloaded.now().stream().map(key -> List.of(key, "now")),
                    reloaded.atNextStart().stream().map(key -> List.of(key, "after a restart"))).toList());
        } catch (ConfigException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "The configuration was not reloaded: " + e.getMessage(),
                    e);
        }
    }

    /** Waits until all that the table's log has now is applied and here. */
    private void sync(Statement.SystemCommand command, QueryContext context) {
        if (command.target() == null) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "SYSTEM SYNC REPLICA needs a table");
        }
        TableEntry table = catalog.catalog().require(command.target().inDatabase(context.currentDatabase()));
        TableReplica replica = replicas.find(table.uuid())
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        "Table " + table.name() + " is not replicated"));
        Deadline deadline = Deadline.after(ticker, SYNC_TIMEOUT);
        try {
            long end = replica.log().lastIndex().orElse(-1);
            if (!replica.awaitApplied(end, deadline)) {
                throw timeout(table, "its log is applied up to " + replica.view().appliedIndex() + " of " + end);
            }
        } catch (RetriableException | ConflictException e) {
            throw new UserException(ErrorCode.KEEPER_EXCEPTION,
                    "The log of " + table.name() + " cannot be read: " + e.getMessage(), e);
        }
        while (replica.view().queueSize() > 0) {
            context.checkRunning();
            if (deadline.isPassed() || !deadline.sleep(SYNC_PAUSE)) {
                throw timeout(table,
                        replica.view().queueSize() + " parts are still to be fetched: " + replica.view().lastError());
            }
        }
    }

    private static UserException timeout(TableEntry table, String why) {
        return new UserException(ErrorCode.TIMEOUT_EXCEEDED, "SYNC REPLICA " + table.name() + " took longer than "
                + SYNC_TIMEOUT.toSeconds() + " s: " + why);
    }
}
