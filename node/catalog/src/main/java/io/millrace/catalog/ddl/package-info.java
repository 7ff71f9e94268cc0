/**
 * Carries DDL to every node: the steps are described in {@link io.millrace.catalog.definition}. {@code DdlService} is the entry point of a
 * statement; {@code DdlApplier} follows the log, from the catalog that {@code FirstCatalog} finds at the start.
 */
@NullMarked
package io.millrace.catalog.ddl;

import org.jspecify.annotations.NullMarked;
