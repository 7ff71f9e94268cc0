/**
 * One statement in, one result out: the API that every client interface (HTTP, the SQL client, tests) calls, and that the statement
 * runner implements. Knows no wire format.
 */
@NullMarked
package io.millrace.database.session;

import org.jspecify.annotations.NullMarked;
