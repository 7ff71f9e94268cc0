package io.millrace.server.tcp;

import io.millrace.formats.output.NativeEncoder;

/** The first revision of the protocol that has each feature. */
final class Revisions {
    /** Older clients are refused. */
    static final int OLDEST = 54_060;
    static final int DISPLAY_NAME = 54_372;
    static final int VERSION_PATCH = 54_401;
    static final int COLUMN_DEFAULTS = 54_410;
    static final int WRITTEN_ROWS = 54_420;
    static final int SETTINGS_AS_TEXT = 54_429;
    static final int SERVER_SECRET = 54_441;
    /** Some older clients expect other columns in a Log packet. */
    static final int SERVER_LOGS = 54_441;
    static final int TRACE_CONTEXT = 54_442;
    static final int DISTRIBUTED_DEPTH = 54_448;
    static final int START_TIME = 54_449;
    static final int PROFILE_EVENTS = 54_451;
    static final int PARALLEL_REPLICAS = 54_453;
    static final int CUSTOM_SERIALIZATION = 54_454;
    static final int PROFILE_EVENTS_IN_INSERT = 54_456;
    static final int ADDENDUM = 54_458;
    static final int PARAMETERS = 54_459;
    static final int ELAPSED_TIME = 54_460;
    /** What the server announces. */
    static final int NEWEST = NativeEncoder.NEWEST_REVISION;

    private Revisions() {}
}
