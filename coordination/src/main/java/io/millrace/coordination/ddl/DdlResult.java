package io.millrace.coordination.ddl;

import io.millrace.coordination.codec.JsonCodec;
import java.util.Objects;

/**
 * How a statement went on one node.
 *
 * @param errorCode ClickHouse's code; 0 if it went well
 * @param message   empty if it went well
 */
public record DdlResult(int errorCode, String message) {
    public static final DdlResult OK = new DdlResult(0, "");

    public static final JsonCodec<DdlResult> CODEC = JsonCodec.of("ddl-result", 1, DdlResult.class);

    public DdlResult {
        Objects.requireNonNull(message, "message");
    }

    public boolean isOk() {
        return errorCode == 0;
    }
}
