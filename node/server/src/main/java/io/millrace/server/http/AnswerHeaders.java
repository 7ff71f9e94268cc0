package io.millrace.server.http;

import io.millrace.api.http.NoticeHeader;
import io.millrace.database.session.QueryProgress;
import io.millrace.server.wire.ErrorReport;
import io.millrace.server.wire.NativeFrames;
import io.millrace.values.text.ByteSink;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** What every answer to a statement carries. Owned by one worker. */
final class AnswerHeaders {
    static final String FORMAT = "X-ClickHouse-Format";
    static final String SUMMARY = "X-ClickHouse-Summary";
    static final String EXCEPTION_TAG = "X-ClickHouse-Exception-Tag";
    static final String EXCEPTION_CODE = "X-ClickHouse-Exception-Code";
    static final String TEXT = "text/plain; charset=UTF-8";
    private static final String DISPLAY_NAME = "X-ClickHouse-Server-Display-Name";
    private static final String QUERY_ID = "X-ClickHouse-Query-Id";
    private static final String TIMEZONE = "X-ClickHouse-Timezone";
    private static final String EXPOSE = "Access-Control-Expose-Headers";
    private static final String EXPOSED = "X-ClickHouse-Query-Id,X-ClickHouse-Summary,X-ClickHouse-Server-Display-Name,"
            + "X-ClickHouse-Format,X-ClickHouse-Timezone,X-ClickHouse-Exception-Code,X-ClickHouse-Exception-Tag";
    private static final int TAG_LETTERS = 16;
    /** Older Java clients decompress the errors with these statuses, and no others. */
    private static final Set<Integer> FRAMED_STATUSES = Set.of(400, 404, 500);
    /** The answers of one second share its text. */
    private static volatile FormattedSecond lastDate = new FormattedSecond(Long.MIN_VALUE, "");

    private record FormattedSecond(long second, String text) {}

    private final HttpServerOptions options;
    private String queryId = "";
    private String zone;
    private String tag = "";

    AnswerHeaders(HttpServerOptions options) {
        this.options = options;
        this.zone = options.zone().getId();
    }

    String queryId() {
        return queryId;
    }

    void queryId(String id) {
        queryId = id;
    }

    void zone(String id) {
        zone = id;
    }

    /** 16 lower-case letters that mark this answer's late failure; random, so that data cannot imitate it. */
    String exceptionTag() {
        if (tag.isEmpty()) {
            UUID random = UUID.randomUUID();
            StringBuilder letters = new StringBuilder(TAG_LETTERS);
            for (int i = 0; i < TAG_LETTERS; i++) {
                long half = i < 8 ? random.getMostSignificantBits() : random.getLeastSignificantBits();
                letters.append((char) ('a' + (int) Long.remainderUnsigned(half >>> i % 8 * 8 & 0xff, 26)));
            }
            tag = letters.toString();
        }
        return tag;
    }

    HttpResponse head(HttpExchange exchange, HttpResponseStatus status) {
        HttpResponse response = start(exchange, status, options);
        response.headers().set(EXPOSE, EXPOSED).set(TIMEZONE, zone);
        if (ForeignPages.isBrowser(exchange.headers())) {
            // Rows are shown at the console's origin, and must never run there.
            response.headers()
                    .set("X-Content-Type-Options", "nosniff")
                    .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, "default-src 'none'");
        }
        if (!queryId.isEmpty()) {
            response.headers().set(QUERY_ID, queryId);
        }
        return response;
    }

    static void addNotices(HttpResponse response, List<String> notices) {
        if (!notices.isEmpty()) {
            response.headers()
                    .set(EXPOSE, EXPOSED + "," + NoticeHeader.NAME)
                    .set(NoticeHeader.NAME, notices.stream().map(NoticeHeader::encode).toList());
        }
    }

    /** A failure as a whole answer. With {@code isStatusSent}, the client has got the status 200 already. */
    List<HttpObject> failure(HttpExchange exchange, ErrorReport report, boolean isStatusSent) {
        HttpResponseStatus status = HttpStatuses.of(report.code());
        byte[] text = report.text().getBytes(StandardCharsets.UTF_8);
        if (wantsFrames(exchange) && (isStatusSent || FRAMED_STATUSES.contains(status.code()))) {
            ByteSink frames = new ByteSink(0);
            NativeFrames.pack(text, text.length, NativeFrames.Packing.LZ4, 0, frames);
            text = Arrays.copyOf(frames.array(), frames.length());
        }
        HttpResponse response = head(exchange, status);
        response.headers()
                .set(EXCEPTION_CODE, report.code())
                .set(HttpHeaderNames.CONTENT_TYPE, TEXT)
                .set(HttpHeaderNames.CONTENT_LENGTH, text.length);
        // A script that asks for the password by itself does not want the browser to ask too.
        if (status.equals(HttpResponseStatus.UNAUTHORIZED) && !exchange.headers().contains("X-Requested-With")) {
            response.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Basic realm=\"SQL over HTTP\"");
        }
        return whole(exchange, response, text);
    }

    private static boolean wantsFrames(HttpExchange exchange) {
        String compress = StatementParameters.reservedOf(UrlEncoding.parse(exchange.target().queryString()))
                .get("compress");
        return "1".equals(compress) || "true".equals(compress);
    }

    /** A head with its length, the text unless only the head was asked for, and the end. */
    static List<HttpObject> whole(HttpExchange exchange, HttpResponse head, byte[] text) {
        return exchange.isHead()
                ? List.of(head, LastHttpContent.EMPTY_LAST_CONTENT)
                : List.of(head, new DefaultLastHttpContent(Unpooled.wrappedBuffer(text)));
    }

    /** Status and the headers of any answer of this server. */
    static HttpResponse start(HttpExchange exchange, HttpResponseStatus status, HttpServerOptions options) {
        HttpResponse response = exchange.isHead()
                ? new HeadOnlyResponse(status)
                : new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
        response.headers()
                .set(HttpHeaderNames.DATE, date())
                .set(DISPLAY_NAME, options.displayName());
        if (exchange.keepAlive() && !exchange.isContinueOwed()) {
            response.headers()
                    .set(HttpHeaderNames.CONNECTION, "Keep-Alive")
                    .set("Keep-Alive", "timeout=" + options.limits().keepAlive().toSeconds());
        } else {
            response.headers().set(HttpHeaderNames.CONNECTION, "close");
        }
        return response;
    }

    private static String date() {
        long second = Instant.now().getEpochSecond();
        FormattedSecond known = lastDate;
        if (known.second() != second) {
            known = new FormattedSecond(second,
                    DateTimeFormatter.RFC_1123_DATE_TIME
                            .format(Instant.ofEpochSecond(second).atOffset(ZoneOffset.UTC)));
            lastDate = known;
        }
        return known.text();
    }

    /** One flat object of texts, as clients cut it at commas and colons. */
    static String summary(QueryProgress p, long rowsSent, long rowsToRead) {
        return "{\"read_rows\":\"" + p.readRows() + "\",\"read_bytes\":\"" + p.readBytes()
                + "\",\"written_rows\":\"" + p.writtenRows() + "\",\"written_bytes\":\"" + p.writtenBytes()
                + "\",\"total_rows_to_read\":\"" + rowsToRead
                + "\",\"result_rows\":\"" + Math.max(p.resultRows(), rowsSent)
                + "\",\"result_bytes\":\"" + p.resultBytes() + "\",\"elapsed_ns\":\"" + p.elapsedNs()
                + "\",\"memory_usage\":\"" + p.peakMemoryBytes() + "\"}";
    }
}
