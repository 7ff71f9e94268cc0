package io.millrace.server.http;

import io.millrace.api.configfile.ConfigException;
import io.millrace.database.meter.ClickHouseNames;
import io.millrace.database.meter.MeterFamily;
import io.millrace.database.meter.MeterList;
import io.millrace.database.meter.PrometheusText;
import io.millrace.server.config.PrometheusSection;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** ClickHouse's port for Prometheus, which asks nobody for a password. One thread, {@code metrics-0}, serves one request at a time. */
public final class MeterServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MeterServer.class);
    /** Longer than most scrape intervals. */
    private static final int IDLE_SECONDS = 300;
    private static final int MAX_REQUEST_BYTES = 1 << 16;

    private final PrometheusSection section;
    private final MeterList meters;
    private final Predicate<MeterFamily> shown;
    private final EventLoopGroup loop;
    private final Channel listener;

    private MeterServer(String listenHost, PrometheusSection section, MeterList meters) {
        this.section = section;
        this.meters = meters;
        this.shown = PrometheusText.without(Map.of(ClickHouseNames.METRICS, section.metrics(), ClickHouseNames.EVENTS,
                section.events(), ClickHouseNames.ASYNC_METRICS, section.asynchronousMetrics()));
        this.loop = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("metrics", true),
                NioIoHandler.newFactory());
        ChannelFuture bound = new ServerBootstrap().group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        channel.pipeline()
                                .addLast(new ReadTimeoutHandler(IDLE_SECONDS), new HttpServerCodec(),
                                        new HttpServerKeepAliveHandler(), new HttpObjectAggregator(MAX_REQUEST_BYTES),
                                        new Page());
                    }
                })
                .bind(new InetSocketAddress(listenHost, section.port()))
                .awaitUninterruptibly();
        this.listener = bound.channel();
        if (!bound.isSuccess()) {
            close();
            throw new ConfigException("Port " + section.port() + " of " + listenHost + " cannot be opened: "
                    + bound.cause().getMessage()
                    + ". Set prometheus.port in the configuration to a free port, or remove the section prometheus",
                    bound.cause());
        }
    }

    /** @throws ConfigException the port cannot be opened; says which key to change */
    public static MeterServer start(String listenHost, PrometheusSection section, MeterList meters) {
        MeterServer server = new MeterServer(listenHost, section, meters);
        LOG.info("Metrics for Prometheus at http://{}:{}{}", listenHost, server.port(), section.endpoint());
        return server;
    }

    /** The port that is bound, also when 0 was asked for. */
    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    /** One for each connection. */
    private final class Page extends SimpleChannelInboundHandler<FullHttpRequest> {
        @Override
        protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
            String path = request.uri().replaceFirst("\\?.*", "");
            if (!path.equals(section.endpoint())) {
                answer(ctx, HttpResponseStatus.NOT_FOUND, AnswerHeaders.TEXT,
                        "There is nothing at " + path + ". The metrics are at " + section.endpoint() + "\n");
                return;
            }
            answer(ctx, HttpResponseStatus.OK, PrometheusText.CONTENT_TYPE, PrometheusText.of(meters, shown));
        }

        private static void answer(ChannelHandlerContext ctx, HttpResponseStatus status, String type, String text) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            DefaultFullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status,
                    Unpooled.wrappedBuffer(bytes));
            response.headers()
                    .set(HttpHeaderNames.CONTENT_TYPE, type)
                    .set(HttpHeaderNames.CONTENT_LENGTH, bytes.length);
            ctx.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            LOG.debug("connection from {} closed", ctx.channel().remoteAddress(), cause);
            var _ = ctx.close();
        }
    }
}
