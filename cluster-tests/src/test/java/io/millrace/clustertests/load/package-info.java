/** Clients that work on a cluster of real processes, and record their calls for the checker of histories. */
@NullMarked
package io.millrace.clustertests.load;

import org.jspecify.annotations.NullMarked;
