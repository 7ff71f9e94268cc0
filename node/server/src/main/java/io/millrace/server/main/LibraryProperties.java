package io.millrace.server.main;

import java.util.Properties;

/** What libraries are told by system properties before they are loaded, mostly so that nodes start sooner. What the user has set stays. */
final class LibraryProperties {
    private LibraryProperties() {}

    static void set() {
        Properties properties = System.getProperties();
        // Events of each buffer for flight recordings: their classes take longer to load than all of Netty's start.
        properties.putIfAbsent("io.netty.jfr.enabled", "false");
        // gRPC would unpack and load a library for the few calls of its port.
        properties.putIfAbsent("io.netty.transport.noNative", "true");
        // Otherwise the JDK's client drops the login of a proxy before an HTTPS request.
        properties.putIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
    }
}
