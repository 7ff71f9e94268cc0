package io.millrace.storage.call;

import io.millrace.coordination.failure.RetriableException;
import io.millrace.storage.part.ByteReader;
import io.millrace.storage.part.ByteWriter;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.Arrays;

/**
 * Why a call is over (step 4).
 *
 * @param code ClickHouse's number of a {@link UserException}, or one of the two constants
 */
public record CallOutcome(int code, String text) {
    private static final int LOST = -1;
    private static final int RETRIABLE = -2;
    /** At three bytes for each character, the text still fits one frame. */
    private static final int MAX_CHARS = 16_000;

    public CallOutcome {
        text = text.length() > MAX_CHARS ? text.substring(0, MAX_CHARS) : text;
    }

    public static CallOutcome lost(String text) {
        return new CallOutcome(LOST, text);
    }

    static CallOutcome retriable(String text) {
        return new CallOutcome(RETRIABLE, text);
    }

    static CallOutcome of(UserException failure) {
        return new CallOutcome(failure.code().number(), String.valueOf(failure.getMessage()));
    }

    /** A new exception each time, so that it has the stack of the thread that throws it. */
    RuntimeException toException() {
        return switch (code) {
            case LOST -> new PeerLostException(text);
            case RETRIABLE -> new RetriableException(text);
            default -> new UserException(Arrays.stream(ErrorCode.values())
                    .filter(known -> known.number() == code)
                    .findFirst()
                    .orElse(ErrorCode.ABORTED), text);
        };
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(64);
        out.i32(code);
        out.text(text);
        return out.copyBytes();
    }

    public static CallOutcome decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        return new CallOutcome(in.i32(), in.text());
    }
}
