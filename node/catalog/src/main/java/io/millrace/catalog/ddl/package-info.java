/**
 * Carries DDL to every node: the steps are told in {@link io.millrace.catalog.definition}. {@code DdlService} is what a statement
 * meets first; {@code DdlApplier} follows the log, from the catalog that {@code FirstCatalog} finds at the start.
 */
@NullMarked
package io.millrace.catalog.ddl;

import org.jspecify.annotations.NullMarked;
