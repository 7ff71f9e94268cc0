/**
 * The pure steps of access statements. A step also decides whether the statement's author may take it, by the directory at the
 * statement's place in the DDL log. So nobody acts on a right that an earlier statement has taken away, and all nodes decide alike.
 */
@NullMarked
package io.millrace.catalog.access.change;

import org.jspecify.annotations.NullMarked;
