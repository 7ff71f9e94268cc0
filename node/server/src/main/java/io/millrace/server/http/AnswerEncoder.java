package io.millrace.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;

/** Writes answers, and headers that go out before the rest of their answer is known. Owned by the event loop. */
final class AnswerEncoder extends HttpResponseEncoder {
    private boolean isStatusSent;

    /** The first early header fixes the status of its answer at 200. */
    record EarlyHeader(String name, String value) {}

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) throws Exception {
        if (message instanceof EarlyHeader(String name, String value)) {
            String text = (isStatusSent ? "" : "HTTP/1.1 200 OK\r\n") + name + ": " + value + "\r\n";
            isStatusSent = true;
            var _ = ctx.write(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII), promise);
        } else if (isStatusSent && message instanceof HttpResponse response
                && response.status().equals(HttpResponseStatus.CONTINUE)) {
            var _ = promise.setSuccess(); // too late for 100 Continue: the body has come without it
        } else {
            super.write(ctx, message, promise);
        }
    }

    @Override
    protected void encodeInitialLine(ByteBuf out, HttpResponse response) throws Exception {
        if (!isStatusSent) {
            super.encodeInitialLine(out, response);
        }
        isStatusSent = false;
    }

    /** With {@link HeadOnlyResponse}, the codec need not remember methods across pipelined requests and 100 Continue. */
    @Override
    protected boolean isContentAlwaysEmpty(HttpResponse message) {
        return message instanceof HeadOnlyResponse || super.isContentAlwaysEmpty(message);
    }
}
