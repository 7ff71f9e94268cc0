package io.millrace.server.tcp;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import java.time.Duration;

/** How long a connection waits for its client, as the settings say. 0 is no limit. */
record TcpTimeouts(SettingValues settings) {
    private static final Duration NO_LIMIT = Duration.ofDays(3650);

    Duration idle() {
        return limit(Duration.ofSeconds(settings.get(QuerySettings.IDLE_CONNECTION_TIMEOUT)));
    }

    Duration receive() {
        return limit(settings.get(QuerySettings.RECEIVE_TIMEOUT));
    }

    Duration send() {
        return limit(settings.get(QuerySettings.SEND_TIMEOUT));
    }

    private static Duration limit(Duration timeout) {
        return timeout.compareTo(NO_LIMIT) > 0 || timeout.toMillis() <= 0 ? NO_LIMIT : timeout;
    }
}
