package io.millrace.coordination.commit;

import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.table.TablePath;

/** A log entry that this node has just committed. Its replica can apply it without reading it back. */
public record WrittenEntry(TablePath table, long logIndex, LogEntry entry) {}
