/** Names what pipelines create: tables after their topics, and the place of a table in the lake that a user has named. */
@NullMarked
package io.millrace.pipelines.naming;

import org.jspecify.annotations.NullMarked;
