package io.millrace.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.database.meter.MeterList;
import io.millrace.database.meter.PrometheusText;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import org.junit.jupiter.api.Test;

final class RequestMetersTest {
    private final MeterList meters = new MeterList();
    private final EmbeddedChannel channel = new EmbeddedChannel(new RequestMeters(meters).newHandler());

    private void answer(HttpResponseStatus status) {
        channel.writeOutbound(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status));
    }

    private String page() {
        return PrometheusText.of(meters, _ -> true);
    }

    @Test
    void countsAnAnswerWhenItEnds() {
        answer(HttpResponseStatus.CONTINUE);
        answer(HttpResponseStatus.OK);
        answer(HttpResponseStatus.NOT_FOUND);
        answer(HttpResponseStatus.INTERNAL_SERVER_ERROR);
        channel.writeOutbound(new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK));
        assertThat(page()).contains("{outcome=\"good\"} 1\n", "{outcome=\"refused\"} 1\n", "{outcome=\"failed\"} 1\n",
                "{outcome=\"broken_off\"} 0\n", "HTTPConnection 1\n");

        channel.writeOutbound(LastHttpContent.EMPTY_LAST_CONTENT);
        assertThat(page()).contains("{outcome=\"good\"} 2\n");
    }

    @Test
    void countsAnAnswerWhoseConnectionEndsFirst() {
        channel.writeOutbound(new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK));
        channel.close().syncUninterruptibly();
        assertThat(page()).contains("{outcome=\"good\"} 0\n", "{outcome=\"broken_off\"} 1\n", "HTTPConnection 0\n");
    }
}
