/**
 * What this node does and has done lately: statements, their errors, and the history of meters. All of it is in memory, bounded, and gone
 * after a restart. Secrets are removed before anything is kept.
 */
@NullMarked
package io.millrace.database.activity;

import org.jspecify.annotations.NullMarked;
