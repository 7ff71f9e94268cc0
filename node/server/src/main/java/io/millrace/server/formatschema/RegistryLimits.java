package io.millrace.server.formatschema;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSetting;
import io.millrace.values.text.FormatSettings;
import java.time.Duration;

/** How long one request may take, and how often a statement repeats it. */
record RegistryLimits(Duration connect, Duration request, int retries, long firstPauseMs) {
    /** @throws UserException BAD_ARGUMENTS (36) outside ClickHouse's ranges */
    static RegistryLimits of(FormatSettings settings) {
        Duration connect = Duration
                .ofSeconds(within(settings, FormatSetting.FORMAT_AVRO_SCHEMA_REGISTRY_CONNECTION_TIMEOUT, 1, 599));
        return new RegistryLimits(connect,
                connect.plusSeconds(within(settings, FormatSetting.FORMAT_AVRO_SCHEMA_REGISTRY_SEND_TIMEOUT, 1, 599))
                        .plusSeconds(
                                within(settings, FormatSetting.FORMAT_AVRO_SCHEMA_REGISTRY_RECEIVE_TIMEOUT, 1, 599)),
                within(settings, FormatSetting.FORMAT_AVRO_SCHEMA_REGISTRY_MAX_RETRIES, 0, 20),
                within(settings, FormatSetting.FORMAT_AVRO_SCHEMA_REGISTRY_RETRY_INITIAL_BACKOFF_MS, 1, 60_000));
    }

    private static int within(FormatSettings settings, FormatSetting setting, int least, int most) {
        int value = settings.count(setting);
        if (value < least || value > most) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    setting.settingName() + " must be " + least + " to " + most + ", but is " + settings.text(setting));
        }
        return value;
    }

    long pauseMs(int retry) {
        return Math.min(firstPauseMs << retry, 10_000);
    }
}
