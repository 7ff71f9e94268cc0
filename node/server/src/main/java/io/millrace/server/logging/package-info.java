/** The node's log: its levels, formats and files. */
@NullMarked
package io.millrace.server.logging;

import org.jspecify.annotations.NullMarked;
