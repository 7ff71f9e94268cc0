package io.millrace.server.tcp;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.stream.Stream;

/** The kinds of packets that a client sends. Other kinds pass only between ClickHouse servers. */
enum ClientPacket {
    HELLO(0),
    QUERY(1),
    DATA(2),
    CANCEL(3),
    PING(4);

    private final int code;

    ClientPacket(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }

    static ClientPacket of(long code) {
        return Stream.of(values())
                .filter(kind -> kind.code == code)
                .findAny()
                .orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_PACKET_FROM_CLIENT,
                        "Unknown packet " + code + " from client"));
    }

    UserException unexpected(ClientPacket expected) {
        return new UserException(ErrorCode.UNEXPECTED_PACKET_FROM_CLIENT,
                "Unexpected packet " + this + " from client; expected " + expected);
    }
}
