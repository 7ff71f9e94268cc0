/** The definitions of tables and users, and the DDL log that changes them. Opens no table. */
@NullMarked
package io.millrace.catalog;

import org.jspecify.annotations.NullMarked;
