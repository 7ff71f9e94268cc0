/**
 * Who logged in, who was refused, and who changed what, on this node.
 *
 * <h2>Layout</h2> In {@code audit} of the data directory, each {@code AuditFile.Topic} has {@code <topic>.jsonl} and the older
 * {@code <topic>.1.jsonl}. A line is one {@code AuditEvent} as JSON, with its version. So a flood of one kind pushes out no other.
 *
 * <h2>After a crash</h2> A change is synced before it is made, so none is missing, but one may be listed that the crash prevented. Other
 * events may be lost with the machine's power. A torn line is skipped.
 */
@NullMarked
package io.millrace.database.audit;

import org.jspecify.annotations.NullMarked;
