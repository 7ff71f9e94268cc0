/** What users have used of their quotas and sessions. It is counted in this node's memory, and starts again with the node. */
@NullMarked
package io.millrace.database.limit;

import org.jspecify.annotations.NullMarked;
