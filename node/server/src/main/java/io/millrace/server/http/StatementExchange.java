package io.millrace.server.http;

import io.millrace.api.http.ResponseCompression;
import io.millrace.catalog.access.Principals;
import io.millrace.database.session.ClientFacts;
import io.millrace.database.session.ClientLink;
import io.millrace.database.session.QueryProgress;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.QueryService;
import io.millrace.database.session.RoleChoice;
import io.millrace.database.session.TemporaryTable;
import io.millrace.formats.layout.OutputStatistics;
import io.millrace.formats.output.OutputFormats;
import io.millrace.server.login.Authentication;
import io.millrace.server.login.Offer;
import io.millrace.server.login.Verdict;
import io.millrace.server.wire.Admission;
import io.millrace.server.wire.ClientGoneException;
import io.millrace.server.wire.ErrorReport;
import io.millrace.server.wire.NativeFrames;
import io.millrace.server.wire.RowWindow;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.RoleSet;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.Block;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One statement from request to answer. Runs on one worker at a time. */
final class StatementExchange implements ClientLink {
    private static final Logger LOG = LoggerFactory.getLogger(StatementExchange.class);
    private static final String DEFAULT_FORMAT = "TabSeparated";

    private final HttpExchange exchange;
    private final QueryService queries;
    private final OutputEncodings encodings;
    private final Authentication authentication;
    private final SessionRegistry sessions;
    private final Admission admission;
    private final AnswerHeaders headers;
    private final AnswerBody answer;
    private final ZoneId zone;
    private final ProgressHeaders progressHeaders;
    private final FormTables externalTables = new FormTables();

    private Admission.Slot slot;
    private Map<String, String> reserved = Map.of();
    private SessionRegistry.@Nullable Held held;
    private @Nullable QueryResult result;
    private @Nullable OutputEncoding encoding;
    private ResponseCompression compression = ResponseCompression.NONE;
    private @Nullable OutputStream compressor;
    private @Nullable OutputStream out;
    private QueryProgress progress = QueryProgress.NONE;
    private long rowsSent;
    private LongSupplier rowsToRead = () -> 0;
    private Supplier<List<String>> notices = List::of;
    private @Nullable Throwable failure;
    private Duration delay = Duration.ZERO;

    /** @param slot released when nothing of the statement runs any more, before the end of its answer */
    StatementExchange(HttpExchange exchange, HttpServerOptions options, QueryService queries, OutputEncodings encodings,
            SessionRegistry sessions, Admission admission, Admission.Slot slot) {
        this.exchange = exchange;
        this.queries = queries;
        this.encodings = encodings;
        this.authentication = options.authentication();
        this.sessions = sessions;
        this.admission = admission;
        this.slot = slot;
        this.zone = options.zone();
        this.progressHeaders = new ProgressHeaders(exchange);
        this.headers = new AnswerHeaders(options);
        this.answer = new AnswerBody(exchange.responses(), this::head, exchange.chunkedAllowed(), exchange.isHead(),
                options.holdBackBytes(), options.spillDirectory());
    }

    /**
     * Carries it out, and sends all of the answer but its end. Afterwards nothing of the statement runs.
     *
     * @return how long {@link #answer} has to wait: the answer to a wrong password is delayed
     */
    Duration run() {
        try {
            execute();
        } catch (Throwable e) {
            failure = e;
        } finally {
            try {
                progressHeaders.stop();
                failure = giveBack(failure);
                exchange.body().discard();
            } finally {
                slot.release();
            }
        }
        return delay;
    }

    /**
     * Sends the end of the answer, or the failure. This comes last: a client that has seen it may reuse the session at once.
     *
     * @return whether the connection can take another request
     */
    boolean answer() {
        try {
            if (failure instanceof ClientGoneException gone) {
                throw gone;
            }
            return answer(failure);
        } catch (ClientGoneException e) {
            LOG.debug("query {}: {}", headers.queryId(), e.getMessage());
            return false;
        } catch (IOException e) {
            LOG.warn("query {}: the answer could not be sent", headers.queryId(), e);
            return false;
        } finally {
            try {
                try {
                    answer.release();
                } finally {
                    closeCompressor();
                }
            } catch (IOException e) {
                LOG.warn("query {}: its buffers could not be freed", headers.queryId(), e);
            }
        }
    }

