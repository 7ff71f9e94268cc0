/** How a node reaches the HTTP servers of others: through which proxy, and with which certificate authorities. */
@NullMarked
package io.millrace.coordination.egress;

import org.jspecify.annotations.NullMarked;
