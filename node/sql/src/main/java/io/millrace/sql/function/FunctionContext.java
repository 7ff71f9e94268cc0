package io.millrace.sql.function;

import io.millrace.sql.access.Rights;
import io.millrace.sql.settings.Profile;
import io.millrace.sql.settings.SettingValues;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;

/** What functions may ask about the query and the server. The same for all of one query. */
public interface FunctionContext {
    /** When the query started: the one "now" of all its expressions. */
    Instant now();

    /** The zone of DateTime values without one of their own. */
    ZoneId serverZone();

    /** For functions that are made of others. */
    FunctionRegistry functions();

    String currentDatabase();

    String currentUser();

    String hostName();

    String queryId();

    /** Of the query that the client sent, if this is a fragment of it. */
    default String initialQueryId() {
        return queryId();
    }

    /** Seconds since the server started. */
    long uptimeSeconds();

    SettingValues settings();

    /** The value of {@code max_threads}, with the number that {@code auto} and 0 stand for. */
    long maxThreads();

    /** Whether stored rows are sorted, partitioned or sharded by the results, so that these must stay as earlier releases had them. */
    boolean isForStoredKeys();

    /** Of the user on whose behalf it runs. */
    default Profile profile() {
        return Profile.NONE;
    }

    /** Of the user on whose behalf it runs. */
    Rights rights();

    /** A macro of this server, for getMacro. */
    Optional<String> macro(String name);
}
