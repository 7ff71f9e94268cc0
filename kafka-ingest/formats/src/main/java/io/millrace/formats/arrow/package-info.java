/**
 * Arrow's IPC formats. Apache's library reads and writes the metadata; buffers are decoded here, on the heap.
 *
 * <pre>
 * ArrowStream  a schema message, dictionary and record batch messages, an optional message of length 0
 * Arrow        "ARROW1", a stream, a footer with the offsets of the messages, length of the footer, "ARROW1"
 * message      -1, length of the metadata, metadata, body
 * body         the buffers of all fields, depth first, each padded to 8 bytes
 * </pre>
 */
@NullMarked
package io.millrace.formats.arrow;

import org.jspecify.annotations.NullMarked;
