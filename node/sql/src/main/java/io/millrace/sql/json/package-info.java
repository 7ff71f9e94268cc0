/** JSON in strings, looked into without building trees. */
@NullMarked
package io.millrace.sql.json;

import org.jspecify.annotations.NullMarked;
