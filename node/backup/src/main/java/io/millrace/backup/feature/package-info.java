/** Registers the feature with a node: its statements, system tables and schedule. */
@NullMarked
package io.millrace.backup.feature;

import org.jspecify.annotations.NullMarked;
