/**
 * The {@code Directory}: users, roles, row policies, profiles and quotas as immutable values of the catalog, which refer to each other by
 * name. {@code Resolution} works out a principal's rights from it, and {@code Principals} remembers them for the node.
 */
@NullMarked
package io.millrace.catalog.access;

import org.jspecify.annotations.NullMarked;
