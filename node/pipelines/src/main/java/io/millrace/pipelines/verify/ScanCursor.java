package io.millrace.pipelines.verify;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * How far the ranges of a verification have come.
 *
 * @param key the last key that is done, with the text of each value in hexadecimal digits; empty before the first
 */
public record ScanCursor(Sweep sweep, List<String> key, long comparedRows) {

    static final ScanCursor START = new ScanCursor(Sweep.BY_SOURCE, List.of(), 0);

    /** Whose order of keys the ranges follow. The second sweep is needed only if the two orders differ. */
    public enum Sweep {
        BY_SOURCE, BY_MIRROR, DONE
    }

    public ScanCursor {
        key = List.copyOf(key);
    }

    Optional<List<byte[]>> lastKey() {
        return Optional.of(key.stream().map(HexFormat.of()::parseHex).toList()).filter(_ -> !key.isEmpty());
    }

    /** @param last empty at the end of the table, which makes the cursor go on with {@code next} */
    ScanCursor after(Optional<List<byte[]>> last, Sweep next, long rowCount) {
        return new ScanCursor(last.isPresent() ? sweep : next,
                last.orElse(List.of()).stream().map(HexFormat.of()::formatHex).toList(), comparedRows + rowCount);
    }
}
