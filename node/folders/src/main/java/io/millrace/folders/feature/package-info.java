/** Registers the statements for folders with a node. */
@NullMarked
package io.millrace.folders.feature;

import org.jspecify.annotations.NullMarked;
