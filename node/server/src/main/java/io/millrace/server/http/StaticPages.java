package io.millrace.server.http;

import io.millrace.database.meter.MeterList;
import io.millrace.database.meter.PrometheusText;
import io.millrace.server.console.ConsoleAnswer;
import io.millrace.server.http.RequestTarget.Route;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/** Answers that need no statement and no user. Called on event loops, so nothing may block, except for reading the meters. */
final class StaticPages {
    private static final String HTML = "text/html; charset=UTF-8";

    private final HttpServerOptions options;
    private final NodeHealth health;
    private final MeterList meters;

    StaticPages(HttpServerOptions options, NodeHealth health, MeterList meters) {
        this.options = options;
        this.health = health;
        this.meters = meters;
    }

    List<HttpObject> answer(HttpExchange exchange, Route route) {
        return switch (route) {
            case GREETING, PING -> page(exchange, HttpResponseStatus.OK, HTML, "Ok.\n");
            case READY -> ready(exchange);
            case REPLICAS_STATUS -> replicasStatus(exchange);
            case METRICS -> page(exchange, HttpResponseStatus.OK, PrometheusText.CONTENT_TYPE,
                    PrometheusText.of(meters, _ -> true));
            case OPTIONS -> options(exchange);
            case UNKNOWN -> page(exchange, HttpResponseStatus.NOT_FOUND, AnswerHeaders.TEXT,
                    "There is no handle " + exchange.target().path() + "\n\n"
                            + "Use / or /ping for health checks.\n"
                            + "Or /ready and /replicas_status for more sophisticated health checks.\n\n"
                            + "Send queries from your program with POST method or GET /?query=...\n\n"
                            + "For interactive work:\n    ./millrace sql --port " + options.port() + "\n");
            case STATEMENT -> throw new IllegalArgumentException("a statement is no page");
        };
    }

    List<HttpObject> answer(HttpExchange exchange, ConsoleAnswer answer) {
        HttpResponse response = AnswerHeaders.start(exchange, HttpResponseStatus.valueOf(answer.status()), options);
        answer.headers().forEach(response.headers()::set);
        if (!response.status().equals(HttpResponseStatus.NOT_MODIFIED)) {
            response.headers().set(HttpHeaderNames.CONTENT_LENGTH, answer.body().length);
        }
        return AnswerHeaders.whole(exchange, response, answer.body());
    }

    /** The answer to a request that could not be read. */
    List<HttpObject> refusal(Throwable cause) {
        HttpResponseStatus status = switch (cause) {
            case TooLongHttpLineException line -> HttpResponseStatus.REQUEST_URI_TOO_LONG;
            case TooLongHttpHeaderException header -> HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
            default -> HttpResponseStatus.BAD_REQUEST;
        };
        byte[] text = (status.reasonPhrase() + ": " + cause.getMessage() + "\n").getBytes(StandardCharsets.UTF_8);
        DefaultFullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status,
                Unpooled.wrappedBuffer(text));
        response.headers()
                .set(HttpHeaderNames.CONNECTION, "close")
                .set(HttpHeaderNames.CONTENT_TYPE, AnswerHeaders.TEXT)
                .set(HttpHeaderNames.CONTENT_LENGTH, text.length);
        return List.of(response);
    }

    private List<HttpObject> ready(HttpExchange exchange) {
        List<String> unavailable = health.unavailable();
        return verdict(exchange, health.missing(),
                (unavailable.isEmpty() ? "Ok." : String.join("\n", unavailable)) + "\n");
    }

    /** A line for each table with {@code verbose=1}, and always for those that are behind. */
    private List<HttpObject> replicasStatus(HttpExchange exchange) {
        boolean isVerbose = UrlEncoding.parse(exchange.target().queryString())
                .stream()
                .anyMatch(p -> p.name().equals("verbose") && p.text().equals("1"));
        List<ReplicaDelay> replicas = health.replicas();
        List<String> behind = replicas.stream().filter(r -> !r.problem().isEmpty()).map(StaticPages::line).toList();
        String all = replicas.stream().map(r -> line(r) + "\n").collect(Collectors.joining());
        return verdict(exchange, behind, isVerbose && !all.isEmpty() ? all : "Ok.\n");
    }

    private static String line(ReplicaDelay replica) {
        return replica.database() + "." + replica.table() + ":\tAbsolute delay: " + replica.absoluteDelaySeconds()
                + ". Relative delay: " + replica.relativeDelaySeconds() + "."
                + (replica.problem().isEmpty() ? "" : " " + replica.problem());
    }

    private List<HttpObject> verdict(HttpExchange exchange, List<String> reasons, String good) {
        return reasons.isEmpty()
                ? page(exchange, HttpResponseStatus.OK, AnswerHeaders.TEXT, good)
                : page(exchange, HttpResponseStatus.SERVICE_UNAVAILABLE, AnswerHeaders.TEXT,
                        String.join("\n", reasons) + "\n");
    }

    /** Names the methods and allows no foreign page: a browser on a developer's machine must not reach the database. */
    private List<HttpObject> options(HttpExchange exchange) {
        HttpResponse response = AnswerHeaders.start(exchange, HttpResponseStatus.NO_CONTENT, options);
        response.headers().set(HttpHeaderNames.ALLOW, "GET, HEAD, POST, OPTIONS");
        return List.of(response, LastHttpContent.EMPTY_LAST_CONTENT);
    }

    private List<HttpObject> page(HttpExchange exchange, HttpResponseStatus status, String type, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        HttpResponse response = AnswerHeaders.start(exchange, status, options);
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, type).set(HttpHeaderNames.CONTENT_LENGTH, bytes.length);
        return AnswerHeaders.whole(exchange, response, bytes);
    }
}