    /** After a failure it is still open, and has native memory. */
    private void closeCompressor() throws IOException {
        if (failure != null && compressor != null) {
            compressor.close();
        }
    }

    private void execute() throws IOException {
        List<UrlEncoding.Pair> pairs = new ArrayList<>(UrlEncoding.parse(exchange.target().queryString()));
        reserved = StatementParameters.reservedOf(pairs);
        headers.queryId(queryId());
        ClientFacts client = ClientFacts.http(exchange.responses().clientAddress(),
                exchange.header(HttpHeaderNames.USER_AGENT));
        ForeignPages.refuseOtherOrigins(exchange.headers());
        Verdict.Known known = known(client);
        if (known.method().equals("no_password")) {
            ForeignPages.refuseBorrowedNames(exchange.headers(), client.address());
        }
        if (exchange.method().equals(HttpMethod.POST) && !exchange.hasBodyLength()) {
            throw new UserException(ErrorCode.HTTP_LENGTH_REQUIRED,
                    "The Transfer-Encoding is not chunked and there is no Content-Length header for POST request");
        }
        InputStream body = BodyDecoding.open(exchange.body(), exchange.header(HttpHeaderNames.CONTENT_ENCODING),
                "1".equals(reserved.get("decompress")) || "true".equals(reserved.get("decompress")));
        String contentType = exchange.header(HttpHeaderNames.CONTENT_TYPE);
        if (MultipartForm.isForm(contentType)) {
            MultipartForm.Content form = MultipartForm.read(body, contentType);
            pairs.addAll(form.fields());
            form.files().forEach(file -> externalTables.add(file, pairs));
            body = InputStream.nullInputStream();
        }
        StatementParameters parameters = StatementParameters.of(pairs,
                queries.principals().config().profiles().custom());
        reserved = parameters.reserved();
        Optional<String> database = headerOr("X-ClickHouse-Database", parameters.text("database"));

        SessionRegistry.Held session = sessions.hold(known, parameters, database);
        held = session;
        session.session()
                .client(client.keyed(headerOr("X-ClickHouse-Quota", parameters.text("quota_key")).orElse(""),
                        String.join(",", exchange.headers().getAll("X-Forwarded-For"))));
        Principal principal = known.principal(exchange.method().equals(HttpMethod.POST))
                .choosing(parameters.roles().isEmpty() ? session.session().chosenRoles()
                        : Optional.of(parameters.roles()));
        if (!parameters.roles().isEmpty()) {
            Principals principals = queries.principals();
            var _ = RoleChoice.of(RoleSet.of(List.copyOf(parameters.roles())), principals.admit(principal), principals);
        }
        database.ifPresent(name -> queries.requireDatabase(name, principal));
        Supplier<SettingValues> ofProfile = () -> queries.principals().resolve(principal).rights().profile().values();
        if (exchange.header(HttpHeaderNames.USER_AGENT).contains("clickhouse-java-v2/")
                && !ofProfile.get()
                        .texts()
                        .containsKey(FormatSetting.LOW_CARDINALITY_ALLOW_IN_NATIVE_FORMAT.settingName())) {
            // This client's Native reader does not know dictionaries: it returns empty rows, without an error.
            session.session()
                    .inherit(SettingValues.DEFAULTS
                            .with(FormatSetting.LOW_CARDINALITY_ALLOW_IN_NATIVE_FORMAT.settingName(), "0"));
        }
        externalTables.decode(
                () -> ofProfile.get()
                        .with(session.session().settings())
                        .with(parameters.settings())
                        .formats(FormatSettings.defaults(zone)),
                queries);
        try (InputStream text = statementText(parameters.query(), body)) {
            exchange.running(headers.queryId());
            QueryResult opened = queries
                    .execute(new QueryRequest(headers.queryId(), session.session(), principal, text,
                            parameters.settings(), parameters.parameters(), this));
            result = opened;
            switch (opened) {
                case QueryResult.Done done -> progress = done.progress();
                case QueryResult.Rows rows -> rows.during(() -> {
                    encode(rows, parameters);
                    return rows;
                });
            }
        }
    }

