/**
 * With whose rights views and dictionaries run.
 *
 * <p>A definition stores the name of its definer, who is looked up whenever it runs ({@link io.millrace.catalog.definer.Definers}). So a
 * REVOKE holds for the next block, and the block fails: it is neither skipped nor dead-lettered. Two rules hold when a definition is
 * written: its author may act as the definer ({@link io.millrace.catalog.definer.PrivilegeEscalation}), and the definer may do what the definition
 * does ({@link io.millrace.catalog.definer.DefinerNeeds}).
 */
@NullMarked
package io.millrace.catalog.definer;

import org.jspecify.annotations.NullMarked;
