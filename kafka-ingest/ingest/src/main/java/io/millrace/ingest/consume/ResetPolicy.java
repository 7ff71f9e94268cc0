package io.millrace.ingest.consume;

/** {@code auto_offset_reset}: where to go on when the next offset is unknown or gone. */
public enum ResetPolicy {
    EARLIEST, LATEST,
    /** Stand still and say so. */
    FAIL;

    static ResetPolicy named(String name) {
        return switch (name) {
            case "earliest" -> EARLIEST;
            case "latest" -> LATEST;
            case "none" -> FAIL;
            default -> throw new IllegalArgumentException(name);
        };
    }
}