    @Override
    public Collection<TemporaryTable> externalTables() {
        return externalTables.tables();
    }

    @Override
    public void started(QueryContext context) {
        rowsToRead = context.usage()::expectedRows;
        notices = context.usage()::notices;
        progressHeaders.start(context);
    }

    @Override
    public void goesOnAlone() {
        exchange.running(null);
    }

    @Override
    public void releaseSlot() {
        slot.release();
    }

    private Verdict.Known known(ClientFacts client) {
        Offer offer = OfferedCredentials.of(exchange.headers(), reserved, exchange.responses().tlsSession());
        // A login that waits for its password check must not hold a statement slot.
        return switch (authentication.logIn(offer, client, slot::release)) {
            case Verdict.Known known -> {
                if (slot.isReleased()) {
                    slot = admission.beginStatement();
                }
                yield known;
            }
            case Verdict.Refused refused -> {
                delay = refused.delay();
                throw refused.why();
            }
        };
    }

    private String queryId() {
        String id = Optional.ofNullable(reserved.get("query_id"))
                .filter(s -> !s.isEmpty())
                .or(() -> Optional.of(exchange.header("X-ClickHouse-Query-Id")).filter(s -> !s.isEmpty()))
                .orElseGet(() -> UUID.randomUUID().toString());
        if (!id.chars().allMatch(c -> c >= ' ' && c != 0x7f)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "query_id must not contain a control character, because it is returned in a header");
        }
        return id;
    }

    private Optional<String> headerOr(String name, Optional<String> parameter) {
        return Optional.of(exchange.header(name)).filter(value -> !value.isEmpty()).or(() -> parameter);
    }

    private static InputStream statementText(byte[] query, InputStream body) {
        return query.length == 0
                ? body
                : new SequenceInputStream(new SequenceInputStream(new ByteArrayInputStream(query),
                        new ByteArrayInputStream(new byte[] {'\n'})), body);
    }

    private void encode(QueryResult.Rows rows, StatementParameters parameters) throws IOException {
        SettingValues settings = rows.settings();
        String format = rows.format()
                .or(() -> headerOr("X-ClickHouse-Format", parameters.text("default_format")))
                .orElse(DEFAULT_FORMAT);
        OutputEncoding opened = encodings.open(format, rows.schema(), settings,
                parameters.number("client_protocol_version").orElse(0L));
        encoding = opened;
        if (OutputFormats.showsRowsBeforeLimit(format)) {
            rows.showRowsBeforeLimit();
        }
        Optional.of(settings.text(FormatSetting.SESSION_TIMEZONE))
                .filter(zone -> !zone.isEmpty())
                .ifPresent(headers::zone);
        parameters.number("buffer_size")
                .or(() -> Optional.of(settings.get(QuerySettings.HTTP_RESPONSE_BUFFER_SIZE)).filter(n -> n != 0))
                .ifPresent(bytes -> answer.holdBack(Math.clamp(bytes, 0, 1 << 30)));
        if (settings.get(QuerySettings.WAIT_END_OF_QUERY)) {
            answer.waitForEnd();
        }
        if (settings.get(QuerySettings.ENABLE_HTTP_COMPRESSION)) {
            compression = ResponseCompression.choose(exchange.header(HttpHeaderNames.ACCEPT_ENCODING));
        }
        int level = Math.clamp(settings.get(QuerySettings.HTTP_ZLIB_COMPRESSION_LEVEL), 1, 9);
        OutputStream target = compression.open(answer, level);
        compressor = target;
        OutputStream stream = parameters.flag("compress") ? NativeFrames.writer(target) : target;
        out = stream;
        opened.begin(stream);
        RowWindow window = new RowWindow(settings, rows::next);
        for (Block block = window.next(); block != null; block = window.next()) {
            if (exchange.responses().isLost()) {
                throw new ClientGoneException("the client closed the connection");
            }
            opened.block(block, stream);
            rowsSent += block.rowCount();
            progress = rows.progress();
        }
        progress = rows.progress();
        opened.end(new OutputStatistics(progress.elapsedNs(), progress.readRows(), progress.readBytes(),
                rows.rowsBeforeLimit().orElse(-1L), rows.totals(), rows.extremes()), stream);
        stream.close();
    }

    /** Releases result and session, also after a failure. A failure here becomes the answer's, or is added to it. */
    private @Nullable Throwable giveBack(@Nullable Throwable failure) {
        Throwable first = failure;
        try {
            if (result != null) {
                result.close();
            }
        } catch (RuntimeException e) {
            if (first == null) {
                first = e;
            } else {
                first.addSuppressed(e);
            }
        } finally {
            exchange.running(null);
            externalTables.close();
            if (held != null) {
                held.release();
            }
        }
        return first;
    }

    private boolean answer(@Nullable Throwable failure) throws IOException {
        if (failure == null) {
            answer.complete();
            return exchange.chunkedAllowed() || !answer.isStreaming();
        }
        ErrorReport.log(LOG, headers.queryId(), failure);
        ErrorReport report = ErrorReport.of(failure, "1".equals(reserved.get("stacktrace")));
        boolean keep = false;
        if (answer.isStreaming()) {
            breakOff(report);
        } else {
            answer.release();
            headers.failure(exchange, report, progressHeaders.isStatusSent()).forEach(exchange.responses()::send);
            keep = true;
        }
        if (failure instanceof Error fatal && !(failure instanceof StackOverflowError)) {
            throw fatal;
        }
        return keep;
    }

    /** The head was sent as a success, so the failure is reported by the tagged text and by leaving the stream unterminated. */
    private void breakOff(ErrorReport report) throws IOException {
        String tag = headers.exceptionTag();
        byte[] message = report.text().getBytes(StandardCharsets.UTF_8);
        OutputStream stream = out == null ? answer : out;
        stream.write(("\r\n__exception__\r\n" + tag + "\r\n").getBytes(StandardCharsets.UTF_8));
        stream.write(message);
        stream.write((message.length + " " + tag + "\r\n__exception__\r\n").getBytes(StandardCharsets.UTF_8));
        stream.close();
        answer.sendRest();
    }

    private HttpResponse head(boolean streaming) {
        progressHeaders.stop();
        HttpResponse response = headers.head(exchange, HttpResponseStatus.OK);
        AnswerHeaders.addNotices(response, notices.get());
        OutputEncoding rows = encoding;
        if (rows != null) {
            response.headers()
                    .set(HttpHeaderNames.CONTENT_TYPE, rows.contentType())
                    .set(AnswerHeaders.FORMAT, rows.formatName());
            if (compression != ResponseCompression.NONE) {
                response.headers().set(HttpHeaderNames.CONTENT_ENCODING, compression.token());
            }
        }
        if (streaming || rows != null) {
            // Also when no failure can follow: without a tag, clickhouse-go takes data that look like the marker for an error.
            response.headers().set(AnswerHeaders.EXCEPTION_TAG, headers.exceptionTag());
        }
        if (streaming && !exchange.chunkedAllowed()) {
            response.headers().set(HttpHeaderNames.CONNECTION, "close");
        }
        response.headers()
                .set(AnswerHeaders.SUMMARY, AnswerHeaders.summary(progress, rowsSent,
                        Math.max(progress.readRows(), rowsToRead.getAsLong())));
        return response;
    }
}
