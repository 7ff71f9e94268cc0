package io.millrace.client.sql;

import java.util.List;

/** The client's own small queries, for completion and progress. */
interface NodeLookup {
    /** Runs outside the session, so any thread may ask while a statement runs. Values must have no tab or line break. */
    List<List<String>> rows(String query) throws ClientFailure, InterruptedException;
}
