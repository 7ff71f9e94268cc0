/** Registers incremental views with a node, and releases the cursors of views that do not run. */
@NullMarked
package io.millrace.incremental.feature;

import org.jspecify.annotations.NullMarked;
