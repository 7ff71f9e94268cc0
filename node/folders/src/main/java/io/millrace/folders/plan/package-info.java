/** Chooses the steps from the catalog to the files, and tries them in memory. */
@NullMarked
package io.millrace.folders.plan;

import org.jspecify.annotations.NullMarked;
