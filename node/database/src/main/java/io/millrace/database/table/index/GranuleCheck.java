package io.millrace.database.table.index;

import io.millrace.storage.store.StoredPart;

/** A condition as indexes see it. */
@FunctionalInterface
interface GranuleCheck {

    /** False only if no row of the granule satisfies the condition. */
    boolean mayMatch(StoredPart part, int granule);
}
