package io.millrace.server.login;

import io.millrace.coordination.time.Ticker;
import java.net.InetAddress;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs wrong passwords, once a minute at most, so that an attacker cannot fill the disk. Thread-safe. */
final class RefusalLog {
    private static final Logger LOG = LoggerFactory.getLogger(Authentication.class);
    private static final Duration PAUSE = Duration.ofMinutes(1);
    private static final int MAX_NAME_CHARS = 64;

    private final Ticker ticker;
    private boolean isAnyTold;
    private long lastToldNs;
    private long untold;

    RefusalLog(Ticker ticker) {
        this.ticker = ticker;
    }

    synchronized void add(String name, InetAddress from) {
        long nowNs = ticker.nanoTime();
        if (isAnyTold && nowNs - lastToldNs < PAUSE.toNanos()) {
            untold++;
            return;
        }
        LOG.warn("Refused user '{}' from {}: wrong name, password or address. Others since the last such line: {}",
                printable(name), from.getHostAddress(), untold);
        isAnyTold = true;
        lastToldNs = nowNs;
        untold = 0;
    }

    /** The text comes from the client, who may try to inject log lines. */
    private static String printable(String name) {
        String shown = name.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", "?");
        return shown.length() <= MAX_NAME_CHARS ? shown : shown.substring(0, MAX_NAME_CHARS) + "…";
    }
}
