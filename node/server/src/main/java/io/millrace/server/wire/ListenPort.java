package io.millrace.server.wire;

import io.millrace.api.configfile.ConfigException;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.function.Consumer;

/**
 * A port for clients.
 *
 * @param key the configuration key that sets it
 * @param port 0 takes a free one
 */
public record ListenPort(String key, String host, int port) {
    /**
     * Starts to listen. A new connection reads nothing until its handler asks.
     *
     * @throws ConfigException when the port cannot be bound; says which key to change
     */
    public Channel bind(EventLoopGroup loops, Consumer<SocketChannel> onConnection) {
        ServerBootstrap bootstrap = new ServerBootstrap().group(loops)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, 1024)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, new WriteBufferWaterMark(1 << 17, 1 << 19))
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        onConnection.accept(channel);
                    }
                });
        ChannelFuture bound = bootstrap.bind(address()).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw cannotBind(bound.cause());
        }
        return bound.channel();
    }

    private InetSocketAddress address() {
        try {
            return new InetSocketAddress(InetAddress.getByName(host), port);
        } catch (UnknownHostException e) {
            throw new ConfigException("listen_host is '" + host
                    + "', which does not resolve. Set it to an address of this host, 127.0.0.1 or 0.0.0.0", e);
        }
    }

    private ConfigException cannotBind(Throwable cause) {
        String where = "Port " + port + " of " + host;
        if (!(cause instanceof BindException)) {
            return new ConfigException(
                    where + " cannot be opened: " + cause + ". It is set by " + key + " and listen_host",
                    cause);
        }
        InetAddress address = address().getAddress();
        try {
            if (!address.isAnyLocalAddress() && NetworkInterface.getByInetAddress(address) == null) {
                return new ConfigException("listen_host is '" + host
                        + "', but no network interface of this host has that address. Set it"
                        + " to an address of this host, 127.0.0.1 or 0.0.0.0", cause);
            }
        } catch (SocketException e) {
            cause.addSuppressed(e);
        }
        return new ConfigException(where + " is taken by another process"
                + (port < 1024 ? " or, as it is below 1024, needs privileges" : "")
                + ". Set " + key + " in the configuration to a free port (0 takes any), or stop the other process",
                cause);
    }
}
