package io.millrace.pipelines.proposal;

import io.millrace.sql.syntax.Setting;
import java.util.stream.Stream;

/** What a proposal does about fields that the sample does not have. */
enum LaterFields {
    /** The format does not expose such fields. */
    UNSEEN,
    /** The user has settings for them. */
    AS_SET,
    /** The proposal chooses. */
    OPEN;

    static LaterFields of(String format, PipelineRequest request) {
        if (!format.matches("(?i)JSON(EachRow|Lines)|NDJSON|Avro.*")) {
            return UNSEEN;
        }
        return Stream.concat(request.settings().stream().map(Setting::name), request.fixed().stream())
                .anyMatch(name -> name.startsWith("kafka_new_fields")) ? AS_SET : OPEN;
    }
}
