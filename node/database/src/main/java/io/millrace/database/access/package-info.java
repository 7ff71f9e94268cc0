/** Users, roles and row policies as values of the catalog. They refer to each other by name. All of it is immutable. */
@NullMarked
package io.millrace.database.access;

import org.jspecify.annotations.NullMarked;
