package io.millrace.catalog.deadletter;

import io.millrace.ingest.block.ErrorPolicy;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.Settings;
import io.millrace.sql.syntax.Query;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads a materialized view's error policy from the SETTINGS of its query. Pure. */
public final class ViewErrorMode {
    public static final String SETTING = "materialized_view_error_mode";

    private ViewErrorMode() {}

    /** Empty if the view has none of its own. */
    public static Optional<ErrorPolicy> of(Query query) {
        return switch (query) {
            case Query.Union union -> union.members().stream().flatMap(member -> of(member).stream()).findFirst();
            case Query.Select select -> {
                Map<String, String> settings = Settings.texts(select.settings());
                yield Optional.ofNullable(settings.get(SETTING))
                        .map(ViewErrorMode::parse)
                        .or(() -> Optional
                                .ofNullable(settings.get(QuerySettings.MATERIALIZED_VIEWS_IGNORE_ERRORS.name()))
                                .filter("1"::equals)
                                .map(_ -> ErrorPolicy.SKIP));
            }
        };
    }

    private static ErrorPolicy parse(String text) {
        return Stream.of(ErrorPolicy.values())
                .filter(policy -> policy.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS,
                        SETTING + " must be 'stop', 'skip' or 'dead_letter_queue', not '" + text + "'"));
    }
}
