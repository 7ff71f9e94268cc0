/**
 * Keeps the values that grants and row policies hide from being read elsewhere. {@link io.millrace.database.table.owner.CatalogOwners}
 * says what the product's own objects belong to, and every principal applies that to its rights.
 * {@link io.millrace.database.table.owner.RevealingViews} finds the views of users that show such values.
 */
@NullMarked
package io.millrace.database.table.owner;

import org.jspecify.annotations.NullMarked;
