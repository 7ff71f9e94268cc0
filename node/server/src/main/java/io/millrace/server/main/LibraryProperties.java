package io.millrace.server.main;

/** What libraries are told by system properties before they are loaded, mostly so that nodes start sooner. What the user has set stays. */
final class LibraryProperties {
    private LibraryProperties() {}

    static void set() {
        // Events of each buffer for flight recordings: their classes take longer to load than all of Netty's start.
        setIfAbsent("io.netty.jfr.enabled", "false");
        // gRPC would unpack and load a library for the few calls of its port.
        setIfAbsent("io.netty.transport.noNative", "true");
        // Otherwise the JDK's client drops the login of a proxy before an HTTPS request.
        setIfAbsent("jdk.http.auth.tunneling.disabledSchemes", "");
    }

    private static void setIfAbsent(String name, String value) {
        if (System.getProperty(name) == null) {
            System.setProperty(name, value);
        }
    }
}
