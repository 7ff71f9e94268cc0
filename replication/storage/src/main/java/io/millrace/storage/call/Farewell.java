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
public record Farewell(int code, String text) {
    private static final int LOST = -1;
    private static final int RETRIABLE = -2;
    /** Three bytes for each of them fit one frame. */
    private static final int MAX_CHARS = 16_000;

    public Farewell {
        text = text.length() > MAX_CHARS ? text.substring(0, MAX_CHARS) : text;
    }

    public static Farewell lost(String text) {
        return new Farewell(LOST, text);
    }

    static Farewell retriable(String text) {
        return new Farewell(RETRIABLE, text);
    }

    static Farewell of(UserException failure) {
        return new Farewell(failure.code().number(), String.valueOf(failure.getMessage()));
    }

    /** A new exception each time, so that it has the stack of the thread that meets it. */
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

    public static Farewell decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        return new Farewell(in.i32(), in.text());
    }
}
