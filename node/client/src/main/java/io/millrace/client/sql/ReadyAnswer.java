package io.millrace.client.sql;

import java.util.List;
import java.util.Optional;

/**
 * What a node says at {@code /ready}.
 *
 * @param reasons     why it is not ready; empty if it is
 * @param unavailable if it is ready, a line for each table that lacks a part which no replica has
 */
public record ReadyAnswer(List<String> reasons, List<String> unavailable) {
    /** Empty if no node would answer so. */
    static Optional<ReadyAnswer> of(int status, String body) {
        List<String> lines = body.strip().lines().toList();
        if (status == 503) {
            return Optional.of(new ReadyAnswer(lines, List.of()));
        }
        if (status == 200 && lines.equals(List.of("Ok."))) {
            return Optional.of(new ReadyAnswer(List.of(), List.of()));
        }
        return status == 200 && body.startsWith("Ready, except for ") ? Optional.of(new ReadyAnswer(List.of(), lines))
                : Optional.empty();
    }
}
