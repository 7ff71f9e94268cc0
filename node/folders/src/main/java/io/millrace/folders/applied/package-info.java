/** What was last applied of each folder. */
@NullMarked
package io.millrace.folders.applied;

import org.jspecify.annotations.NullMarked;
