package io.millrace.server.tcp;

import io.millrace.database.session.ClientFacts;
import io.millrace.database.session.ClientLink;
import io.millrace.database.session.QueryProgress;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.Session;
import io.millrace.database.session.TemporaryTable;
import io.millrace.server.login.Verdict;
import io.millrace.server.wire.Admission;
import io.millrace.server.wire.ClientGoneException;
import io.millrace.server.wire.ErrorReport;
import io.millrace.server.wire.RowWindow;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.io.ByteArrayInputStream;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One statement from the Query packet to the end of its answer. A worker runs it while the conversation's thread watches. */
final class TcpStatement implements ClientLink {
    private static final Logger LOG = LoggerFactory.getLogger(TcpStatement.class);
    private static final long WATCH_MS = 100;
    private static final Set<String> LEVELS_WITH_WARNINGS = Set.of("warning", "information", "debug", "trace", "test");

    private final TcpSocket socket;
    private final TcpServices services;
    private final ClientHello hello;
    private final Verdict.Known user;
    private final Session session;
    private final ServerPackets packets;
    private final StatementInput input;
    private final StatementOutput output;
    private final Map<String, TemporaryTable> externalTables = new HashMap<>();
    private volatile @Nullable QueryContext running;
    private Admission.@Nullable Slot slot;
    private String queryId = "";
    private boolean hasRequestedRows;
    private boolean canContinue;

    TcpStatement(TcpSocket socket, TcpServices services, ClientHello hello, Verdict.Known user, Session session) {
        this.socket = socket;
        this.services = services;
        this.hello = hello;
        this.user = user;
        this.session = session;
        this.packets = new ServerPackets(hello.revision());
        this.input = new StatementInput(socket, hello.revision());
        this.output = new StatementOutput(socket, packets);
    }

