package io.millrace.storage.transfer;

import io.millrace.storage.call.CallRequest;
import io.millrace.storage.call.NodeCalls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The callee's side of a connection. Its event loop reads; handlers write from their own threads. */
@SuppressWarnings("FutureReturnValueIgnored") // a write that fails closes the channel, which ends the call
final class CalleeConnection extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Logger LOG = LoggerFactory.getLogger(CalleeConnection.class);
    private static final WriteBufferWaterMark BUFFERED = new WriteBufferWaterMark(256 << 10, 512 << 10);

    private final Channel channel;
    private final NodeCalls calls;
    private final CallLink link = new Link();
    private String caller = "";

    private CalleeConnection(Channel channel, NodeCalls calls) {
        this.channel = channel;
        this.calls = calls;
    }

    /** From now on the connection carries calls and nothing else. */
    static void takeOver(Channel channel, NodeCalls calls) {
        channel.config().setWriteBufferWaterMark(BUFFERED);
        LengthFieldBasedFrameDecoder frames = new LengthFieldBasedFrameDecoder(
                CallLink.HEADER_BYTES + CallLink.PIECE_BYTES, 6, 4);
        frames.setCumulator(ByteToMessageDecoder.COMPOSITE_CUMULATOR);
        ChannelPipeline pipeline = channel.pipeline();
        pipeline.replace(IdleStateHandler.class, "beats", new IdleStateHandler(CallLink.SILENCE.toMillis(),
                CallLink.BEAT_INTERVAL.toMillis(), 0, TimeUnit.MILLISECONDS));
        pipeline.replace(TransferConnection.class, "calls", new CalleeConnection(channel, calls));
        pipeline.replace(LengthFieldBasedFrameDecoder.class, "pieces", frames);
    }

    private final class Link extends CallLink {
        @Override
        void write(Header header, byte[] body, int from) {
            ByteBuf frame = channel.alloc()
                    .ioBuffer(HEADER_BYTES + header.bodyBytes())
                    .writeBytes(header.encode())
                    .writeBytes(body, from, header.bodyBytes());
            ChannelFuture written = channel.writeAndFlush(frame).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
            if (header.type() == Frames.PIECE && !channel.isWritable()) {
                try {
                    written.await(); // a caller that has stopped reading is silent too, and is cut off
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    channel.close();
                    lost("interrupted while sending");
                }
            }
        }

        @Override
        void freed() {
            // The caller decides what becomes of the connection.
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf frame) throws IOException {
        byte[] start = new byte[CallLink.HEADER_BYTES];
        frame.readBytes(start);
        CallLink.Header header = CallLink.Header.decode(ByteBuffer.wrap(start));
        if (header.type() != Frames.CALL) {
            link.read(header, frame::readBytes);
            return;
        }
        if (link.isBusy()) {
            throw new IOException("a call begins before the last one has ended");
        }
        CallRequest request = CallRequest.decode(CallLink.bytes(header, frame::readBytes));
        caller = request.caller();
        CallLink.Call call = link.begin(header.call());
        call.deliverTo(calls.accept(request, call));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (!(event instanceof IdleStateEvent idle)) {
            super.userEventTriggered(ctx, event);
        } else if (idle.state() == IdleState.WRITER_IDLE) {
            link.beat();
        } else {
            link.lost("node " + caller + " has been silent for " + CallLink.SILENCE.toSeconds() + " s");
            ctx.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        link.lost("the connection to node " + caller + " is lost");
        super.channelInactive(ctx);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (link.isBusy()) {
            LOG.info("A call from node {} broke: {}", caller, String.valueOf(cause));
        }
        ctx.close();
    }
}
