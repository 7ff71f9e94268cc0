package io.millrace.api.rpc;

import io.millrace.coordination.tls.TlsFiles;
import io.millrace.coordination.tls.TlsSettings.Check;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/** TLS for gRPC that uses the certificates that are current when a connection begins. Thread-safe. */
public final class CurrentSslContext extends SslContext {
    private final TlsFiles tls;
    private final boolean isClient;
    private final ClientAuth clients;
    private volatile JdkSslContext latest;

    private CurrentSslContext(TlsFiles tls, boolean isClient, ClientAuth clients) {
        this.tls = tls;
        this.isClient = isClient;
        this.clients = clients;
        this.latest = made();
    }

    /** @param clients how client certificates are checked */
    public static CurrentSslContext ofServer(TlsFiles tls, Check clients) {
        return new CurrentSslContext(tls, false, switch (clients) {
            case NONE -> ClientAuth.NONE;
            case RELAXED -> ClientAuth.OPTIONAL;
            case STRICT -> ClientAuth.REQUIRE;
        });
    }

    /** For calls to a server. */
    public static CurrentSslContext ofClient(TlsFiles tls) {
        return new CurrentSslContext(tls, true, ClientAuth.NONE);
    }

    private JdkSslContext made() {
        return new JdkSslContext(tls.context(), isClient, Http2SecurityUtil.CIPHERS,
                SupportedCipherSuiteFilter.INSTANCE,
                new ApplicationProtocolConfig(Protocol.ALPN, SelectorFailureBehavior.NO_ADVERTISE,
                        SelectedListenerFailureBehavior.ACCEPT, "h2"),
                clients, tls.protocols(tls.context().getDefaultSSLParameters().getProtocols()), false);
    }

    private JdkSslContext current() {
        JdkSslContext known = latest;
        if (!known.context().equals(tls.context())) {
            known = made();
            latest = known;
        }
        return known;
    }

    @Override
    public boolean isClient() {
        return isClient;
    }

    @Override
    public List<String> cipherSuites() {
        return current().cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // an SslContext has to have it
    public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return current().applicationProtocolNegotiator();
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        return current().newEngine(allocator);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
        return current().newEngine(allocator, host, port);
    }

    @Override
    public SSLSessionContext sessionContext() {
        return current().sessionContext();
    }
}
