/**
 * Makes files and their names survive a power failure. POSIX promises that only for what was synced: the bytes of a file need a sync of
 * the file, and a name needs a sync of the directory that has it.
 */
@NullMarked
package io.millrace.coordination.disk;

import org.jspecify.annotations.NullMarked;
