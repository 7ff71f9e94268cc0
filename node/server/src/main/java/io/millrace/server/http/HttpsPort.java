package io.millrace.server.http;

import io.millrace.coordination.tls.TlsFiles;
import io.millrace.coordination.tls.TlsSettings.Check;
import io.netty.handler.ssl.SslHandler;

/**
 * The port for HTTP over TLS.
 *
 * @param port    0 takes a free one
 * @param clients whether they have to show a certificate
 * @param isAlone whether there is no port without TLS
 */
public record HttpsPort(int port, TlsFiles tls, Check clients, boolean isAlone) {
    /** For one connection, with the certificates that there are now. */
    SslHandler newHandler() {
        return new SslHandler(tls.serverEngine(clients));
    }
}
