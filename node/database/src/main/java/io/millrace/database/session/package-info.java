/**
 * One statement in, one result out: what every face of the node (HTTP, the SQL client, tests) calls, and what the statement
 * runner implements. Knows no wire format.
 */
@NullMarked
package io.millrace.database.session;

import org.jspecify.annotations.NullMarked;
