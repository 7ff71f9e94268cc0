/** What the statements of a node share: threads, memory, and the disk for temporary files. */
@NullMarked
package io.millrace.database.resource;

import org.jspecify.annotations.NullMarked;
