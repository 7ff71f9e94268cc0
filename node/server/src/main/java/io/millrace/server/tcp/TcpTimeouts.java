package io.millrace.server.tcp;

import io.millrace.sql.settings.KnownSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/** How long a connection waits for its client, as the settings say. 0 is no limit. */
record TcpTimeouts(Function<String, Optional<String>> settings) {
    private static final Duration NO_LIMIT = Duration.ofDays(3650);

    Duration idle() {
        return seconds("idle_connection_timeout");
    }

    Duration receive() {
        return seconds("receive_timeout");
    }

    Duration send() {
        return seconds("send_timeout");
    }

    private Duration seconds(String name) {
        long timeoutMs = (long) (1000
                * Double.parseDouble(settings.apply(name).orElseGet(() -> KnownSettings.get().defaultText(name))));
        return timeoutMs <= 0 || timeoutMs > NO_LIMIT.toMillis() ? NO_LIMIT : Duration.ofMillis(timeoutMs);
    }
}