    /** Returns when the worker is done. @return whether the connection can take another request */
    boolean runOn(Executor workers) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        workers.execute(() -> {
            try {
                answer();
                canContinue = input.isIntact();
            } catch (ClientGoneException | UserException e) {
                LOG.debug("query {}: the connection ends: {}", queryId, e.getMessage());
            } catch (RuntimeException e) {
                LOG.error("query {}: the connection ends with an internal error", queryId, e);
            } finally {
                done.countDown();
            }
        });
        while (!done.await(WATCH_MS, TimeUnit.MILLISECONDS)) {
            Optional.ofNullable(running).ifPresent(this::watch);
        }
        return canContinue;
    }

    // step 5
    private void watch(QueryContext context) {
        if (socket.isLost() || input.pollCancel()) {
            context.cancel();
            return;
        }
        try {
            output.offerProgress(
                    new QueryProgress(context.readRows(), context.readBytes(), 0, 0, 0, 0, context.elapsedNs(),
                            context.allowance().peakBytes()),
                    context.usage().expectedRows());
        } catch (ClientGoneException e) {
            context.cancel();
        }
    }

    // step 6
    private void answer() {
        try {
            sendEnd(execute());
        } catch (ClientGoneException e) {
            throw e;
        } catch (RuntimeException | StackOverflowError e) {
            ErrorReport.log(LOG, queryId, e);
            output.stopProgress();
            output.send(ServerPackets.exception(e));
            input.skipData(services.queries());
        }
    }

    private QueryProgress execute() {
        try (Allowance held = services.queries().newAllowance()) {
            // step 2
            QueryPacket query = held.during(input::readQuery);
            queryId = query.queryId();
            String program = query.sender().program().isEmpty() ? hello.clientName() : query.sender().program();
            session.client(new ClientFacts(ClientFacts.Interface.TCP, socket.clientAddress(), program,
                    query.sender().osUser(), query.sender().hostName(), "",
                    query.sender().quotaKey().isEmpty() ? session.client().quotaKey() : query.sender().quotaKey(), ""));
            readExternalTables();
            byte[] text = FileClauses.removedFor(hello.clientName(), query.text());
            slot = services.admission().beginStatement();
            try (QueryResult result = execute(query, text)) {
                return result instanceof QueryResult.Rows rows ? rows.during(() -> sendUntilCancelled(rows))
                        : result.progress();
            } finally {
                releaseSlot();
            }
        } finally {
            externalTables.values().forEach(TemporaryTable::close);
        }
    }

    private QueryResult execute(QueryPacket query, byte[] text) {
        Function<SettingValues, QueryRequest> request = settings -> new QueryRequest(queryId, session,
                user.principal(true).choosing(session.chosenRoles()),
                new ByteArrayInputStream(text), settings, query.parameters(), this);
        SettingValues checked;
        try {
            checked = services.queries().principals().config().profiles().custom().checked(query.settings());
        } catch (UserException e) {
            services.queries().reportRefused(request.apply(SettingValues.DEFAULTS), e);
            throw e;
        }
        return services.queries().execute(request.apply(checked));
    }

    private void readExternalTables() {
        try (Allowance reading = services.queries().newAllowance()) {
            while (reading.during(input::readData).orElse(null) instanceof DataPacket(String table, Block block)) {
                reading.nextBatch();
                externalTables
                        .computeIfAbsent(table.isEmpty() ? "_data" : table,
                                name -> TemporaryTable.external(name, block.schema(),
                                        services.queries().newAllowance()))
                        .add(block);
            }
        }
    }

    @Override
    public Collection<TemporaryTable> externalTables() {
        return externalTables.values();
    }

    @Override
    public void goesOnAlone() {
        running = null;
    }

    @Override
    public void started(QueryContext context) {
        TcpTimeouts timeouts = new TcpTimeouts(context.settings());
        socket.limitWaits(timeouts.receive(), timeouts.send());
        running = context;
    }

    @Override
    public void releaseSlot() {
        Objects.requireNonNull(slot).release();
    }

    // step 3
    @Override
    public Optional<Supplier<@Nullable Block>> requestRows(TableDefinition table, Schema columns,
            SettingValues settings) {
        hasRequestedRows = true;
        output.stopProgress();
        boolean hasDefaults = table.columns()
                .stream()
                .anyMatch(column -> column.expression() != null && columns.indexOf(column.name()) >= 0);
        if (hasDefaults && hello.revision() >= Revisions.COLUMN_DEFAULTS
                && settings.isOn(FormatSetting.INPUT_FORMAT_DEFAULTS_FOR_OMITTED_FIELDS)) {
            output.send(ServerPackets.tableColumns(table));
        }
        output.send(blockPackets(settings).header(columns));
        return Optional.of(this::readRows);
    }

    private @Nullable Block readRows() {
        Optional<DataPacket> data = input.readData();
        // If there is no room, the client is not reading, and so is not waiting for this packet. Waiting for room would deadlock.
        if (data.isPresent() && hello.revision() >= Revisions.PROFILE_EVENTS_IN_INSERT && socket.hasRoom()) {
            sendEvents(QueryProgress.NONE);
        }
        return data.map(DataPacket::block).orElse(null);
    }

    /** A result that its own client cancels ends without an error. */
    private QueryProgress sendUntilCancelled(QueryResult.Rows rows) {
        try {
            sendRows(rows);
        } catch (UserException e) {
            if (e.code() != ErrorCode.QUERY_WAS_CANCELLED || !input.pollCancel()) {
                throw e;
            }
        }
        return rows.progress();
    }

    // step 4
    private void sendRows(QueryResult.Rows rows) {
        BlockPackets blocks = blockPackets(rows.settings());
        BiConsumer<Integer, Block> send = (kind, block) -> output.send(Allowance.leaving(_ -> 0,
                () -> blocks.of(kind, new Block(rows.schema(), block.columns(), block.rowCount()))));
        boolean areRowsWanted = rows.format().filter("Null"::equalsIgnoreCase).isEmpty();
        output.send(blocks.header(rows.schema()));
        long rowCount = 0;
        long blockCount = 0;
        long sizeBytes = 0;
        RowWindow window = new RowWindow(rows.settings(), rows::next);
        for (Block block = window.next(); block != null; block = window.next()) {
            if (input.pollCancel()) {
                return;
            }
            if (areRowsWanted) {
                send.accept(ServerPackets.DATA, block);
            }
            rowCount += block.rowCount();
            blockCount++;
            sizeBytes += block.sizeBytes();
        }
        rows.totals().ifPresent(block -> send.accept(ServerPackets.TOTALS, block));
        rows.extremes().ifPresent(block -> send.accept(ServerPackets.EXTREMES, block));
        output.send(ServerPackets.profile(rowCount, blockCount, sizeBytes, rows.rowsBeforeLimit()));
        output.send(blocks.endMark());
    }

    private BlockPackets blockPackets(SettingValues settings) {
        return BlockPackets.forStatement(hello.revision(), input.isCompressed(), services.config().get().zone(),
                settings);
    }

    private void sendEnd(QueryProgress progress) {
        output.stopProgress();
        Optional.ofNullable(running).ifPresent(this::sendNotices);
        if (!hasRequestedRows) {
            output.sendProgress(progress,
                    Optional.ofNullable(running).map(context -> context.usage().expectedRows()).orElse(0L));
        }
        if (hello.revision() >= (hasRequestedRows ? Revisions.PROFILE_EVENTS_IN_INSERT : Revisions.PROFILE_EVENTS)) {
            sendEvents(progress);
        }
        output.send(ServerPackets.of(ServerPackets.END_OF_STREAM));
    }

    /** Some drivers fail at a Log packet that they have not asked for. clickhouse-client prints it on standard error. */
    private void sendNotices(QueryContext context) {
        SettingValues settings = context.settings();
        boolean areWanted = settings.isSet(QuerySettings.SEND_LOGS_LEVEL)
                ? LEVELS_WITH_WARNINGS.contains(settings.get(QuerySettings.SEND_LOGS_LEVEL).toLowerCase(Locale.ROOT))
                : hello.clientName().equals(FileClauses.COMMAND_LINE_CLIENT);
        if (areWanted && hello.revision() >= Revisions.SERVER_LOGS) {
            for (String notice : context.usage().notices()) {
                output.send(packets.notice(context.hostName(), Instant.now(), queryId, notice));
            }
        }
    }

    private void sendEvents(QueryProgress counted) {
        output.send(packets.profileEvents(services.config().get().nodeName(), Instant.now(), counted));
    }
}
