package io.millrace.storage.cold;

import io.millrace.coordination.meter.Counter;

/** What one disk has read since the node started. For any thread. */
final class ColdCounts {
    final Counter requests = new Counter();
    final Counter failures = new Counter();
    final Counter fetchedBytes = new Counter();
}
