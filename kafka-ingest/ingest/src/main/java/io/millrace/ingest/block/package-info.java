/** How records become a block of rows, and where a finished block goes. */
@NullMarked
package io.millrace.ingest.block;

import org.jspecify.annotations.NullMarked;
